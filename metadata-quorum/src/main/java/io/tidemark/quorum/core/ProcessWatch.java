package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds out that the process of a broker is gone, from an idle connection to the inter-broker listener of every
 * unfenced broker (B5). A kernel refuses connections to a process that is gone, and accepts them for one that is only
 * paused. But a firewall refuses them, too. So a refusal shows a death only together with silence and the end of a
 * connection, and everything else is left to the session timer.
 *
 * <pre>
 * state     event                                    next
 * Trying    connected                                Open
 * Trying    refused, failed (timeout, unreachable)   Trying, again after a second
 * Trying    refused, and it has hung up              Lost as of now, with this as its first refusal
 * Open      closed                                   Lost as of now, connect at once
 * Lost      connected                                Open: undecided
 * Lost      refused                                  Lost, one refusal more, again after 100 ms
 * Lost      failed                                   Trying: undecided
 * Lost      first heartbeat                          Lost as of now, no refusals, needs two intervals of silence
 * Lost      another within half an interval          Lost as of now: they had queued together
 * Lost      a later one                              Doubted
 * Lost      two refusals and an interval of silence  Gone: fence it
 * Lost      two refusals, and it alone has hung up   Gone: fence it
 * Doubted   connected                                Open
 * Doubted   refused, failed                          Doubted, again after a second
 * Doubted   refused, and it has hung up              Lost as of now, with this as its first refusal
 * Gone      heartbeat                                Doubted
 * any       fenced, other incarnation or endpoint    forgotten
 * </pre>
 *
 * The first heartbeat after a loss may have been on its way when the process died, and so may others that had queued up
 * at a busy controller. Two heartbeats at their usual interval come from a live process behind a firewall that refuses
 * connections.
 *
 * <p>The connection with the broker's heartbeats is the second witness ({@link Line}). The kernel ends it when the
 * process dies, so no broker is gone while that connection is open, or before it has carried a heartbeat. A broker has
 * hung up if that connection has ended abruptly.
 *
 * <p>If the idle connection to such a broker has ended too, both directions have failed, so no further heartbeat is
 * awaited. If no idle connection stood, as behind a firewall, the broker gets two intervals to connect again. Neither
 * holds if several brokers have hung up: the fault may then be near this controller.
 *
 * <p>Not thread-safe; its owner serializes the calls. Times are monotonic.
 */
public final class ProcessWatch {
    /** Delay between two attempts to connect while a death may show, milliseconds. */
    static final long RETRY_MS = 100;

    /** The same delay if the broker has hung up. */
    static final long QUICK_RETRY_MS = 20;
    /** Delay between two attempts to connect at other times, milliseconds. */
    static final long SLOW_RETRY_MS = 1_000;

    private static final int REFUSALS = 2;
    private static final String UNCONNECTED = "not connected yet";
    private static final String REFUSES = "refuses connections";

    /** A silence that never suffices, milliseconds. */
    private static final long NEVER = Long.MAX_VALUE / 4;

    /** What the caller has to do about the connections of brokers. */
    public sealed interface Order {
        /** Open a connection to the broker, and close any other one to that broker id. */
        record Connect(BrokerRef broker, Endpoint to) implements Order {}

        /** Send a request on the open connection that a live process answers at once. */
        record Ask(BrokerRef broker) implements Order {}

        record Disconnect(BrokerRef broker) implements Order {}

        /** Fence these brokers in one decision, because their processes are gone (B4). */
        record Fence(List<BrokerRef> brokers, String reason) implements Order {}
    }

    /** What happened to a connection or to an attempt to connect. */
    public enum Event {
        CONNECTED,
        /** The other host refused the connection: nothing listens there. */
        REFUSED,
        /** There is no connection, and no information about the process: a timeout, no route, no address. */
        FAILED,
        /** An open connection was closed, for whatever reason. */
        CLOSED,
        /** Bytes arrived on an open connection. */
        ANSWERED
    }

    /** The state of the connection that has carried a broker's last heartbeat. */
    public enum Line {
        OPEN,
        /** It has ended in order, or the transport does not tell. */
        CLOSED,
        /** It has ended abruptly. */
        HUNG_UP
    }

    private sealed interface State {
        record Trying(String why) implements State {}

        /**
         * @param confirmed true if a heartbeat of the incarnation has come since the connection was opened: so the
         *     connection is not to its successor
         * @param asked when the last request was sent, or null
         * @param answered when bytes last arrived, or null
         */
        record Open(boolean confirmed, MonoTime asked, MonoTime answered) implements State {}

        /**
         * @param since the loss, or when a heartbeat last arrived after it
         * @param heard when a heartbeat first arrived after the loss, or null
         */
        record Lost(MonoTime since, MonoTime heard, int refusals) implements State {}

        record Doubted() implements State {}

        record Gone() implements State {}
    }

    private static final class Watched {
        final BrokerRef broker;
        final Endpoint endpoint;
        State state = new State.Trying(UNCONNECTED);
        boolean attemptUnderWay;
        boolean mustAsk;
        /** Null until the broker is heard. */
        Line line;
        /** In the state Lost: true if it began with the end of an idle connection. */
        boolean stood;

        MonoTime lastAttempt;
        MonoTime nextAttempt;

        Watched(BrokerRef broker, Endpoint endpoint, MonoTime now) {
            this.broker = broker;
            this.endpoint = endpoint;
            this.lastAttempt = now;
            this.nextAttempt = now;
        }

        boolean hungUp() {
            return line == Line.HUNG_UP;
        }

        long retryMs() {
            return hungUp() && stood ? QUICK_RETRY_MS : RETRY_MS;
        }

        void retry(MonoTime at) {
            attemptUnderWay = false;
            nextAttempt = at;
        }
    }

    private final long intervalMs;
    private final long patienceMs;
    private final long tickMs;
    private final Map<Integer, Watched> watched = new TreeMap<>();
    /** The news since the last step of brokers that are not watched: one may die right after its unfence. */
    private final Map<Integer, Line> earlyLines = new TreeMap<>();

    private MonoTime lastStep;

    /**
     * @param sessionMs session timeout of brokers, milliseconds; a live process answers a request within a quarter of
     *     it
     * @param intervalMs time between heartbeats, milliseconds, 1 to a quarter of a session
     * @param tickMs longest time between two calls of {@link #step}. If a call is late by more than a quarter of a
     *     session, every silence starts anew, because heartbeats may be waiting
     */
    public ProcessWatch(long sessionMs, long intervalMs, long tickMs) {
        this.intervalMs = intervalMs;
        this.patienceMs = Math.max(1, sessionMs / 4);
        this.tickMs = tickMs;
    }

    /** This node begins a term as the active controller. Nothing is known of any process yet. */
    public void activate(MonoTime now) {
        watched.clear();
        earlyLines.clear();
        lastStep = now;
    }

    /** Returns what to do now. Must be called again at {@link #nextStep} or earlier. */
    public List<Order> step(ClusterImage image, MonoTime now) {
        List<Order> orders = new ArrayList<>();
        forgiveLateness(now);
        align(image, now, orders);
        List<BrokerRef> gone = new ArrayList<>();
        for (Watched one : watched.values()) {
            if (one.state instanceof State.Lost lost && isGone(one, lost, now)) {
                one.state = new State.Gone();
                gone.add(one.broker);
            }
            if (attempts(one) && now.compareTo(one.nextAttempt) >= 0) {
                one.attemptUnderWay = true;
                one.lastAttempt = now;
                orders.add(new Order.Connect(one.broker, one.endpoint));
            } else if (one.mustAsk) {
                orders.add(new Order.Ask(one.broker));
            }
            one.mustAsk = false;
        }
        if (!gone.isEmpty()) {
            orders.add(new Order.Fence(gone, FenceReasons.PROCESS_GONE));
        }
        return orders;
    }

    private static boolean attempts(Watched one) {
        return !one.attemptUnderWay && !(one.state instanceof State.Open) && !(one.state instanceof State.Gone);
    }

    private boolean isGone(Watched one, State.Lost lost, MonoTime now) {
        return lost.refusals() >= REFUSALS && now.since(lost.since()) >= silenceMs(one, lost);
    }

    private long silenceMs(Watched one, State.Lost lost) {
        if (one.hungUp() && watched.values().stream().noneMatch(other -> other != one && other.hungUp())) {
            return one.stood ? 0 : 2 * intervalMs;
        }
        if (!one.stood || one.line == null || one.line == Line.OPEN) {
            return NEVER;
        }
        return lost.heard() != null ? 2 * intervalMs : intervalMs;
    }

    private void forgiveLateness(MonoTime now) {
        if (now.since(lastStep) - tickMs > patienceMs) {
            for (Watched one : watched.values()) {
                if (one.hungUp()) {
                    one.line = Line.CLOSED;
                }
                if (one.state instanceof State.Lost lost) {
                    one.state = new State.Lost(now, lost.heard() == null ? null : now, 0);
                } else if (one.state instanceof State.Open open && open.asked() != null) {
                    one.state = new State.Open(open.confirmed(), now, open.answered());
                }
            }
        }
        lastStep = now;
    }

    /** Watches exactly the unfenced incarnations, each at its registered endpoint. */
    private void align(ClusterImage image, MonoTime now, List<Order> orders) {
        watched.values().removeIf(one -> {
            BrokerState broker = image.broker(one.broker.brokerId());
            boolean same = broker != null
                    && !broker.fenced()
                    && broker.epoch() == one.broker.brokerEpoch()
                    && one.endpoint.equals(broker.interBrokerEndpoint());
            if (!same) {
                orders.add(new Order.Disconnect(one.broker));
            }
            return !same;
        });
        for (BrokerState broker : image.brokers().values()) {
            if (awaitsWatch(broker)) {
                Watched one =
                        new Watched(new BrokerRef(broker.id(), broker.epoch()), broker.interBrokerEndpoint(), now);
                one.line = earlyLines.get(broker.id());
                watched.put(broker.id(), one);
            }
        }
        earlyLines.clear();
    }

    private boolean awaitsWatch(BrokerState broker) {
        return !broker.fenced() && broker.interBrokerEndpoint() != null && !watched.containsKey(broker.id());
    }

    /** Returns the latest time at which {@link #step} must be called. */
    public MonoTime nextStep() {
        MonoTime next = lastStep.plus(tickMs);
        for (Watched one : watched.values()) {
            if (attempts(one)) {
                next = earlier(next, one.nextAttempt);
            }
            if (one.state instanceof State.Lost lost && lost.refusals() >= REFUSALS) {
                next = earlier(next, lost.since().plus(silenceMs(one, lost)));
            }
        }
        return next;
    }

    private static MonoTime earlier(MonoTime left, MonoTime right) {
        return left.compareTo(right) <= 0 ? left : right;
    }

    /** Handles an event on the connection to that incarnation. Does nothing if it is not watched any more. */
    public void happened(BrokerRef broker, Event event, MonoTime now) {
        Watched one = watched.get(broker.brokerId());
        if (one == null || !one.broker.equals(broker)) {
            return;
        }
        switch (event) {
            case CONNECTED -> {
                one.attemptUnderWay = false;
                if (!(one.state instanceof State.Gone)) {
                    one.state = new State.Open(false, null, null);
                }
            }
            case REFUSED -> refused(one, now);
            case FAILED -> {
                one.retry(now.plus(SLOW_RETRY_MS));
                if (one.state instanceof State.Lost || one.state instanceof State.Trying) {
                    one.state = new State.Trying("does not answer connection attempts");
                }
            }
            case CLOSED -> {
                if (one.state instanceof State.Open) {
                    one.state = new State.Lost(now, null, 0);
                    one.stood = true;
                    // At once, but not right after the last attempt: a listener that accepts and closes must not cause
                    // a busy loop.
                    one.retry(later(now, one.lastAttempt.plus(one.retryMs())));
                }
            }
            case ANSWERED -> {
                if (one.state instanceof State.Open open) {
                    one.state = new State.Open(open.confirmed(), open.asked(), now);
                }
            }
        }
    }

    private static void refused(Watched one, MonoTime now) {
        if (isUnreached(one) && one.hungUp()) {
            one.state = new State.Lost(now, null, 1);
            one.stood = false;
        } else if (one.state instanceof State.Trying) {
            one.state = new State.Trying(REFUSES);
        } else if (one.state instanceof State.Lost lost) {
            one.state = new State.Lost(lost.since(), lost.heard(), lost.refusals() + 1);
        }
        one.retry(now.plus(one.state instanceof State.Lost ? one.retryMs() : SLOW_RETRY_MS));
    }

    private static boolean isUnreached(Watched one) {
        return one.state instanceof State.Trying || one.state instanceof State.Doubted;
    }

    private static MonoTime later(MonoTime left, MonoTime right) {
        return left.compareTo(right) >= 0 ? left : right;
    }

    /** Handles news of the connection with that broker's heartbeats. */
    public void line(int brokerId, Line line) {
        Watched one = watched.get(brokerId);
        if (one == null) {
            earlyLines.put(brokerId, line);
            return;
        }
        one.line = line;
        if (one.hungUp()) {
            one.nextAttempt = earlier(one.nextAttempt, one.lastAttempt.plus(QUICK_RETRY_MS));
        }
    }

    /** Handles a heartbeat of the registered incarnation. */
    public void heartbeat(BrokerRef broker, MonoTime now) {
        Watched one = watched.get(broker.brokerId());
        if (one == null || !one.broker.equals(broker)) {
            return;
        }
        if (one.line != Line.OPEN) {
            one.line = Line.CLOSED;
        }
        if (one.state instanceof State.Trying trying && trying.why().equals(REFUSES)) {
            one.state = new State.Doubted();
        } else if (one.state instanceof State.Open open && !open.confirmed()) {
            one.state = new State.Open(true, open.asked(), open.answered());
        } else if (one.state instanceof State.Lost lost && lost.heard() == null) {
            one.state = new State.Lost(now, now, 0);
        } else if (one.state instanceof State.Lost lost && now.since(lost.heard()) < intervalMs / 2) {
            one.state = new State.Lost(now, lost.heard(), lost.refusals());
        } else if (one.state instanceof State.Lost || one.state instanceof State.Gone) {
            one.state = new State.Doubted();
            one.nextAttempt = later(one.nextAttempt, now);
        }
    }

    /**
     * True if the registered incarnation of that broker must be assumed to answer on its open connection, so that
     * another one may not take over. The first call has a request sent. The result is true while the answer may still
     * come, for a quarter of a session, and for as long after an answer. A connection that no heartbeat has followed
     * may be to the successor, and proves nothing.
     */
    public boolean stillAnswers(int brokerId, MonoTime now) {
        Watched one = watched.get(brokerId);
        if (one == null || !(one.state instanceof State.Open open) || !open.confirmed()) {
            return false;
        }
        if (open.answered() != null && now.since(open.answered()) < patienceMs) {
            return true;
        }
        boolean pending = open.asked() != null
                && (open.answered() == null || open.answered().compareTo(open.asked()) < 0);
        if (!pending) {
            one.state = new State.Open(true, now, open.answered());
            one.mustAsk = true;
            return true;
        }
        return now.since(open.asked()) < patienceMs;
    }

    /** Returns the unfenced brokers whose death only the session timer might notice, by id, each with the reason. */
    public Map<Integer, String> fastPathOff(ClusterImage image) {
        Map<Integer, String> off = new TreeMap<>();
        image.brokers().values().stream()
                .filter(this::awaitsWatch)
                .forEach(broker -> off.put(broker.id(), UNCONNECTED));
        for (Watched one : watched.values()) {
            if (one.state instanceof State.Trying trying) {
                off.put(one.broker.brokerId(), trying.why());
            } else if (one.state instanceof State.Doubted) {
                off.put(one.broker.brokerId(), REFUSES + ", although it sends heartbeats");
            }
        }
        return off;
    }
}
