package io.tidemark.quorum.ratis;

import io.tidemark.model.WallTime;
import io.tidemark.model.codec.BalanceCodec;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.Threads;
import io.tidemark.quorum.core.balance.Balancer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.DivisionInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Balancer} of the active controller. A pass can take seconds, so it holds no lock and shares no
 * thread.
 */
final class BalancerThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BalancerThread.class);
    private static final long TICK_MS = 500;
    private static final int MOST_WAITING = 1_000;

    private final MetadataStateMachine machine;
    private final DivisionInfo info;
    private final DecisionMaker decisions;
    private final InternalCommands commands;
    private final NodeClock clock;
    private final ScheduledThreadPoolExecutor thread;

    private Balancer balancer;
    private long term = -1;
    /** Completes when the commands of the last pass are answered. An earlier pass would plan the same moves again. */
    private CompletableFuture<?> submitted = CompletableFuture.completedFuture(null);
    /** The next report, which all who ask until then share. */
    private CompletableFuture<byte[]> report;

    private volatile Optional<String> warning = Optional.empty();

    BalancerThread(
            MetadataStateMachine machine,
            DivisionInfo info,
            DecisionMaker decisions,
            InternalCommands commands,
            NodeClock clock,
            int nodeId) {
        this.machine = machine;
        this.info = info;
        this.decisions = decisions;
        this.commands = commands;
        this.clock = clock;
        this.thread = new ScheduledThreadPoolExecutor(1, Threads.daemon("controller-" + nodeId + "-balancer"));
        thread.scheduleWithFixedDelay(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private Balancer balancer() {
        if (balancer == null || term != info.getCurrentTerm()) {
            term = info.getCurrentTerm();
            balancer = new Balancer(clock.mono());
        }
        return balancer;
    }

    private void tick() {
        try {
            if (!info.isLeader() || !info.isLeaderReady()) {
                balancer = null;
                warning = Optional.empty();
                submitted.cancel(false);
            } else if (submitted.isDone()) {
                pass(machine.applied().image());
            }
        } catch (RuntimeException e) {
            LOG.error("a pass of the balancer failed, retrying", e);
        }
    }

    private void pass(ClusterImage image) {
        submitted = CompletableFuture.allOf(
                balancer()
                        .due(
                                image,
                                clock.mono(),
                                wall(),
                                machine.time().cluster().trusted())
                        .stream()
                        .map(commands::send)
                        .toArray(CompletableFuture[]::new));
        decisions.fullDisks(balancer.fullDisks(image, clock.mono()));
        Optional<String> newest = balancer.warning(wall());
        if (!newest.equals(warning)) {
            newest.ifPresent(LOG::warn);
            warning = newest;
        }
    }

    private WallTime wall() {
        return new WallTime(machine.time().cluster().wallMs());
    }

    /** Answers a {@link QuorumQuery.Load} or a {@link QuorumQuery.Balance}. May be called on any thread. */
    synchronized CompletableFuture<byte[]> answer(QuorumQuery query) {
        if (query instanceof QuorumQuery.Load load) {
            return onThread(() -> BalanceCodec.encodeWriteRate(
                    balancer().reported(machine.applied().image(), load, clock.mono())));
        } else if (report == null || report.isDone()) {
            report = onThread(() ->
                    BalanceCodec.encode(balancer().report(machine.applied().image(), clock.mono(), wall())));
        }
        return report;
    }

    private CompletableFuture<byte[]> onThread(Supplier<byte[]> work) {
        return thread.isShutdown() || thread.getQueue().size() > MOST_WAITING
                ? CompletableFuture.completedFuture(QueryCodec.encodeFailure("the balancer is busy"))
                : CompletableFuture.supplyAsync(work, thread)
                        .exceptionally(failure -> QueryCodec.encodeFailure(failure.toString()));
    }

    Optional<String> warning() {
        return warning;
    }

    @Override
    public synchronized void close() {
        thread.shutdownNow();
    }
}
