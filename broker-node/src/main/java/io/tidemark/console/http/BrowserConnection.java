package io.tidemark.console.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.tidemark.broker.net.Expelled;
import io.tidemark.broker.net.TlsEngines;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The Netty handler of one HTTP connection to the console. It passes one request at a time to {@link Site}, and closes
 * a connection that is idle or stalls. All state is confined to the console's event loop.
 */
final class BrowserConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final int MOST_ADDRESS_BYTES = 32 << 10;

    /** Browsers also send the cookies that other programs on the same host have set. */
    private static final int MOST_HEADER_BYTES = 32 << 10;

    private static final int MOST_BODY_BYTES = 128 << 10;

    /** For the next request to arrive whole, and for a response to leave. */
    private static final long PATIENCE_S = 30;

    private final Channel channel;
    private final Optional<TlsEngines> tls;
    private Site site;
    private Future<?> deadline;
    private boolean working;

    BrowserConnection(Channel channel, Optional<TlsEngines> tls) {
        this.channel = channel;
        this.tls = tls;
        awaitBrowser();
        channel.closeFuture().addListener(closed -> deadline.cancel(false));
    }

    /** Called before the first bytes are passed on. */
    void serve(Site served) {
        site = served;
        tls.ifPresent(engines -> channel.pipeline().addLast(new TlsStart(engines)));
        HttpDecoderConfig bounds = new HttpDecoderConfig()
                .setMaxInitialLineLength(MOST_ADDRESS_BYTES)
                .setMaxHeaderSize(MOST_HEADER_BYTES);
        channel.pipeline().addLast(new HttpServerCodec(bounds), new HttpObjectAggregator(MOST_BODY_BYTES, true), this);
    }

    /** True while a request is being answered. */
    boolean working() {
        return working;
    }

    private void awaitBrowser() {
        deadline = channel.eventLoop().schedule(() -> channel.close(), PATIENCE_S, TimeUnit.SECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        // No browser sends a request before it has read the last response.
        if (working || !channel.isWritable()) {
            channel.close();
            return;
        }
        working = true;
        deadline.cancel(false);
        boolean stays = request.decoderResult().isSuccess() && HttpUtil.isKeepAlive(request);
        site.answer(channel, request)
                .thenAcceptAsync(
                        response -> {
                            working = false;
                            if (channel.isActive()) {
                                awaitBrowser();
                                site.send(channel, response)
                                        .addListener(
                                                stays
                                                        ? ChannelFutureListener.CLOSE_ON_FAILURE
                                                        : ChannelFutureListener.CLOSE);
                            }
                        },
                        channel.eventLoop());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Expelled) {
            channel.close();
        } else if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            tls.orElseThrow()
                    .peers()
                    .watch(
                            channel,
                            channel.pipeline().get(SslHandler.class).engine().getSession());
        }
    }

    /** A browser that does not trust the certificate ends each handshake, so failures are routine. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        channel.close();
    }
}
