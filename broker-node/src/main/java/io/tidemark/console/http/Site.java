package io.tidemark.console.http;

import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import com.google.common.util.concurrent.RateLimiter;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.tidemark.config.AllowedHosts;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches the console's HTTP requests: after the checks of {@link SiteGuard}, to the API or to the static
 * {@link Assets}. It turns failures into error responses, and adds the security headers. All connections share one
 * instance, on the console's event loop.
 */
final class Site {
    private static final Logger LOG = LoggerFactory.getLogger(Site.class);
    private static final String API = "/api/v1/";
    private static final String BEARER = "Bearer ";
    private static final int MOST_UNSENT_BYTES = 24 << 20;
    private static final int SMALL_BYTES = 64 << 10;

    private final Assets assets = new Assets();
    private final SiteGuard guard;
    private final Function<Request, CompletableFuture<Response>> api;
    private final RateLimiter failureLines = RateLimiter.create(0.1);
    /** The bytes of response bodies that are not yet written to their sockets, over all connections. */
    private long unsentBytes;

    Site(AllowedHosts allowedHosts, Function<Request, CompletableFuture<Response>> api) {
        this.guard = new SiteGuard(allowedHosts);
        this.api = api;
    }

    /** Never fails. The request is not used after this call. */
    CompletableFuture<Response> answer(Channel channel, FullHttpRequest http) {
        return CompletableFuture.completedFuture(http)
                .thenCompose(request -> route(channel, request))
                .exceptionally(this::failed);
    }

    private CompletableFuture<Response> route(Channel channel, FullHttpRequest http) {
        if (http.decoderResult().isFailure()) {
            throw Refusal.badInput("the request is no HTTP, or its address or its headers are too long");
        }
        QueryStringDecoder uri = new QueryStringDecoder(http.uri());
        guard.check(http.headers(), uri.rawPath().startsWith(API));
        if (uri.rawPath().startsWith(API)) {
            return api.apply(request(channel, http, uri));
        } else if (!Set.of(HttpMethod.GET, HttpMethod.HEAD).contains(http.method())) {
            throw new Refusal(405, "files are read with GET");
        }
        return CompletableFuture.completedFuture(assets.answer(uri.rawPath(), http.headers()));
    }

    private static Request request(Channel channel, FullHttpRequest http, QueryStringDecoder uri) {
        String login = http.headers().get(HttpHeaderNames.AUTHORIZATION, "");
        try {
            return new Request(
                    http.method().name(),
                    Splitter.on('/')
                            .splitToStream(uri.rawPath().substring(API.length()))
                            .map(part -> new QueryStringDecoder(part).path())
                            .toList(),
                    uri.parameters(),
                    ByteBufUtil.getBytes(http.content()),
                    login.startsWith(BEARER) ? login.substring(BEARER.length()) : null,
                    ((InetSocketAddress) channel.remoteAddress()).getAddress(),
                    Optional.ofNullable(channel.pipeline().get(SslHandler.class))
                            .map(tls -> tls.engine().getSession()));
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput("the address has a % that two hexadecimal digits do not follow");
        }
    }

    private Response failed(Throwable failure) {
        if (Throwables.getRootCause(failure) instanceof Refusal refusal) {
            return Response.of(refusal);
        }
        if (failureLines.tryAcquire()) {
            LOG.warn("the console cannot answer a request", failure);
        }
        return Response.of(new Refusal(500, "the console has failed; the broker's log says why"));
    }

    /** Browsers that do not read must not fill the memory, so a large response may become a refusal. */
    ChannelFuture send(Channel channel, Response response) {
        int bytes = response.body().length;
        if (bytes > SMALL_BYTES && unsentBytes + bytes > MOST_UNSENT_BYTES) {
            return send(
                    channel, Response.of(Refusal.unavailable("the console is sending other large answers; try again")));
        }
        FullHttpResponse http = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(response.status()),
                Unpooled.wrappedBuffer(response.body()));
        http.headers()
                .set("Content-Type", response.type())
                .set("Content-Length", bytes)
                .set("Content-Security-Policy", assets.policy())
                .set("Cache-Control", "no-store")
                .set("X-Content-Type-Options", "nosniff")
                .set("X-Frame-Options", "DENY")
                .set("Cross-Origin-Resource-Policy", "same-origin")
                .set("Referrer-Policy", "same-origin");
        response.headers().forEach(http.headers()::set);
        unsentBytes += bytes;
        return channel.writeAndFlush(http).addListener(sent -> unsentBytes -= bytes);
    }
}
