package io.tidemark.broker.health.tier;

import com.google.common.base.CharMatcher;
import io.tidemark.broker.core.tier.TierFigures;
import io.tidemark.broker.core.tier.TierStatus;
import io.tidemark.broker.health.tier.StoreProbe.Failure;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.remote.RemoteCache;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Turns the cold tier of a broker that has a store into metrics, warnings and problems. Its calls wait for the loops. */
public record TierWatch(
        Partitions partitions, Supplier<TierFigures> uploads, Supplier<RemoteCache.Figures> reads, StoreProbe probe)
        implements MetricSource {
    private static final long PATIENCE_MS = 500;
    private static final int MOST_WARNINGS = 5;

    /** Leaves out the replicas of a blocked loop, which other checks report. */
    private List<TieredReplica> replicas() {
        return OnLoops.askThoseThatTurn(
                        partitions.loops(),
                        loop -> loop.hosts().stream()
                                .map(TieredReplica::of)
                                .filter(Objects::nonNull)
                                .toList(),
                        PATIENCE_MS)
                .stream()
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .toList();
    }

    public TierSurvey.Answer answer() {
        return new TierSurvey.Answer(
                replicas().stream()
                        .filter(replica -> replica.leads() || replica.reads() != null)
                        .map(replica -> new TierSurvey.Row(replica.id(), replica.local()))
                        .toList(),
                storeFailure().stream().toList());
    }

    public List<String> problems() {
        return lines(TieredReplica::faults);
    }

    public List<String> warnings() {
        List<String> lines = new ArrayList<>(storeFailure().stream().toList());
        List<String> delays = lines(TieredReplica::delays);
        delays.stream().limit(MOST_WARNINGS).forEach(lines::add);
        if (delays.size() > MOST_WARNINGS) {
            lines.add("... and " + (delays.size() - MOST_WARNINGS) + " more delays; see 'tidemark tier status'");
        }
        return lines;
    }

    /** The partition that has waited longest comes first. */
    private List<String> lines(Function<TieredReplica, List<String>> kind) {
        return replicas().stream()
                .sorted(Comparator.comparingLong(replica -> replica.uploads().problem() == null
                        ? Long.MAX_VALUE
                        : replica.uploads().problem().sinceMs()))
                .flatMap(replica -> kind.apply(replica).stream().map(line -> oneLine(replica.name() + ": " + line)))
                .toList();
    }

    private Optional<String> storeFailure() {
        List<Failure> failures = failures(uploads.get().storeProblem(), reads.get());
        long ms = longestMs(failures);
        return ms < TieredReplica.LASTING_MS
                ? Optional.empty()
                : Optional.of(oneLine("the store of the cold tier has failed for " + Quantities.time(ms) + ": "
                        + failures.get(0).reason()));
    }

    /** The failure that explains most comes first. */
    private List<Failure> failures(TierStatus.Problem upload, RemoteCache.Figures read) {
        List<Failure> failures = new ArrayList<>();
        if (upload != null) {
            failures.add(new Failure(System.currentTimeMillis() - upload.sinceMs(), upload.text()));
        }
        if (read.failure() != null) {
            failures.add(new Failure(read.failingMs(), read.failure()));
        }
        probe.failure().ifPresent(failures::add);
        return failures;
    }

    private static long longestMs(List<Failure> failures) {
        return failures.stream().mapToLong(Failure::ms).reduce(0, Math::max);
    }

    /** The message of a server may have line breaks. */
    private static String oneLine(String text) {
        return CharMatcher.javaIsoControl().replaceFrom(text, ' ');
    }

    @Override
    public void collect(MetricSink sink) {
        TierFigures written = uploads.get();
        RemoteCache.Figures read = reads.get();
        sink.count(ofKafka("RemoteCopyRequestsPerSec"), written.copyRequests());
        sink.count(ofKafka("RemoteCopyErrorsPerSec"), written.copyErrors());
        sink.count(ofKafka("RemoteCopyBytesPerSec"), written.copyBytes());
        sink.count(ofKafka("RemoteDeleteRequestsPerSec"), written.deleteRequests());
        sink.count(ofKafka("RemoteDeleteErrorsPerSec"), written.deleteErrors());
        sink.count(ofKafka("RemoteFetchRequestsPerSec"), read.gets());
        sink.count(ofKafka("RemoteFetchErrorsPerSec"), read.errors());
        sink.count(ofKafka("RemoteFetchBytesPerSec"), read.bytes());
        sink.count(own("CopyThrottleSecondsPerSec"), written.throttledMs() / 1e3);
        sink.count(own("FetchThrottleSecondsPerSec"), read.throttledMs() / 1e3);
        sink.gauge(own("QueuedPartitions"), written.queued());
        sink.gauge(own("PendingReads"), read.underWay());
        sink.gauge(own("CacheBytes"), read.cachedBytes());
        sink.gauge(own("StoreFailingSeconds"), longestMs(failures(written.storeProblem(), read)) / 1e3);

        List<TieredReplica> all = replicas();
        sink.gauge(
                own("DelayedPartitions"),
                all.stream().filter(one -> !one.delays().isEmpty()).count());
        sink.gauge(
                own("FaultyPartitions"),
                all.stream().filter(one -> !one.faults().isEmpty()).count());
        List<TieredReplica> led = all.stream().filter(TieredReplica::leads).toList();
        sums(sink, led, TierWatch::ofKafka);
        led.stream()
                .filter(one -> !HiddenName.is(one.name().topic()))
                .collect(Collectors.groupingBy(one -> one.name().topic()))
                .forEach((topic, ofTopic) ->
                        sums(sink, ofTopic, name -> ofKafka(name).with("topic", topic)));
    }

    private static void sums(MetricSink sink, List<TieredReplica> led, Function<String, MetricName> named) {
        BiConsumer<String, ToLongFunction<TieredReplica>> sum = (name, value) ->
                sink.gauge(named.apply(name), led.stream().mapToLong(value).sum());
        sum.accept("RemoteLogSizeBytes", one -> one.pointer().sizeBytes());
        sum.accept("RemoteCopyLagBytes", one -> one.uploads().waitingBytes());
        sum.accept("RemoteCopyLagSegments", one -> one.uploads().waitingSegments());
        sum.accept("RemoteDeleteLagBytes", one -> one.uploads().deadBytes());
        sum.accept("RemoteDeleteLagSegments", one -> one.uploads().deadFiles());
    }

    private static MetricName ofKafka(String name) {
        return MetricName.of("kafka.server", "BrokerTopicMetrics", name);
    }

    private static MetricName own(String name) {
        return MetricName.of("tidemark.server", "Tier", name);
    }
}
