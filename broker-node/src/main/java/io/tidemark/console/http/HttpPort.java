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
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console's HTTP server socket. It has an event loop of its own, so browsers do not hold up the loops of Kafka's
 * clients, and it bounds the number of connections. The pages are loaded only when the first browser sends bytes.
 */
public final class HttpPort implements AutoCloseable {
    public static final int MOST_CONNECTIONS = 128;

    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, Threads.daemon("console"), NetServer.transport());
    private final ConsoleConfig config;
    private final Optional<TlsEngines> tls;
    private final Function<Request, CompletableFuture<Response>> api;
    private final Predicate<InetAddress> allowed;
    private final Channel listening;
    private final int port;

    // Confined to the event loop.
    private final Map<Channel, BrowserConnection> open = new LinkedHashMap<>();
    private Site site;

    /**
     * Both functions are called on the event loop, and must not block.
     *
     * @param allowed accepts the addresses that may connect to the broker
     */
    public HttpPort(
            ConsoleConfig config,
            Optional<TlsEngines> tls,
            Predicate<InetAddress> allowed,
            Function<Request, CompletableFuture<Response>> api)
            throws IOException {
        this.config = config;
        this.tls = tls;
        this.api = api;
        this.allowed = allowed;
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
        this.listening = bound.channel();
        this.port = ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /** False once the port is closed, as when a node on this machine has claimed it. */
    public boolean isOpen() {
        return listening.isOpen();
    }

    public int port() {
        return port;
    }

    /** The oldest idle connection makes room, so silent ones cannot lock users out. */
    private void accept(Channel channel) {
        Runnable giveWay = () -> giveWay(channel.parent());
        Doorway doorway = new Doorway(channel, allowed, config.required() ? null : giveWay);
        if (!doorway.admits()) {
            channel.close();
            return;
        }
        BrowserConnection connection = new BrowserConnection(channel, tls);
        // Loading the pages takes seconds on a busy machine, and a node that claims the port must not wait for that.
        doorway.install(channel, () -> {
            site = site == null ? new Site(config.allowedHosts(), api) : site;
            connection.serve(site);
        });
        open.put(channel, connection);
        channel.closeFuture().addListener(closed -> open.remove(channel));
        if (open.size() > MOST_CONNECTIONS) {
            Channel idle = Iterables.find(open.keySet(), one -> !open.get(one).working());
            open.remove(idle);
            idle.close();
        }
    }

    /** The end of its connection tells the node that the port is free. Java's selector frees it only in the next turn. */
    private void giveWay(Channel server) {
        LOG.warn(
                "the console closes its port {}, because a node on this machine needs it; set console.port",
                config.port());
        server.close()
                .addListener(closed -> loop.schedule(
                        () -> List.copyOf(open.keySet()).forEach(Channel::close), 1, TimeUnit.MILLISECONDS));
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
