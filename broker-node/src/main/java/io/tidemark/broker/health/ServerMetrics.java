package io.tidemark.broker.health;

import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The metrics of a broker's process: its state, and what it has read from and written to disks. */
public final class ServerMetrics implements MetricSource {
    private static final String GROUP = "kafka.server";
    private static final String SERVER = "KafkaServer";
    /** Linux counts there what a process reads and writes. */
    private static final Path DISK_COUNTS = Path.of("/proc/self/io");

    /** Kafka's numbers for the states of a broker. */
    private static final Map<String, Integer> STATES = Map.of(
            "starting", 1,
            "recovering", 2,
            "registering", 1,
            "catching up", 1,
            "fenced", 3,
            "ready", 3,
            "stopping", 6);

    private final Supplier<String> state;

    /** @param state of the broker, in one word as on the health port */
    public ServerMetrics(Supplier<String> state) {
        this.state = state;
    }

    @Override
    public void collect(MetricSink sink) {
        sink.gauge(MetricName.of(GROUP, SERVER, "BrokerState"), STATES.get(state.get()));
        diskCount("read_bytes:", "linux-disk-read-bytes", sink);
        diskCount("write_bytes:", "linux-disk-write-bytes", sink);
    }

    private static void diskCount(String field, String name, MetricSink sink) {
        try {
            List<String> lines = Files.exists(DISK_COUNTS) ? Files.readAllLines(DISK_COUNTS) : List.of();
            lines.stream()
                    .filter(line -> line.startsWith(field))
                    .forEach(line -> sink.gauge(
                            MetricName.of(GROUP, SERVER, name),
                            Long.parseLong(line.substring(field.length()).strip())));
        } catch (IOException e) {
            // Some containers do not allow it. The metric is absent then.
            return;
        }
    }
}
