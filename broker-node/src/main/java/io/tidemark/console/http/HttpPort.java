package io.tidemark.console.http;

import com.google.common.collect.Iterables;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.TlsEngines;
import io.tidemark.config.ConsoleConfig;
import io.tidemark.config.HostPort;
import io.tidemark.node.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Listens for browsers on an event loop of its own. The rest of the console is loaded when the first one connects. */
public final class HttpPort implements AutoCloseable {
    public static final int MOST_CONNECTIONS = 128;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, Threads.daemon("console"), NetServer.transport());
    private final ConsoleConfig config;
    private final Optional<TlsEngines> tls;
    private final Function<Request, CompletableFuture<Response>> api;
    private final int port;

    // Confined to the event loop.
    private final Map<Channel, BrowserConnection> open = new LinkedHashMap<>();
    private Site site;

    /** @param api is called on the event loop, and must not block */
    public HttpPort(ConsoleConfig config, Optional<TlsEngines> tls, Function<Request, CompletableFuture<Response>> api)
            throws IOException {
        this.config = config;
        this.tls = tls;
        this.api = api;
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NetServer.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(
                        config.host().isEmpty()
                                ? new InetSocketAddress(config.port())
                                : new InetSocketAddress(config.host(), config.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException("the console cannot listen on " + new HostPort(config.host(), config.port()) + " ("
                    + Objects.requireNonNullElse(bound.cause().getMessage(), "the host is unknown")
                    + "); set console.host or console.port, or console.port=-1 for no console");
        }
        this.port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    public int port() {
        return port;
    }

    /** The oldest idle connection makes room, so silent ones cannot lock users out. */
    private void accept(Channel channel) {
        site = site == null ? new Site(config.allowedHosts(), api) : site;
        BrowserConnection connection = new BrowserConnection(channel, site, tls);
        connection.install();
        open.put(channel, connection);
        channel.closeFuture().addListener(closed -> open.remove(channel));
        if (open.size() > MOST_CONNECTIONS) {
            Channel idle = Iterables.find(open.keySet(), one -> !open.get(one).working());
            open.remove(idle);
            idle.close();
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
