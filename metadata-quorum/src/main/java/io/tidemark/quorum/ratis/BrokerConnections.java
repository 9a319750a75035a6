package io.tidemark.quorum.ratis;

import io.tidemark.config.HostAddresses;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.node.Threads;
import io.tidemark.quorum.core.ProcessWatch;
import io.tidemark.quorum.core.ProcessWatch.Event;
import io.tidemark.quorum.core.ProcessWatch.Order;
import io.tidemark.quorum.ratis.IdleConnection.Target;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.server.DivisionInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the active controller's idle connections to the inter-broker listeners (B5). Opens, probes and closes
 * connections as {@link ProcessWatch} orders and reports the events to it; {@link ProcessWatch} judges what they mean.
 * Runs on its own thread, because resolving a host name can block: that only delays the next turn here.
 *
 * <p>A broker closes connections that are not authenticated (U4.6). Such a connection is replaced in time by a
 * successor, without an event: the old one stays open until the new one stands, so both lead to the same process.
 */
final class BrokerConnections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerConnections.class);

    /** The active controller's longest wait, so that changes of leadership and new brokers are noticed. */
    private static final long MAX_WAIT_MS = LeaderDuties.TICK_MS;

    /** Time from a failed attempt to replace a connection to the next one, milliseconds. */
    private static final long SUCCESSOR_RETRY_MS = 1_000;

    private final MetadataStateMachine machine;
    private final DivisionInfo info;
    private final DecisionMaker decisions;
    private final NodeClock clock;
    private final Consumer<QuorumCommand> submit;
    private final Selector selector;
    private final Thread thread;
    private final ListenerManners manners;
    /** The connections whose events are reported, by broker id. */
    private final Map<Integer, IdleConnection> current = new HashMap<>();
    /** The connections that will replace them, by broker id. */
    private final Map<Integer, IdleConnection> successors = new HashMap<>();

    private final HostAddresses addresses = new HostAddresses();
    /**
     * The brokers that have accepted a connection. They keep their address, because a refusal at another one would
     * prove no death.
     */
    private final Set<BrokerRef> reached = new HashSet<>();

    private final ByteBuffer heard = ByteBuffer.allocate(4096);
    private volatile boolean closed;

    /** @param submit takes commands; may be called on any thread */
    BrokerConnections(
            MetadataStateMachine machine,
            DivisionInfo info,
            DecisionMaker decisions,
            NodeClock clock,
            Consumer<QuorumCommand> submit,
            QuorumSettings settings)
            throws IOException {
        this.machine = machine;
        this.info = info;
        this.decisions = decisions;
        this.clock = clock;
        this.submit = submit;
        this.manners = new ListenerManners(settings.security());
        this.selector = Selector.open();
        this.thread =
                Threads.daemon("controller-" + settings.nodeId() + "-brokers").newThread(this::run);
        thread.start();
    }

    private void run() {
        try (selector) {
            long waitMs = MAX_WAIT_MS;
            while (!closed) {
                selector.select(waitMs);
                waitMs = Math.max(1, turn());
            }
            closeAll();
        } catch (IOException e) {
            LOG.error(
                    "cannot watch the connections to brokers any more: a dead broker is now noticed only when its"
                            + " session times out. Restart this controller",
                    e);
        }
    }

    /** Returns the longest time until the next turn, milliseconds. */
    private long turn() {
        try {
            for (SelectionKey key : selector.selectedKeys()) {
                ready(key);
            }
            selector.selectedKeys().clear();
            giveUpLateAttempts();
            if (!info.isAlive() || !info.isLeader() || !info.isLeaderReady()) {
                closeAll();
                return LeaderDuties.FOLLOWER_TICK_MS;
            }
            openSuccessors();
            return Math.min(MAX_WAIT_MS, obey(info.getCurrentTerm()));
        } catch (RuntimeException e) {
            LOG.error("checking the connections to the brokers failed, retrying", e);
            return MAX_WAIT_MS;
        }
    }

    private long obey(long term) {
        DecisionMaker.Watching watching =
                decisions.watch(term, machine.applied().image(), clock.mono());
        for (Order order : watching.orders()) {
            if (order instanceof Order.Connect connect) {
                drop(connect.broker());
                open(new Target(connect.broker(), connect.to(), term), current);
            } else if (order instanceof Order.Disconnect disconnect) {
                drop(disconnect.broker());
                manners.forget(disconnect.broker());
                reached.remove(disconnect.broker());
            } else if (order instanceof Order.Ask ask) {
                ask(ask.broker());
            } else if (order instanceof Order.Fence fence) {
                submit.accept(new QuorumCommand.FenceBrokers(fence.brokers(), fence.reason()));
            }
        }
        return watching.next().since(clock.mono());
    }

    private void open(Target target, Map<Integer, IdleConnection> place) {
        IdleConnection connection = manners.connection(target, clock.mono().ms());
        place.put(target.broker().brokerId(), connection);
        try {
            connection.open(selector, addresses);
            progress(connection, false);
        } catch (IOException | RuntimeException e) {
            ended(connection, e);
        }
    }

    private void ready(SelectionKey key) {
        if (!key.isValid()) {
            return;
        }
        IdleConnection connection = (IdleConnection) key.attachment();
        boolean wasConnected = connection.connected();
        try {
            if (!wasConnected) {
                connection.finishConnect();
            } else if (connection.read(heard, clock.mono().ms()) && isCurrent(connection)) {
                report(connection, Event.ANSWERED);
            }
            progress(connection, wasConnected);
        } catch (IOException | RuntimeException e) {
            ended(connection, e);
        }
    }

    private boolean isCurrent(IdleConnection connection) {
        return current.get(connection.target.broker().brokerId()) == connection;
    }

    private void progress(IdleConnection connection, boolean wasConnected) throws IOException {
        BrokerRef broker = connection.target.broker();
        if (connection.connected() && !wasConnected) {
            reached.add(broker);
            if (isCurrent(connection)) {
                report(connection, Event.CONNECTED);
            }
            // Only after the report: a dying process accepts a connection and resets it. If that counted as a failed
            // attempt, the next one would come a second later.
            connection.greet();
        }
        if (connection.settled() && connection.manner.tls) {
            manners.forget(broker);
        }
        if (connection.settled() && !isCurrent(connection)) {
            successors.remove(broker.brokerId());
            current.put(broker.brokerId(), connection).close();
        }
    }

    /** Whatever ends an accepted connection, also a failed handshake, is only CLOSED, which proves no death. */
    private void ended(IdleConnection connection, Exception reason) {
        long now = clock.mono().ms();
        BrokerRef broker = connection.target.broker();
        if (connection.address() != null && !reached.contains(broker)) {
            addresses.failed(connection.address());
        }
        if (connection.connected() && !connection.settled()) {
            manners.handshakeFailed(connection.target, reason, now);
        }
        if (isCurrent(connection)) {
            drop(broker);
            report(connection, connection.connected() ? Event.CLOSED : meaning(reason));
        } else if (successors.remove(broker.brokerId(), connection)) {
            connection.close();
            current.get(broker.brokerId()).needSuccessorAt(now + SUCCESSOR_RETRY_MS);
        }
    }

    /** Only a refused connection says something about the process; other failures to connect do not. */
    private static Event meaning(Exception failure) {
        boolean refused = failure instanceof ConnectException
                && !String.valueOf(failure.getMessage()).contains("timed out");
        return refused ? Event.REFUSED : Event.FAILED;
    }

    private void ask(BrokerRef broker) {
        IdleConnection connection = current.get(broker.brokerId());
        if (connection == null) {
            return;
        }
        try {
            connection.ask();
        } catch (IOException e) {
            ended(connection, e);
        }
    }

    private void giveUpLateAttempts() {
        long now = clock.mono().ms();
        for (IdleConnection connection : all()) {
            if (connection.isLate(now)) {
                ended(connection, new SocketTimeoutException());
            }
        }
    }

    private void openSuccessors() {
        long now = clock.mono().ms();
        for (IdleConnection connection : List.copyOf(current.values())) {
            if (connection.needsSuccessor(now)
                    && !successors.containsKey(connection.target.broker().brokerId())) {
                open(connection.target, successors);
            }
        }
    }

    private void report(IdleConnection connection, Event event) {
        BrokerRef broker = connection.target.broker();
        if (event == Event.CLOSED) {
            LOG.info("lost the connection to broker {}", broker.brokerId());
        } else {
            LOG.debug("connection to broker {}: {}", broker.brokerId(), event);
        }
        decisions.connection(connection.target.term(), broker, event, clock.mono());
    }

    private void drop(BrokerRef broker) {
        Stream.of(current.remove(broker.brokerId()), successors.remove(broker.brokerId()))
                .filter(Objects::nonNull)
                .forEach(IdleConnection::close);
    }

    private List<IdleConnection> all() {
        List<IdleConnection> all = new ArrayList<>(current.values());
        all.addAll(successors.values());
        return all;
    }

    private void closeAll() {
        all().forEach(IdleConnection::close);
        current.clear();
        successors.clear();
        manners.forgetAll();
        reached.clear();
    }

    /** Called, on any thread, with the state of the connection with that broker's heartbeats. */
    void line(int brokerId, ProcessWatch.Line line) {
        decisions.line(brokerId, line);
        if (line != ProcessWatch.Line.OPEN) {
            selector.wakeup();
        }
    }

    /** Starts a turn at once. May be called on any thread. */
    void wake() {
        selector.wakeup();
    }

    /** Returns a line for each broker with which TLS fails. May be called on any thread. */
    List<String> warnings() {
        return manners.warnings();
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
    }
}
