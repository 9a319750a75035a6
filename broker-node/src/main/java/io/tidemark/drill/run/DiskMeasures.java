package io.tidemark.drill.run;

import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.plan.Measure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Computes a drill's results for brokers with several disks: the largest gap in usage between a broker's disks, the
 * longest pause of a log that moved, and the longest failover after a disk fault. A time is missing if no such event
 * occurred.
 */
final class DiskMeasures {
    private static final Pattern PAUSE = Pattern.compile("; it paused for (\\d+) ms");

    private DiskMeasures() {}

    /** @param changes those of each partition, in order */
    static Map<Measure, Long> of(DrillCluster cluster, List<Fault> faults, List<List<Change>> changes) {
        Map<Measure, Long> found = new EnumMap<>(Measure.class);
        found.put(Measure.DISK_GAP, gap(cluster));
        cluster.brokers().stream()
                .flatMap(broker -> pauses(cluster.log(broker)))
                .forEach(ms -> found.merge(Measure.MOVE_PAUSE_MS, ms, Math::max));
        faults.stream()
                .filter(fault -> fault.action().breaksDisk())
                .flatMap(fault -> changes.stream().flatMap(ofOne -> leaderMoveMs(fault, ofOne).stream()))
                .forEach(ms -> found.merge(Measure.LEADER_MOVE_MS, ms, Math::max));
        return found;
    }

    /** Returns the largest gap between two disks of a broker in percentage points, as the file systems report it. */
    static long gap(DrillCluster cluster) {
        return cluster.brokers().stream()
                .map(broker -> cluster.directories(broker).stream()
                        .mapToDouble(Disks::percentUsed)
                        .summaryStatistics())
                .mapToLong(used -> (long) Math.ceil(used.getMax() - used.getMin()))
                .max()
                .orElseThrow();
    }

    /** A time without any leader counts too. */
    static Optional<Long> leaderMoveMs(Fault fault, List<Change> changes) {
        return changes.stream()
                .filter(change -> change.before() != null && change.timeMs() >= fault.startMs())
                .filter(change -> change.before().leader() != change.after().leader())
                .dropWhile(change -> change.timeMs() > fault.endMs()
                        || !fault.nodes().contains(change.before().leader()))
                .filter(change -> change.after().leader() >= 0)
                .findFirst()
                .map(change -> change.timeMs() - fault.startMs());
    }

    private static Stream<Long> pauses(Path log) {
        try {
            return PAUSE.matcher(Files.readString(log)).results().map(pause -> Long.valueOf(pause.group(1)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
