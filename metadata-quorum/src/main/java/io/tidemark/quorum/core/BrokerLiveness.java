package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumCommand.FenceBrokers;
import io.tidemark.model.metadata.QuorumCommand.ShutDownBroker;
import io.tidemark.model.metadata.QuorumCommand.UnfenceBroker;
import io.tidemark.model.metadata.QuorumQuery.Heartbeat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks which brokers are alive, on the active controller. This is soft state: no log holds it, and it starts anew
 * with each term. A heartbeat is answered at once from the applied image; what it leads to is a command for the log.
 *
 * <pre>
 * image               the broker                              command            answer (R7.11)
 * fenced              wants to shut down                      -                  shut down now
 * fenced              does not want the fence, is caught up   UnfenceBroker      fenced, until the image says otherwise
 * fenced              anything else                           -                  fenced
 * unfenced            wants the fence                         FenceBrokers       not fenced, until the image says so
 * unfenced            wants to shut down, leads something     ShutDownBroker     wait
 * unfenced            wants to shut down, leads nothing       FenceBrokers       wait, until the image has the fence
 * unfenced            anything else                           -                  not fenced
 * shutting down       leads something                         ShutDownBroker     wait
 * shutting down       leads nothing, every active broker has
 *                     applied the entry that began it         FenceBrokers       wait, until the image has the fence
 * shutting down       anything else                           -                  wait
 * </pre>
 *
 * A command about an incarnation is not submitted again while it is outstanding: until {@link #finished} reports it, or
 * until a session timeout has passed.
 *
 * <p>Not thread-safe; its owner serializes the calls. Times are monotonic.
 */
public final class BrokerLiveness {
    private static final long NOT_ACTIVE = -1;

    /** The memory of one registered incarnation (R1.15). */
    private static final class Session {
        final long brokerEpoch;
        MonoTime deadline;
        /** Highest entry the broker has reported as applied; -1 before its first heartbeat of this term. */
        long metadataIndex = -1;

        /** True if the session has ended early, because the process is gone. */
        boolean cutShort;

        Session(long brokerEpoch, MonoTime deadline) {
            this.brokerEpoch = brokerEpoch;
            this.deadline = deadline;
        }
    }

    private record Outstanding(Class<? extends QuorumCommand> kind, BrokerRef broker, MonoTime since) {}

    private final long sessionMs;
    private final long tickMs;
    private final Map<Integer, Session> sessions = new HashMap<>();
    private final Map<Integer, Outstanding> outstanding = new HashMap<>();

    /** The brokers whose sessions have expired in this term, and that have sent no heartbeat since. */
    private final Set<Integer> timedOut = new HashSet<>();

    private long term = NOT_ACTIVE;
    private MonoTime lastTick;

    /**
     * @param sessionMs session timeout of brokers, milliseconds, 1 or more
     * @param tickMs longest time between two calls of {@link #expired}. If a call is late by more than a quarter of
     *     that, all sessions are prolonged (B5)
     */
    public BrokerLiveness(long sessionMs, long tickMs) {
        this.sessionMs = sessionMs;
        this.tickMs = tickMs;
    }

    /** Uses a tick of an eighth of a session. */
    public BrokerLiveness(long sessionMs) {
        this(sessionMs, Math.max(1, sessionMs / 8));
    }

    /**
     * This node begins a term as the active controller. Every unfenced broker gets a fresh session (R7.15).
     *
     * @param image with the first entry of that term applied (R7.97)
     */
    public void activate(long newTerm, ClusterImage image, MonoTime now) {
        deactivate();
        term = newTerm;
        lastTick = now;
        for (BrokerState broker : image.brokers().values()) {
            if (!broker.fenced()) {
                sessions.put(broker.id(), fresh(broker, now));
            }
        }
    }

    /** Another controller is active: forgets all sessions and commands. */
    public void deactivate() {
        term = NOT_ACTIVE;
        sessions.clear();
        outstanding.clear();
        timedOut.clear();
    }

    /** The term given to {@link #activate}, or -1. */
    public long term() {
        return term;
    }

    /** Handles a heartbeat. Refused with NOT_CONTROLLER outside a term. */
    public HeartbeatOutcome heartbeat(ClusterImage image, Heartbeat beat, MonoTime now) {
        if (term == NOT_ACTIVE) {
            return HeartbeatOutcome.refused(ErrorCode.NOT_CONTROLLER);
        }
        BrokerState broker = image.broker(beat.brokerId());
        if (broker == null) {
            return HeartbeatOutcome.refused(ErrorCode.BROKER_ID_NOT_REGISTERED);
        }
        if (broker.epoch() != beat.brokerEpoch()) {
            return HeartbeatOutcome.refused(ErrorCode.STALE_BROKER_EPOCH);
        }
        Session session = sessions.get(broker.id());
        if (session == null || session.brokerEpoch != broker.epoch()) {
            session = fresh(broker, now);
            sessions.put(broker.id(), session);
        }
        session.deadline = now.plus(sessionMs);
        session.cutShort = false;
        timedOut.remove(broker.id());
        session.metadataIndex = Math.max(session.metadataIndex, beat.metadataIndex());
        boolean caughtUp = session.metadataIndex >= broker.epoch();
        QuorumCommand next = next(image, broker, beat, caughtUp);
        return new HeartbeatOutcome(
                ErrorCode.NONE,
                caughtUp,
                broker.fenced(),
                broker.fenced() && beat.wantShutDown(),
                next == null || alreadyUnderWay(next, now) ? null : next);
    }

    private QuorumCommand next(ClusterImage image, BrokerState broker, Heartbeat beat, boolean caughtUp) {
        BrokerRef ref = new BrokerRef(broker.id(), broker.epoch());
        if (broker.fenced()) {
            return !beat.wantShutDown() && !beat.wantFence() && caughtUp ? new UnfenceBroker(ref) : null;
        }
        if (broker.shuttingDown()) {
            if (PartitionMoves.leadsAny(image, broker.id())) {
                return new ShutDownBroker(ref);
            }
            return lowestIndexOfActive(image) >= broker.shutdownIndex()
                    ? new FenceBrokers(List.of(ref), FenceReasons.SHUTDOWN_COMPLETE)
                    : null;
        }
        if (beat.wantFence()) {
            return new FenceBrokers(List.of(ref), FenceReasons.ASKED_FOR);
        }
        if (beat.wantShutDown()) {
            return PartitionMoves.leadsAny(image, broker.id())
                    ? new ShutDownBroker(ref)
                    : new FenceBrokers(List.of(ref), FenceReasons.SHUTDOWN_OF_NO_LEADER);
        }
        return null;
    }

    /**
     * Returns the index that every active broker is known to have applied (R7.12); {@link Long#MAX_VALUE} if no broker
     * is active.
     */
    private long lowestIndexOfActive(ClusterImage image) {
        long lowest = Long.MAX_VALUE;
        for (BrokerState broker : image.brokers().values()) {
            if (broker.active()) {
                Session session = sessions.get(broker.id());
                boolean known = session != null && session.brokerEpoch == broker.epoch();
                lowest = Math.min(lowest, known ? session.metadataIndex : -1);
            }
        }
        return lowest;
    }

    /**
     * Returns all unfenced brokers whose sessions have expired, for one command (B4). If this call is late by more than
     * a quarter of a tick, the controller may have missed heartbeats, so all sessions are first prolonged by the
     * lateness (B5). Waiting heartbeats must be handled before this call.
     */
    public List<BrokerRef> expired(ClusterImage image, MonoTime now) {
        if (term == NOT_ACTIVE) {
            return List.of();
        }
        forgiveLateness(now);
        sessions.entrySet().removeIf(entry -> isOver(image.broker(entry.getKey()), entry.getValue(), now));
        List<BrokerRef> result = new ArrayList<>();
        for (BrokerState broker : image.brokers().values()) {
            if (broker.fenced()) {
                continue;
            }
            Session session = sessions.computeIfAbsent(broker.id(), id -> fresh(broker, now));
            BrokerRef ref = new BrokerRef(broker.id(), broker.epoch());
            if (now.compareTo(session.deadline) >= 0 && !alreadyUnderWay(new FenceBrokers(List.of(ref), ""), now)) {
                result.add(ref);
                if (!session.cutShort) {
                    timedOut.add(broker.id());
                }
            }
        }
        return result;
    }

    /** True if that broker's session has expired in this term, and it has been silent since. */
    public boolean timedOut(int brokerId) {
        return timedOut.contains(brokerId);
    }

    private void forgiveLateness(MonoTime now) {
        long lateness = now.since(lastTick) - tickMs;
        lastTick = now;
        // Small delays count, too: a busy machine is a little late again and again.
        if (lateness > tickMs / 4) {
            MonoTime latest = now.plus(sessionMs);
            for (Session session : sessions.values()) {
                MonoTime prolonged = session.deadline.plus(lateness);
                session.deadline = prolonged.compareTo(latest) < 0 ? prolonged : latest;
            }
        }
    }

    /**
     * True if the session is of no more use: it belongs to another incarnation, or has expired while the broker is
     * fenced.
     */
    private static boolean isOver(BrokerState broker, Session session, MonoTime now) {
        return broker == null
                || broker.epoch() != session.brokerEpoch
                || (broker.fenced() && now.compareTo(session.deadline) >= 0);
    }

    /** Ends the session of a broker whose process is known to be gone, and whose fence is under way (B5). */
    public void gone(BrokerRef broker, MonoTime now) {
        Session session = sessions.get(broker.brokerId());
        if (session != null && session.brokerEpoch == broker.brokerEpoch()) {
            session.deadline = now;
            session.cutShort = true;
            alreadyUnderWay(new FenceBrokers(List.of(broker), ""), now);
        }
    }

    /**
     * True if that incarnation has sent a heartbeat within the session timeout (R1.15), or still has time to do so in a
     * new term (R7.15).
     */
    public boolean sessionAlive(BrokerRef broker, MonoTime now) {
        Session session = sessions.get(broker.brokerId());
        return session != null && session.brokerEpoch == broker.brokerEpoch() && now.compareTo(session.deadline) < 0;
    }

    /** Returns when to call {@link #expired} next. Only between {@link #activate} and {@link #deactivate}. */
    public MonoTime nextDeadline() {
        MonoTime next = lastTick.plus(tickMs);
        for (Session session : sessions.values()) {
            if (session.deadline.compareTo(lastTick) > 0 && session.deadline.compareTo(next) < 0) {
                next = session.deadline;
            }
        }
        return next;
    }

    /** The command was answered, successfully or not: it may be submitted again. */
    public void finished(QuorumCommand command) {
        for (BrokerRef ref : subjects(command)) {
            Outstanding pending = outstanding.get(ref.brokerId());
            if (pending != null
                    && pending.kind() == command.getClass()
                    && pending.broker().equals(ref)) {
                outstanding.remove(ref.brokerId());
            }
        }
    }

    /**
     * Returns true if a command of that kind about that incarnation is outstanding. If not, it is outstanding from now
     * on.
     */
    private boolean alreadyUnderWay(QuorumCommand command, MonoTime now) {
        BrokerRef ref = subjects(command).get(0);
        Outstanding pending = outstanding.get(ref.brokerId());
        boolean same = pending != null
                && pending.kind() == command.getClass()
                && pending.broker().equals(ref)
                && now.since(pending.since()) < sessionMs;
        if (!same) {
            outstanding.put(ref.brokerId(), new Outstanding(command.getClass(), ref, now));
        }
        return same;
    }

    private static List<BrokerRef> subjects(QuorumCommand command) {
        if (command instanceof FenceBrokers fence) {
            return fence.brokers();
        } else if (command instanceof UnfenceBroker unfence) {
            return List.of(unfence.broker());
        } else if (command instanceof ShutDownBroker shutDown) {
            return List.of(shutDown.broker());
        }
        return List.of();
    }

    private Session fresh(BrokerState broker, MonoTime now) {
        return new Session(broker.epoch(), now.plus(sessionMs));
    }
}
