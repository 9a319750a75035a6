package io.tidemark.quorum.ratis;

import io.tidemark.node.Threads;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes snapshots by size and by time, independently on every replica and not on the applying thread. Then asks Ratis
 * to adopt the snapshot and to purge its log. If a snapshot cannot be written, the log grows and this class retries.
 * It also verifies the adopted snapshot, and replaces a damaged one while the state is still in memory.
 */
final class Snapshotter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshotter.class);
    private static final long CHECK_MS = 1_000;
    private static final long VERIFY_MS = 60_000;
    private static final long ADOPT_TIMEOUT_MS = 10_000;

    private final MetadataStateMachine machine;
    private final RaftServer server;
    private final RaftGroupId groupId;
    private final NodeClock clock;
    private final HistoryKeeper history;
    private final long historyMs;
    private final long intervalMs;
    private final long maxBytes;
    private final ClientId clientId = ClientId.randomId();
    private final ScheduledThreadPoolExecutor thread;

    private long lastMs;
    private long lastBytes;
    private long lastTip;
    private long verifiedMs;
    private boolean damaged;

    Snapshotter(
            MetadataStateMachine machine,
            RaftServer server,
            RaftGroupId groupId,
            NodeClock clock,
            HistoryKeeper history,
            QuorumSettings settings) {
        this.machine = machine;
        this.server = server;
        this.groupId = groupId;
        this.clock = clock;
        this.history = history;
        this.historyMs = settings.history().maxAgeMs();
        this.intervalMs = settings.snapshotIntervalMs();
        this.maxBytes = settings.snapshotBytes();
        this.lastMs = clock.mono().ms();
        this.verifiedMs = lastMs;
        this.lastTip = machine.applied().image().index();
        this.thread =
                new ScheduledThreadPoolExecutor(1, Threads.daemon("controller-" + settings.nodeId() + "-snapshots"));
        thread.scheduleWithFixedDelay(machine.time()::tick, 0, CHECK_MS, TimeUnit.MILLISECONDS);
        thread.scheduleWithFixedDelay(this::check, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        boolean bySize = machine.appliedBytes() - lastBytes >= maxBytes;
        boolean byTime = intervalMs > 0
                && clock.mono().ms() - lastMs >= intervalMs
                && machine.applied().image().index() > lastTip;
        if ((bySize || byTime) && !machine.stamps().inDoubt() || isDamaged()) {
            takeNow();
        }
    }

    /** A follower refuses a damaged snapshot and receives it again and again, so one that is needed is verified often. */
    private boolean isDamaged() {
        long now = clock.mono().ms();
        if (!damaged && now - verifiedMs >= (isNeededByAFollower() ? CHECK_MS : VERIFY_MS)) {
            verifiedMs = now;
            SnapshotInfo adopted = machine.getLatestSnapshot();
            String damage = machine.snapshots().damage();
            // A snapshot of the active controller may have replaced the file meanwhile.
            damaged = damage != null
                    && machine.getLifeCycleState() == LifeCycle.State.RUNNING
                    && adopted == machine.getLatestSnapshot();
            if (damaged) {
                LOG.warn("{}. This controller writes a new snapshot; check its disk", damage);
            }
        }
        return damaged;
    }

    private boolean isNeededByAFollower() {
        try {
            RaftServer.Division division = server.getDivision(groupId);
            long[] next = division.getInfo().getFollowerNextIndices();
            long start = division.getRaftLog().getStartIndex();
            return next != null && Arrays.stream(next).anyMatch(index -> index <= start);
        } catch (IOException | RuntimeException e) {
            LOG.debug("the division is closed", e);
            return false;
        }
    }

    /** Writes a snapshot and has it adopted; returns false, and logs the reason, if that failed. */
    private boolean takeNow() {
        try {
            long bytes = machine.appliedBytes();
            AppliedState state = machine.applied();
            machine.membersFile().beforeSnapshot(state.index());
            machine.snapshots().write(state);
            keepHistory(state.index());
            RaftClientReply reply = server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                            clientId, server.getId(), groupId, CallId.getAndIncrement(), ADOPT_TIMEOUT_MS, 1))
                    .get(ADOPT_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            if (!reply.isSuccess()) {
                throw new IOException("Ratis did not accept the snapshot: " + reply.getException());
            }
            machine.membersFile().dropBefore(state.index());
            lastMs = clock.mono().ms();
            lastBytes = bytes;
            damaged = false;
            lastTip = state.image().index();
            LOG.info("wrote a snapshot of the metadata at index {}", state.index());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | ExecutionException | TimeoutException | RuntimeException e) {
            LOG.warn("cannot write a snapshot of the metadata, retrying", e);
        }
        return false;
    }

    /**
     * Keeps the history before the log is purged. A failure only affects the metadata log tool; it must not keep the
     * log from shrinking.
     */
    private void keepHistory(long applied) {
        try {
            history.keep(applied);
            // The files are dated by this machine's clock, which may be behind.
            history.trim(Math.min(
                    clock.wall().ms(), machine.time().cluster().trusted().judging(historyMs)));
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot keep the history of the metadata up to index {}", applied, e);
        }
    }

    /** Takes a snapshot at once, on the thread of this class; returns false if it failed. */
    boolean take() throws InterruptedException, ExecutionException {
        return thread.submit(this::takeNow).get();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
