package io.tidemark.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.tidemark.node.Complaints;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.ToIntFunction;

/**
 * Limits the number of client connections, as Kafka does. A connection that exceeds the limit of its address is closed
 * at once. When there are too many connections in all, or too many new ones in a short time, the listeners stop
 * accepting, and further clients wait in the kernel's backlog. When the process runs out of file descriptors, idle
 * connections are closed to make room for new ones. Thread-safe.
 */
final class Admission {
    private static final long LOOK_AGAIN_MS = 500;

    private volatile ConnectionSettings settings;
    private final Complaints complaints;
    private final Runnable closeOneElsewhere;
    private final IntConsumer closeIdle;
    /** The number of connections that the file descriptors of the process allow. */
    private volatile int room = Integer.MAX_VALUE;

    private volatile boolean refusesAll;

    private final AtomicInteger open = new AtomicInteger();
    private final Map<InetAddress, Integer> perAddress = new ConcurrentHashMap<>();
    private final CreationRate rate = new CreationRate();
    private volatile ToIntFunction<InetAddress> addressThrottle = address -> 0;

    private final List<Door> doors = new CopyOnWriteArrayList<>();

    /**
     * @param closeOneElsewhere closes the connection that has been silent longest and is not on the protected listener
     * @param closeIdle closes up to that many idle connections soon; may be called on any thread
     */
    Admission(ConnectionSettings settings, Complaints complaints, Runnable closeOneElsewhere, IntConsumer closeIdle) {
        this.settings = settings;
        this.complaints = complaints;
        this.closeOneElsewhere = closeOneElsewhere;
        this.closeIdle = closeIdle;
    }

    /** Returns the handler for the listening channel of a listener. */
    Door door(String listener) {
        Door door = new Door(listener);
        doors.add(door);
        return door;
    }

    /** Returns the number of open connections of each listener. */
    Map<String, Integer> openByListener() {
        Map<String, Integer> counts = new TreeMap<>();
        doors.forEach(door -> counts.merge(door.listener, door.counts.open(), Integer::sum));
        return counts;
    }

    List<ListenerCounts> counts() {
        return doors.stream().map(door -> door.counts).toList();
    }

    void noMoreDoors() {
        doors.clear();
    }

    /**
     * May be called on any thread. Open connections stay, even if there are more of them than the new limits allow.
     */
    void settings(ConnectionSettings newer) {
        settings = newer;
        doors.forEach(Door::review);
    }

    /** See {@link NetServer#turnClientsAway}. */
    void refuseAll(boolean value) {
        refusesAll = value;
        doors.forEach(Door::review);
    }

    /** See {@link NetServer#throttleAddresses}. */
    void throttleAddresses(ToIntFunction<InetAddress> throttleMs) {
        addressThrottle = throttleMs;
    }

    /** Sets how many connections the file descriptors allow. May be called on any thread. */
    void room(int connections) {
        boolean more = connections > room;
        room = connections;
        keepRoom();
        if (more) {
            doors.forEach(Door::review);
        }
    }

    /**
     * Closes idle connections before the last descriptor is used. A reserve stays free, so that a new client does not
     * have to wait, and so that not every new connection triggers a search for idle ones.
     */
    private void keepRoom() {
        int most = room;
        int count = open.get();
        int free = Math.max(1, most / 32);
        if (count > most - free) {
            complaints.log("there are " + count + " connections, and the limit of open files (ulimit -n) allows " + most
                    + ": closing idle ones");
            closeIdle.accept(count - most + 2 * free);
        }
    }

    private boolean isProtected(String listener) {
        return doors.size() > 1 && listener.equals(settings.protectedListener());
    }

    /** Returns the number of connections that the limits and the file descriptors allow. */
    int most() {
        return Math.min(settings.max(), room);
    }

    private boolean full() {
        return open.get() >= most();
    }

    private void left(InetAddress address) {
        perAddress.computeIfPresent(address, (any, count) -> count == 1 ? null : count - 1);
        open.decrementAndGet();
        if (settings.max() != Integer.MAX_VALUE || room != Integer.MAX_VALUE) {
            doors.forEach(Door::review);
        }
    }

    /**
     * Handles the listening channel of one listener: checks each accepted connection before any other handler does.
     */
    final class Door extends ChannelInboundHandlerAdapter {
        private final String listener;
        private final ListenerCounts counts;

        private final CreationRate ownRate = new CreationRate();
        private final HeldConnections held = new HeldConnections();
        private ChannelHandlerContext context;
        /** True while the listener waits because of the creation rate. Used on the event loop only. */
        private boolean hurried;
        /** True while {@link #lookAgain} is scheduled. Used on the event loop only. */
        private boolean looksAgain;

        private Door(String listener) {
            this.listener = listener;
            this.counts = new ListenerCounts(listener);
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            context = ctx;
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            held.closeAll();
            ctx.fireChannelInactive();
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            Channel accepted = (Channel) message;
            if (refusesAll) {
                accepted.unsafe().closeForcibly();
                return;
            }
            InetAddress address = accepted.remoteAddress() instanceof InetSocketAddress from
                    ? from.getAddress()
                    : InetAddress.getLoopbackAddress();
            int limit = settings.maxFrom(address);
            if (perAddress.getOrDefault(address, 0) >= limit) {
                complaints.log(
                        "refusing a connection from " + address + " at " + listener + ": the address already has the "
                                + limit + " connections that it may have (max.connections.per.ip)");
                accepted.unsafe().closeForcibly();
                return;
            }
            int throttleMs = isProtected(listener) ? 0 : addressThrottle.applyAsInt(address);
            if (throttleMs > 0) {
                complaints.log("refusing a connection from " + address + " at " + listener + ": the address exceeds its"
                        + " quota connection_creation_rate; reuse connections, or raise it with kafka-configs");
                held.closeAfter(throttleMs, accepted, ctx.executor());
                return;
            }
            boolean crowded = full();
            perAddress.merge(address, 1, Integer::sum);
            open.incrementAndGet();
            counts.opened();
            accepted.closeFuture().addListener(closed -> {
                counts.closed();
                left(address);
                if (settings.perListener().containsKey(listener)) {
                    review();
                }
            });
            if (crowded && isProtected(listener)) {
                closeOneElsewhere.run();
            }
            keepRoom();
            long delay = delayAfterCreation();
            if (delay > 0) {
                hurried = true;
                ctx.executor()
                        .schedule(
                                () -> {
                                    hurried = false;
                                    decide();
                                },
                                delay,
                                TimeUnit.NANOSECONDS);
            }
            decide();
            ctx.fireChannelRead(message);
        }

        /** Returns how long to wait after this creation, in nanoseconds. Zero or negative means not at all. */
        private long delayAfterCreation() {
            long all = isProtected(listener) ? 0 : rate.delay(settings.creationsPerSecond());
            return Math.max(
                    all, ownRate.delay(settings.creationsPerListener().getOrDefault(listener, Integer.MAX_VALUE)));
        }

        private boolean listenerFull() {
            return counts.open() >= settings.perListener().getOrDefault(listener, Integer.MAX_VALUE);
        }

        /** Looks for idle connections again. A connection does not report when it becomes idle. */
        private void lookAgain() {
            looksAgain = false;
            keepRoom();
            decide();
        }

        /** Checks the limits again after a count or a setting has changed. May be called on any thread. */
        private void review() {
            ChannelHandlerContext ctx = context;
            if (ctx != null && !ctx.executor().isShuttingDown()) {
                ctx.executor().execute(this::decide);
            }
        }

        private void decide() {
            if (open.get() >= room && !looksAgain && !context.executor().isShuttingDown()) {
                looksAgain = true;
                context.executor().schedule(this::lookAgain, LOOK_AGAIN_MS, TimeUnit.MILLISECONDS);
            }
            boolean mayAccept = !full() || isProtected(listener);
            // A client that is refused must not wait in the backlog.
            boolean accepts = refusesAll || (!hurried && mayAccept && !listenerFull());
            counts.accepts(accepts);
            context.channel().config().setAutoRead(accepts);
        }
    }
}
