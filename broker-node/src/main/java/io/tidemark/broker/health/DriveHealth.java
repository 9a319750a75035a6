package io.tidemark.broker.health;

import io.tidemark.broker.disks.Drive;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskProblems;
import io.tidemark.node.FindingKind;
import io.tidemark.node.HealthFinding;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports a broker's offline data directories in {@code /problems} and as a metric. Touches no disk, since one may
 * hang.
 */
public record DriveHealth(int broker, Supplier<ClusterImage> image, List<? extends Drive> drives)
        implements MetricSource {
    public List<HealthFinding> problems() {
        DiskProblems known = new DiskProblems(image.get(), broker);
        List<String> paths =
                drives.stream().map(drive -> drive.path().toString()).toList();
        Stream<String> offline = drives.stream()
                .filter(drive -> drive.serving() == null)
                .map(drive ->
                        known.ofPath(drive.path().toString(), drive.problem().replaceAll("\\R", " "), paths));
        return Stream.concat(
                        offline.map(FindingKind.DISK_OFFLINE::of),
                        known.ofReplicas().stream().map(FindingKind.REPLICAS_NOT_REBUILT::of))
                .toList();
    }

    @Override
    public void collect(MetricSink sink) {
        drives.forEach(drive -> sink.gauge(
                MetricName.of("kafka.log", "LogManager", "LogDirectoryOffline").with("logDirectory", drive.path()),
                drive.serving() == null ? 1 : 0));
    }
}
