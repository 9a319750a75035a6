package io.tidemark.broker.health;

import io.tidemark.broker.partition.LogScrub;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.compaction.Backlog;
import io.tidemark.broker.storage.compaction.CompactionStatus;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The metrics of compaction, under Kafka's names (G1.62), and of the scrubber. Not called on a partition loop. */
public final class CleanerMetrics implements MetricSource {
    /** With a blocked loop, all sources together must answer within the 10 s of a scrape. */
    private static final long PATIENCE_MS = 1_500;

    private final Partitions partitions;
    private final List<Path> directories;
    private final LongSupplier msSinceLook;
    private final LongSupplier scrubbedBytes;

    /** @param msSinceLook returns the time since the cleaner last searched for logs to compact */
    public CleanerMetrics(
            Partitions partitions, List<Path> directories, LongSupplier msSinceLook, LongSupplier scrubbedBytes) {
        this.scrubbedBytes = scrubbedBytes;
        this.partitions = partitions;
        this.directories = directories;
        this.msSinceLook = msSinceLook;
    }

    @Override
    public void collect(MetricSink sink) {
        List<Map.Entry<Path, CompactionStatus>> placed = fromLoops(sink, CleanerMetrics::statuses);
        List<CompactionStatus> logs = placed.stream().map(Map.Entry::getValue).toList();
        Optional<CompactionStatus.Done> last = logs.stream()
                .map(CompactionStatus::last)
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(CompactionStatus.Done::atMs));
        sink.gauge(
                cleaner("max-clean-time-secs"),
                last.map(round -> round.tookMs() / 1000.0).orElse(0.0));
        sink.gauge(
                cleaner("max-buffer-utilization-percent"),
                last.map(round -> 100 * round.tableUse()).orElse(0.0));
        sink.gauge(
                cleaner("cleaner-recopy-percent"),
                last.map(round -> 100.0 * round.bytesAfter() / round.bytesBefore())
                        .orElse(0.0));
        sink.gauge(
                cleaner("max-compaction-delay-secs"),
                backlogs(logs).mapToLong(Backlog::overdueMs).max().orElse(0) / 1000);
        sink.gauge(
                manager("max-dirty-percent"),
                100 * backlogs(logs).mapToDouble(Backlog::ratio).max().orElse(0));
        sink.gauge(manager("time-since-last-run-ms"), msSinceLook.getAsLong());
        for (Path directory : directories) {
            List<CompactionStatus> failed = placed.stream()
                    .filter(log -> log.getKey().equals(directory))
                    .map(Map.Entry::getValue)
                    .filter(log -> log.failure() != null)
                    .toList();
            sink.gauge(manager("uncleanable-partitions-count").with("logDirectory", directory), failed.size());
            sink.gauge(
                    manager("uncleanable-bytes").with("logDirectory", directory),
                    backlogs(failed).mapToLong(Backlog::dirtyBytes).sum());
        }
        scrub(sink);
    }

    private void scrub(MetricSink sink) {
        List<LogScrub.Status> logs = fromLoops(
                sink,
                loop -> loop.hosts().stream().map(host -> host.scrub().status()).toList());
        sink.gauge(scrubber("ReadBytes"), scrubbedBytes.getAsLong());
        sink.gauge(
                scrubber("RepairedSegments"),
                logs.stream().mapToInt(LogScrub.Status::repairs).sum());
        sink.gauge(
                scrubber("DamagedPartitions"),
                logs.stream().filter(log -> !log.gaps().isEmpty()).count());
    }

    private <T> List<T> fromLoops(MetricSink sink, Function<PartitionLoop, List<T>> question) {
        return sink.wantsGaugeValues()
                ? OnLoops.ask(partitions.loops(), question, PATIENCE_MS).stream()
                        .flatMap(List::stream)
                        .toList()
                : List.of();
    }

    private static MetricName scrubber(String name) {
        return MetricName.of("tidemark.log", "Scrubber", name);
    }

    private static List<Map.Entry<Path, CompactionStatus>> statuses(PartitionLoop loop) {
        return loop.hosts().stream()
                .filter(host -> host.compaction().wanted())
                .map(host ->
                        Map.entry(host.directory().path(), host.compaction().status()))
                .toList();
    }

    private static Stream<Backlog> backlogs(List<CompactionStatus> logs) {
        return logs.stream().map(CompactionStatus::backlog).filter(Objects::nonNull);
    }

    private static MetricName cleaner(String name) {
        return MetricName.of("kafka.log", "LogCleaner", name);
    }

    private static MetricName manager(String name) {
        return MetricName.of("kafka.log", "LogCleanerManager", name);
    }
}
