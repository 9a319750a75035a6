package io.tidemark.server;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.core.ThrowingRunnable;

/** Reads the files of one replica with Kafka's classes, while its broker runs. */
public record StoredLog(Path directory) {
    public static StoredLog of(BrokerCluster cluster, int broker, TopicPartition partition) {
        return new StoredLog(cluster.directory(broker).resolve(partition.toString()));
    }

    /** Waits for an assertion about files, each of which may be replaced while it is read. */
    public static void eventually(ThrowingRunnable assertion) {
        await().atMost(BrokerCluster.PATIENCE)
                .ignoreException(NoSuchFileException.class)
                .untilAsserted(assertion);
    }

    public List<RecordBatch> batches() throws IOException {
        List<RecordBatch> batches = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(file)))
                        .batches()
                        .forEach(batches::add);
            }
        }
        return batches;
    }

    /** Returns each record as {@code KEY=VALUE}, and each marker as {@code marker}. */
    public List<String> records() throws IOException {
        List<String> records = new ArrayList<>();
        for (RecordBatch batch : batches()) {
            batch.forEach(record -> records.add(
                    batch.isControlBatch()
                            ? "marker"
                            : Utils.utf8(record.key()) + "="
                                    + (record.hasValue() ? Utils.utf8(record.value()) : null)));
        }
        return records;
    }

    public long bytes() throws IOException {
        return batches().stream().mapToLong(RecordBatch::sizeInBytes).sum();
    }

    public long settledTo() throws IOException {
        return Long.parseLong(Files.readAllLines(directory.resolve("settled-checkpoint"))
                .get(2)
                .split(" ", 2)[0]);
    }
}
