package io.tidemark.broker.health.mirror;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Turns the status of each mirror into metrics and lines of {@code /warnings}. Only the broker that runs the drivers has any. */
public record MirrorWatch(Supplier<List<MirrorStatus>> statuses) implements MetricSource {
    private static final int MOST_WARNINGS = 10;

    public List<String> warnings() {
        return statuses.get().stream()
                .flatMap(status -> Stream.concat(status.obstacles().stream(), status.driver().losses().stream())
                        .limit(MOST_WARNINGS)
                        // The id of a group may have line breaks.
                        .map(line -> "mirror " + status.name() + ": "
                                + CharMatcher.javaIsoControl().replaceFrom(line, ' ')))
                .toList();
    }

    @Override
    public void collect(MetricSink sink) {
        for (MirrorStatus status : statuses.get()) {
            Function<String, MetricName> named =
                    name -> MetricName.of("tidemark.server", "Mirror", name).with("mirror", status.name());
            sink.gauge(
                    named.apply("Partitions")
                            .with("phase", Ascii.toLowerCase(status.phase().name())),
                    status.partitionCount());
            boolean known = status.knowsDelay();
            long delayMs = MirrorStatus.shown(status.delayMs(), known);
            sink.gauge(named.apply("DelayKnown"), known ? 1 : 0);
            sink.gauge(named.apply("DelaySeconds"), delayMs < 0 ? -1 : delayMs / 1e3);
            sink.gauge(named.apply("RecordsBehind"), MirrorStatus.shown(status.recordsBehind(), known));
            sink.gauge(
                    named.apply("Problems"),
                    status.obstacles().size() + status.driver().losses().size());
            for (MirrorProgress.Cause cause : MirrorProgress.Cause.values()) {
                sink.gauge(
                        named.apply("StoppedPartitions").with("cause", Ascii.toLowerCase(cause.name())),
                        status.partitions().stream()
                                .filter(row -> row.stop() != null && row.stop().cause() == cause)
                                .count());
            }
            if (status.phase().fetches() && status.driver().offsetsMs() > 0) {
                sink.gauge(
                        named.apply("GroupOffsetsAgeSeconds"),
                        (System.currentTimeMillis() - status.driver().offsetsMs()) / 1e3);
            }
        }
    }
}
