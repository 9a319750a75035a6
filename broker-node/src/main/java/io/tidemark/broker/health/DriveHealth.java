package io.tidemark.broker.health;

import io.tidemark.broker.disks.Drive;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.List;

/** Reports the data directories that are offline. Touches no disk. */
public record DriveHealth(List<? extends Drive> drives) implements MetricSource {
    public List<String> problems() {
        return drives.stream()
                .filter(drive -> drive.serving() == null)
                .map(drive -> "the data directory " + drive.path() + " is offline: "
                        + drive.problem().replaceAll("\\R", " ") + ". See docs/operating/disks.md")
                .toList();
    }

    @Override
    public void collect(MetricSink sink) {
        drives.forEach(drive -> sink.gauge(
                MetricName.of("kafka.log", "LogManager", "LogDirectoryOffline").with("logDirectory", drive.path()),
                drive.serving() == null ? 1 : 0));
    }
}
