package io.tidemark.quorum.ratis;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.quorum.core.BalanceSchedule;
import io.tidemark.quorum.core.BrokerLiveness;
import io.tidemark.quorum.core.Controller;
import io.tidemark.quorum.core.ControllerSettings;
import io.tidemark.quorum.core.DecideContext;
import io.tidemark.quorum.core.Decision;
import io.tidemark.quorum.core.ElectionRemainder;
import io.tidemark.quorum.core.FenceRemainder;
import io.tidemark.quorum.core.FileSettings;
import io.tidemark.quorum.core.HeartbeatOutcome;
import io.tidemark.quorum.core.LeadersMoved;
import io.tidemark.quorum.core.OutOfService;
import io.tidemark.quorum.core.ProcessWatch;
import io.tidemark.quorum.core.RackWaivers;
import io.tidemark.quorum.core.ReplicaGrowth;
import io.tidemark.quorum.core.ReportWaits;
import io.tidemark.quorum.core.RivalProcesses;
import io.tidemark.quorum.core.StatelessChecks;
import io.tidemark.quorum.core.balance.FullDisks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Connects the rules of {@code quorum.core} with the broker sessions and the other soft state of the active controller.
 * That state starts empty at its first use in a term. By then this controller is ready in the term: it has applied
 * everything from before (R7.97).
 */
public final class CoreDecisions implements DecisionMaker {
    private final ControllerSettings settings;
    /** Guards all mutable state of this class, too. */
    private final BrokerLiveness liveness;

    private final ProcessWatch processes;
    private final BalanceSchedule balance;
    private final FenceRemainder fences = new FenceRemainder();
    private final ElectionRemainder elections = new ElectionRemainder();
    private final ReportWaits reports = new ReportWaits();
    private final RackWaivers waivers;
    private final ReplicaGrowth growth = new ReplicaGrowth();
    private final LeadersMoved moved = new LeadersMoved();
    private final RivalProcesses rivals = new RivalProcesses();
    private OutOfService outOfService = OutOfService.NONE;
    private volatile FullDisks full = FullDisks.NONE;

    /** Without periodic leader elections. */
    public CoreDecisions(ControllerSettings settings, long sessionMs, long heartbeatIntervalMs) {
        this(settings, sessionMs, heartbeatIntervalMs, new BalanceSchedule(0, 0));
    }

    /**
     * @param sessionMs how long a broker may be silent, milliseconds, at least 4 ticks of {@link LeaderDuties}
     * @param heartbeatIntervalMs time between a broker's heartbeats, milliseconds, at most a quarter of a session
     */
    public CoreDecisions(
            ControllerSettings settings, long sessionMs, long heartbeatIntervalMs, BalanceSchedule balance) {
        this.settings = settings;
        this.balance = balance;
        this.liveness = new BrokerLiveness(sessionMs, LeaderDuties.TICK_MS);
        this.processes = new ProcessWatch(sessionMs, heartbeatIntervalMs, LeaderDuties.TICK_MS);
        // A broker may have lived until its next heartbeat was due, and that one may have been late.
        long silentMs = sessionMs - 2 * heartbeatIntervalMs;
        this.waivers = new RackWaivers(broker -> liveness.timedOut(broker) ? silentMs : 0);
    }

    @Override
    public QuorumReply refuse(QuorumCommand command) {
        return StatelessChecks.refuse(command, settings);
    }

    @Override
    public QuorumReply refuseAgain(QuorumCommand command, MonoTime now) {
        if (!(command instanceof QuorumCommand.RegisterBroker register)) {
            return null;
        }
        synchronized (liveness) {
            return rivals.refuseAgain(register, broker -> sessionAlive(broker, now), id -> stillAnswers(id, now), now);
        }
    }

    @Override
    public List<String> problems(MonoTime now) {
        synchronized (liveness) {
            return rivals.problems(now);
        }
    }

    @Override
    public Decision decide(
            long term,
            ClusterImage pending,
            ClusterImage applied,
            QuorumCommand command,
            WallTime now,
            MonoTime monoNow,
            long random) {
        OutOfService replicas;
        boolean delayed;
        synchronized (liveness) {
            activate(term, applied, monoNow);
            replicas = outOfService;
            delayed =
                    command instanceof QuorumCommand.RegisterBroker register && rivals.mayBeDelayed(pending, register);
        }
        DecideContext context = new DecideContext(
                now,
                monoNow,
                random,
                id -> sessionAlive(pending.broker(id), monoNow) || delayed,
                id -> stillAnswers(id, monoNow) || delayed,
                id -> movedLately(id, monoNow),
                replicas,
                full,
                settings);
        Decision decision = Controller.decide(pending, command, context);
        synchronized (liveness) {
            elections.decided(command, decision, pending);
            reports.decided(command, monoNow);
            waivers.decided(decision, pending);
            if (command instanceof QuorumCommand.RegisterBroker register) {
                rivals.decided(register, decision, pending.broker(register.brokerId()), monoNow);
            }
            if (command instanceof QuorumCommand.ReportOutOfService report) {
                outOfService = replicas.reported(pending, report, monoNow);
            }
            if (settings.leaderIsolationFailover()) {
                moved.decided(decision, monoNow);
            }
        }
        return decision;
    }

    private boolean sessionAlive(BrokerState broker, MonoTime now) {
        synchronized (liveness) {
            return broker != null && liveness.sessionAlive(new BrokerRef(broker.id(), broker.epoch()), now);
        }
    }

    private boolean movedLately(PartitionId id, MonoTime now) {
        synchronized (liveness) {
            return moved.lately(id, now);
        }
    }

    private boolean stillAnswers(int brokerId, MonoTime now) {
        synchronized (liveness) {
            return processes.stillAnswers(brokerId, now);
        }
    }

    @Override
    public HeartbeatOutcome heartbeat(long term, ClusterImage applied, QuorumQuery.Heartbeat heartbeat, MonoTime now) {
        synchronized (liveness) {
            activate(term, applied, now);
            HeartbeatOutcome outcome = liveness.heartbeat(applied, heartbeat, now);
            if (outcome.error() == ErrorCode.NONE) {
                BrokerRef broker = new BrokerRef(heartbeat.brokerId(), heartbeat.brokerEpoch());
                processes.heartbeat(broker, now);
                rivals.heartbeat(broker, now);
            }
            return outcome;
        }
    }

    @Override
    public List<BrokerRef> expired(long term, ClusterImage applied, MonoTime now) {
        synchronized (liveness) {
            activate(term, applied, now);
            return liveness.expired(applied, now);
        }
    }

    @Override
    public List<QuorumCommand> duties(long term, ClusterImage applied, MonoTime now) {
        synchronized (liveness) {
            activate(term, applied, now);
            List<QuorumCommand> due = new ArrayList<>(balance.due(applied, outOfService, now));
            fences.due(applied).ifPresent(due::add);
            elections.due(applied, outOfService).ifPresent(due::add);
            reports.due(applied, outOfService, broker -> sessionAlive(broker, now), now)
                    .ifPresent(due::add);
            waivers.due(applied, outOfService, now).ifPresent(due::add);
            growth.due(applied, settings, full, now).ifPresent(due::add);
            return due;
        }
    }

    @Override
    public Optional<QuorumCommand> fileReport(ClusterImage applied, List<Integer> members) {
        return FileSettings.due(applied, settings.file(), members);
    }

    @Override
    public Watching watch(long term, ClusterImage applied, MonoTime now) {
        synchronized (liveness) {
            activate(term, applied, now);
            List<ProcessWatch.Order> orders = processes.step(applied, now);
            for (ProcessWatch.Order order : orders) {
                if (order instanceof ProcessWatch.Order.Fence fence) {
                    fence.brokers().forEach(broker -> liveness.gone(broker, now));
                }
            }
            return new Watching(orders, processes.nextStep());
        }
    }

    @Override
    public void connection(long term, BrokerRef broker, ProcessWatch.Event event, MonoTime now) {
        synchronized (liveness) {
            if (term == liveness.term()) {
                processes.happened(broker, event, now);
            }
        }
    }

    @Override
    public void fullDisks(FullDisks newest) {
        full = newest;
    }

    @Override
    public void line(int brokerId, ProcessWatch.Line line) {
        synchronized (liveness) {
            processes.line(brokerId, line);
        }
    }

    @Override
    public Map<Integer, String> fastPathOff(ClusterImage applied) {
        synchronized (liveness) {
            return processes.fastPathOff(applied);
        }
    }

    @Override
    public void finished(QuorumCommand command) {
        synchronized (liveness) {
            liveness.finished(command);
            if (command instanceof QuorumCommand.FenceBrokers fence) {
                fences.finished(fence);
            }
        }
    }

    /** Ignores a late caller from an earlier term, which must not restore the sessions of that term. */
    private void activate(long term, ClusterImage applied, MonoTime now) {
        if (term > liveness.term()) {
            liveness.activate(term, applied, now);
            processes.activate(now);
            balance.activate(now);
            fences.activate(applied);
            elections.activate();
            reports.activate();
            waivers.activate();
            rivals.activate();
            outOfService = OutOfService.NONE;
        }
    }
}
