package io.tidemark.broker.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.EventExecutor;
import io.tidemark.broker.latency.ProcessClocks;
import io.tidemark.broker.latency.RequestTimes;
import io.tidemark.node.Complaints;
import io.tidemark.node.MemoryBudget;
import io.tidemark.node.MetricSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Runs the event loops of a process and its listening sockets. The event loops run from construction on, so that
 * partitions can be recovered before the first client connects. Each listener is bound by a call of {@link #bind}.
 */
public final class NetServer implements AutoCloseable {
    private static final long MIN_REVIEW_MS = 50;
    private static final long MAX_REVIEW_MS = 5_000;
    /**
     * Longest time for which a client may hold an unfinished request without sending more of it, or a large one that
     * cannot start, while others wait for memory.
     */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);
    /**
     * A connection that has been silent for this long counts as idle when places are short. A follower without new data
     * to fetch sends requests more often than that.
     */
    private static final long SHORT_IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NetSettings settings;
    private final EventLoopGroup group;
    private final ConnectionAcceptor acceptor;
    private final Map<EventExecutor, LoopHost> hosts = new IdentityHashMap<>();
    private final LoopThreads threads;
    private final List<LoopHost> loops;
    private final Complaints complaints = new Complaints();
    private final RequestTimes times = new RequestTimes(new ProcessClocks(), System.nanoTime());
    private final NetworkMemory memory;
    private final RequestWorkers workers;

    private static final AttributeKey<Long> NUMBER = AttributeKey.valueOf("connection number");

    private final AtomicLong connectionIds = new AtomicLong();
    private final List<Channel> listening = new ArrayList<>();
    private final Map<Channel, Connection> connections = new ConcurrentHashMap<>();
    private volatile ConnectionSettings limits;
    private final Admission admission;
    private final Strangers strangers;

    /**
     * {@code onLoopFailure} is notified when a hosted loop has thrown an exception; that loop does not run any more.
     */
    public NetServer(NetSettings settings, Consumer<Throwable> onLoopFailure) {
        this(settings, ConnectionSettings.UNLIMITED, onLoopFailure);
    }

    public NetServer(NetSettings settings, ConnectionSettings limits, Consumer<Throwable> onLoopFailure) {
        this(settings, limits, new NetworkMemory(MemoryBudget.ofProcess(), settings.loops()), onLoopFailure);
    }

    NetServer(
            NetSettings settings, ConnectionSettings limits, NetworkMemory memory, Consumer<Throwable> onLoopFailure) {
        this.settings = settings;
        this.limits = limits;
        this.workers = new RequestWorkers(settings.loops());
        this.memory = memory;
        this.admission = new Admission(limits, complaints, this::closeSilentOne, this::closeIdleOnes);
        this.strangers = new Strangers(admission::most);
        SocketShutdown sockets = new SocketShutdown();
        this.acceptor = new ConnectionAcceptor(transport(), sockets);
        this.threads = new LoopThreads(settings, sockets.guarding(transport()), memory, times, onLoopFailure);
        this.loops = threads.loops();
        this.group = threads.inTurn();
        loops.forEach(host -> hosts.put(host.eventLoop(), host));
        long reviewMs = reviewMs(limits.maxIdleMs());
        for (LoopHost host : loops) {
            host.eventLoop()
                    .scheduleWithFixedDelay(
                            () -> closeIdle(host, System.nanoTime()), reviewMs, reviewMs, TimeUnit.MILLISECONDS);
        }
    }

    /** @param maxIdleMs -1 for no limit; then only clients that stall in the middle of a request are looked for */
    static long reviewMs(long maxIdleMs) {
        return maxIdleMs < 0 ? MAX_REVIEW_MS : Math.max(MIN_REVIEW_MS, Math.min(MAX_REVIEW_MS, maxIdleMs / 4));
    }

    /**
     * Sets new limits. The interval of the search for idle connections stays as it was. May be called on any thread.
     */
    public void limits(ConnectionSettings newer) {
        limits = newer;
        admission.settings(newer);
    }

    /**
     * Sets the quota for new connections (U5.8). {@code throttleMs} counts a connection from an address, and returns 0
     * if it is to be served, otherwise the time after which it is closed unread.
     */
    public void throttleAddresses(ToIntFunction<InetAddress> throttleMs) {
        admission.throttleAddresses(throttleMs);
    }

    /**
     * Sets how many connections the file descriptors allow; to be updated every few seconds. May be called on any
     * thread.
     */
    public void room(int connections) {
        admission.room(connections);
    }

    /**
     * True ends all connections of all listeners, and from then on each new one at once, until a call with false. This
     * needs no event loop, and the ports stay bound (D5). May be called on any thread.
     */
    public void turnClientsAway(boolean away) {
        admission.refuseAll(away);
        if (away) {
            acceptor.endAll();
        }
    }

    /**
     * Closes idle connections, on each event loop its share: only there it is known whether a client waits for a
     * response.
     */
    private void closeIdleOnes(int count) {
        int share = (count + loops.size() - 1) / loops.size();
        for (LoopHost host : loops) {
            host.eventLoop().execute(() -> {
                long now = System.nanoTime();
                connections.values().stream()
                        .filter(connection -> connection.host() == host
                                && connection.idleWatch().isAtRest(now, SHORT_IDLE_NANOS))
                        .sorted(Comparator.comparingLong(
                                connection -> connection.idleWatch().usedNanos() - now))
                        .limit(share)
                        .forEach(Connection::closeIdle);
            });
        }
    }

    /** Called on that event loop only. */
    void closeIdle(LoopHost host, long now) {
        long idle = limits.maxIdleMs() < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(limits.maxIdleMs());
        for (Connection connection : connections.values()) {
            if (connection.host() == host) {
                connection.responses().review();
                connection.memory().review(now);
                connection.idleWatch().closeIfIdle(now, idle, PATIENCE_NANOS);
            }
        }
    }

    private void closeSilentOne() {
        long now = System.nanoTime();
        connections.values().stream()
                .filter(connection -> !connection.listenerName().equals(limits.protectedListener()))
                .max(Comparator.comparingLong(
                        connection -> now - connection.idleWatch().usedNanos()))
                .ifPresent(connection -> connection
                        .host()
                        .eventLoop()
                        .execute(() -> connection.close("there are " + limits.max()
                                + " connections (max.connections), and another broker needs one")));
    }

    public RequestTimes times() {
        return times;
    }

    public LoopThreads threads() {
        return threads;
    }

    public List<LoopHost> loops() {
        return List.copyOf(loops);
    }

    /**
     * Opens a listener whose requests all go to {@code handler}, and returns its port. Throws IOException with a
     * message that names the address and the reason if it cannot be bound.
     */
    public synchronized int bind(ListenerSettings listener, CallHandler handler) throws IOException {
        InetSocketAddress address = listener.host().isEmpty()
                ? new InetSocketAddress(listener.port())
                : new InetSocketAddress(listener.host(), listener.port());
        String name = listener.name() + "://" + listener.host() + ":" + listener.port();
        if (address.isUnresolved()) {
            throw new IOException("cannot listen on " + name + ": the host name is unknown");
        }
        ChannelFuture bound = new ServerBootstrap()
                .group(acceptor.thread(), group)
                .channel(serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, 512)
                // Accept one connection at a time, so that a listener can stop accepting at once.
                .option(ChannelOption.RECVBUF_ALLOCATOR, new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1))
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(admission.door(listener.name()), new Numbering(), acceptor);
                    }
                })
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel, listener, handler);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on " + name + ": " + bound.cause().getMessage(), bound.cause());
        }
        listening.add(bound.channel());
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    private void accept(Channel channel, ListenerSettings listener, CallHandler handler) {
        LoopHost host = hosts.get(channel.eventLoop());
        Connection connection = new Connection(
                loops,
                host,
                settings,
                handler,
                workers,
                complaints,
                listener.name(),
                channel.attr(NUMBER).get(),
                memory.requests());
        Gate gate = listener.security()
                .map(security -> new Gate(security, connection, strangers))
                .orElse(null);
        if (gate != null) {
            gate.install(channel, host);
        }
        connection.install(channel, gate);
        connections.put(channel, connection);
        channel.closeFuture().addListener(closed -> connections.remove(channel));
    }

    /** Numbers connections as they are accepted. Their event loops may take them up in another order. */
    private final class Numbering extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            ((Channel) accepted).attr(NUMBER).set(connectionIds.incrementAndGet());
            context.fireChannelRead(accepted);
        }
    }

    /**
     * Handles a request as if the caller had sent it, and completes with the response. Both have their header, and no
     * length. May be called on any thread.
     */
    public CompletableFuture<ByteBuffer> relay(Caller caller, ByteBuffer request, CallHandler handler) {
        Executor threads = workers.of(
                request.getShort(request.position()), request.remaining(), caller.listener(), caller.principal());
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(frame -> RelayedCall.handle(caller, frame, threads, handler), threads);
    }

    /** The threads that handle the requests of administrators. */
    public Executor workers() {
        return workers.others();
    }

    /** The {@link Call#connectionId} of the connection that was accepted last. */
    public long newestConnection() {
        return connectionIds.get();
    }

    /** Client connections that are open now. */
    public int connectionCount() {
        return connections.size();
    }

    /** Returns the number of open connections of each listener. */
    public Map<String, Integer> connectionsByListener() {
        return admission.openByListener();
    }

    /** Returns the metrics of the listeners and of their connections. */
    public MetricSource metrics() {
        return new ConnectionMetrics(admission, connections.values(), workers);
    }

    public NetworkMemory memory() {
        return memory;
    }

    /** Stops listening; open connections stay. */
    public synchronized void unbind() {
        listening.forEach(channel -> channel.close().awaitUninterruptibly());
        listening.clear();
        admission.noMoreDoors();
    }

    /** Closes listeners and connections and ends the event loops. Waits for them for a few seconds at most. */
    @Override
    public void close() {
        unbind();
        List<ChannelFuture> closing = new ArrayList<>();
        connections.keySet().forEach(channel -> closing.add(channel.close()));
        closing.forEach(future -> future.awaitUninterruptibly(1, TimeUnit.SECONDS));
        workers.close();
        threads.close();
        acceptor.close();
        memory.free().close();
    }

    /** The transport for event loops: epoll where there is one. */
    public static IoHandlerFactory transport() {
        return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    }

    public static Class<? extends ServerChannel> serverChannel() {
        return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /** Returns the channel class for outgoing connections on these event loops. */
    public static Class<? extends SocketChannel> clientChannel() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }
}
