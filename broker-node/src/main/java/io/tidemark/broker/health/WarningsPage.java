package io.tidemark.broker.health;

import io.tidemark.broker.core.transaction.Answer;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** {@code /warnings}: conditions that may become a problem on this broker, one line each. Empty if there are none. */
public final class WarningsPage implements Page {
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
    private final Function<PartitionLoop, List<String>> transactions;

    /**
     * @param lagLimitMs {@code replica.lag.time.max.ms}
     * @param transactions see {@link CoordinatorWatch#warnings}
     */
    public WarningsPage(
            Partitions partitions,
            DiskPressure disk,
            long lagLimitMs,
            SessionWatch session,
            LagTrend trend,
            SlowMachine machine,
            Function<PartitionLoop, List<String>> transactions) {
        this.transactions = transactions;
        this.machine = machine;
        this.partitions = partitions;

        this.disk = disk;
        this.lagLimitMs = lagLimitMs;
        this.session = session;
        this.trend = trend;
    }

    @Override
    public Answer answer(Map<String, String> query) {
        List<String> lines = new ArrayList<>();
        lines.addAll(machine.warnings());
        ofPartitions(lines);
        lines.addAll(trend.warnings());
        session(lines);
        lines.addAll(disk.warnings());
        lines.addAll(OldCopies.warnings(partitions.directories()));
        return Answer.text(200, lines.isEmpty() ? "" : String.join("\n", lines) + "\n");
    }

    private void ofPartitions(List<String> lines) {
        PartitionWarnings all = new PartitionWarnings(lagLimitMs);
        try {
            OnLoops.ask(partitions.loops(), this::ofLoop, PATIENCE_MS).forEach(all::addAll);
        } catch (IllegalStateException e) {
            lines.add("cannot check the partitions of this broker: " + e.getMessage());
            return;
        }
        all.kinds().forEach(kind -> {
            lines.addAll(kind.subList(0, Math.min(MOST_OF_A_KIND, kind.size())));
            if (kind.size() > MOST_OF_A_KIND) {
                lines.add("... and " + (kind.size() - MOST_OF_A_KIND) + " more partitions with the same warning");
            }
        });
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
                        .ifPresent(warning -> found.removal(host.name() + ": " + warning));
            }
        }
        found.transactions(transactions.apply(loop));
        return found;
    }

    private void session(List<String> lines) {
        long now = MonoClock.SYSTEM.now().ms();
        long longest = session.longestGapMs(now);
        if (longest > session.sessionMs() / 2) {
            lines.add("the controllers answered no heartbeat for " + longest + " ms recently; the session of "
                    + session.sessionMs()
                    + (session.marginMs(now) > 0
                            ? " ms would have expired " + session.marginMs(now) + " ms later"
                            : " ms is shorter than that")
                    + ". They were late, or this broker stood still");
        }
    }
}
