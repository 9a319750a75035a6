package io.tidemark.broker.health;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import io.tidemark.node.MonoClock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** {@code /warnings}: conditions that may become a problem on this broker, one line each. Empty if there are none. */
public final class WarningsPage implements Supplier<List<HealthFinding>> {
    /**
     * How long a loop may take to answer, ms. Less than the timeout of the callers that check the health of a cluster.
     */
    static final long PATIENCE_MS = 2_000;
    /** Further warnings of the same kind are only counted. */
    private static final int MOST_OF_A_KIND = 5;

    private final Partitions partitions;

    private final DiskPressure disk;
    private final long lagLimitMs;
    private final SessionWatch session;
    private final LagTrend trend;
    private final SlowMachine machine;
    private final Function<PartitionLoop, List<HealthFinding>> ofCoordinators;

    /**
     * @param lagLimitMs {@code replica.lag.time.max.ms}
     * @param ofCoordinators returns the warnings about the transactions and queues of a loop, on that loop
     */
    public WarningsPage(
            Partitions partitions,
            DiskPressure disk,
            long lagLimitMs,
            SessionWatch session,
            LagTrend trend,
            SlowMachine machine,
            Function<PartitionLoop, List<HealthFinding>> ofCoordinators) {
        this.ofCoordinators = ofCoordinators;
        this.machine = machine;
        this.partitions = partitions;

        this.disk = disk;
        this.lagLimitMs = lagLimitMs;
        this.session = session;
        this.trend = trend;
    }

    @Override
    public List<HealthFinding> get() {
        List<HealthFinding> lines = new ArrayList<>(machine.findings());
        ofPartitions(lines);
        lines.addAll(FindingKind.FOLLOWER_BEHIND.ofEach(trend.warnings()));
        session(lines);
        lines.addAll(disk.warnings());
        lines.addAll(FindingKind.OLD_COPY.ofEach(OldCopies.warnings(partitions.directories())));
        return lines;
    }

    private void ofPartitions(List<HealthFinding> lines) {
        PartitionWarnings all = new PartitionWarnings(lagLimitMs);
        try {
            OnLoops.ask(partitions.loops(), this::ofLoop, PATIENCE_MS).forEach(all::addAll);
        } catch (IllegalStateException e) {
            lines.add(FindingKind.NODE_STUCK.of("cannot check the partitions of this broker: " + e.getMessage()));
            return;
        }
        all.kinds().forEach((kind, some) -> lines.addAll(kind.ofEach(shortened(some))));
    }

    /** Keeps the first warnings of one kind, and counts the others. */
    static List<String> shortened(List<String> warnings) {
        int more = warnings.size() - MOST_OF_A_KIND;
        return more <= 0
                ? warnings
                : Stream.concat(
                                warnings.stream().limit(MOST_OF_A_KIND),
                                Stream.of("... and " + more + " more partitions with the same warning"))
                        .toList();
    }

    private PartitionWarnings ofLoop(PartitionLoop loop) {
        PartitionWarnings found = new PartitionWarnings(lagLimitMs);
        for (PartitionHost host : loop.hosts()) {
            if (host.hidden()) {
                continue;
            }
            if (host.replica() != null && host.replica().leads()) {
                found.leader(host.name().toString(), host.replica().explain(loop.now()));
            }
            if (host.compaction().wanted()) {
                RemovalText.warning(
                                host.compaction().status(),
                                host.compaction().bound(),
                                host.replica().state())
                        .ifPresent(warning -> found.add(FindingKind.TOMBSTONES_OVERDUE, host.name() + ": " + warning));
                CompactionText.warning(host.compaction().status())
                        .ifPresent(warning -> found.add(FindingKind.COMPACTION_FAILS, host.name() + ": " + warning));
            }
        }
        ofCoordinators.apply(loop).forEach(one -> found.add(one.kind(), one.text()));
        return found;
    }

    private void session(List<HealthFinding> lines) {
        long now = MonoClock.SYSTEM.now().ms();
        long longest = session.longestGapMs(now);
        if (longest > session.sessionMs() / 2) {
            lines.add(FindingKind.HEARTBEATS_LATE.of(
                    "the controllers answered no heartbeat for " + longest + " ms recently; the session of "
                            + session.sessionMs()
                            + (session.marginMs(now) > 0
                                    ? " ms would have expired " + session.marginMs(now) + " ms later"
                                    : " ms is shorter than that")
                            + ". They were late, or this broker stood still"));
        }
    }
}
