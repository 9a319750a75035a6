package io.tidemark.quorum.ratis;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.node.Threads;
import io.tidemark.quorum.core.BalanceSchedule;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic tasks of the active controller: writes the first entry of a new cluster, fences brokers whose
 * session expired, and writes an empty entry when it takes over and when the log is idle. On every controller it also
 * checks that the Ratis division is still alive, and looks after its rack. It checks the leadership in every tick,
 * because Ratis does not always report that it ended.
 */
final class LeaderDuties implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderDuties.class);

    /** Interval between two ticks, milliseconds. */
    static final long TICK_MS = 100;

    /** The interval on a controller that does not lead. {@link #wake} ends it early. */
    static final long FOLLOWER_TICK_MS = 500;

    /** One in so many ticks notes the progress of the other controllers. A query for it also does. */
    private static final int MEMBERS_EVERY = 5;

    /** How often a controller that seems to be no member asks the others whether that is so, milliseconds. */
    private static final long LEFT_OUT_QUESTION_MS = 2_000;

    private final MetadataStateMachine machine;
    private final DivisionInfo info;
    private final DecisionMaker decisions;
    private final InternalCommands commands;
    private final NodeClock clock;
    private final long noOpIntervalMs;
    private final FirstEntry first;
    private final ControllerPlace place;
    private final OwnReports reports;
    private final ScheduledThreadPoolExecutor thread;
    private long lastQuestionMs;
    private long ticks;

    /** The next regular tick; null before the first {@link #wake}. Used on the duties thread only. */
    private Future<?> next;

    /** The last term in which this controller has put an entry of its own into the log. Used on the duties thread. */
    private long announcedTerm = -1;
    /** True while an extra tick is scheduled, so that there is at most one. Used on the duties thread only. */
    private boolean againScheduled;

    LeaderDuties(
            MetadataStateMachine machine,
            DivisionInfo info,
            DecisionMaker decisions,
            InternalCommands commands,
            NodeClock clock,
            QuorumSettings settings,
            FirstEntry first,
            ControllerPlace place) {
        this.machine = machine;
        this.info = info;
        this.decisions = decisions;
        this.commands = commands;
        this.clock = clock;
        this.noOpIntervalMs = settings.noOpIntervalMs();
        this.lastQuestionMs = clock.mono().ms() - LEFT_OUT_QUESTION_MS;
        this.first = first;
        this.place = place;
        this.reports = new OwnReports(settings, machine, decisions, clock);
        this.thread = new ScheduledThreadPoolExecutor(
                1,
                Threads.daemon("controller-" + settings.nodeId() + "-duties"),
                new ThreadPoolExecutor.DiscardPolicy());
        machine.answers().submitTo(this::submit);
    }

    /** Starts the regular ticks from now. May be called on any thread. */
    void wake() {
        thread.execute(() -> {
            if (next != null) {
                next.cancel(false);
            }
            regularTick();
        });
    }

    private void regularTick() {
        tick();
        next = thread.schedule(this::regularTick, info.isLeader() ? TICK_MS : FOLLOWER_TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            first.applied(machine.applied().image());
            if (!info.isAlive()) {
                // Ratis does not always report a division that closes by itself; the process would live on and refuse
                // everything.
                machine.membership().divisionClosed();
            } else if (info.isLeader() && info.isLeaderReady()) {
                machine.forgetFailedTransfer();
                if (ticks++ % MEMBERS_EVERY == 0 || info.getCurrentTerm() != announcedTerm) {
                    machine.members().look();
                }
                duties(info.getCurrentTerm(), machine.applied().image());
            } else if (machine.membership().leftOut() && clock.mono().ms() - lastQuestionMs >= LEFT_OUT_QUESTION_MS) {
                lastQuestionMs = clock.mono().ms();
                machine.membership().endIfRemoved();
            }
            if (info.isAlive() && info.getLeaderId() != null) {
                boolean active = info.isLeader() && info.isLeaderReady();
                reports.tick(active);
                place.tick(active);
            }
        } catch (RuntimeException e) {
            LOG.error("a task of the active controller failed, retrying", e);
        }
    }

    private void again() {
        againScheduled = false;
        tick();
    }

    private void duties(long term, ClusterImage image) {
        if (image.level() == 0) {
            commands.submit(first.command());
            announcedTerm = term;
            return;
        }
        if (MetadataLevel.needsMigration(image.level())) {
            if (term != announcedTerm) {
                LOG.warn(MetadataLevel.migrationAdvice(image.level()));
            }
            announcedTerm = term;
            return;
        }
        if (term != announcedTerm) {
            // The metadata log has no other record of the time at which a controller took over.
            announcedTerm = term;
            commands.submit(new QuorumCommand.NoOp());
        }
        if (machine.stamps().difference().isEmpty()) {
            submitDue(term, image);
        }
        if (clock.mono().ms() - machine.lastEntryMs() >= noOpIntervalMs) {
            commands.submit(new QuorumCommand.NoOp());
        }
    }

    private void submitDue(long term, ClusterImage image) {
        List<BrokerRef> expired = decisions.expired(term, image, clock.mono());
        if (!expired.isEmpty()) {
            commands.submit(new QuorumCommand.FenceBrokers(expired, FenceReasons.SESSION_RAN_OUT));
        }
        List<QuorumCommand> due = decisions.duties(term, image, clock.mono());
        due.forEach(commands::submit);
        if (!due.isEmpty() && !againScheduled) {
            // More commands may be due once these are done.
            againScheduled = true;
            thread.schedule(this::again, BalanceSchedule.AGAIN_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** May be called on any thread. */
    void submit(QuorumCommand command) {
        thread.execute(() -> commands.submit(command));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
