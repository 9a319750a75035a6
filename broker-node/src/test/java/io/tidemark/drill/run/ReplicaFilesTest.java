package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.directory.StoredDirectories;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.journal.PreparedJournal;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.judge.Availability;
import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.PartitionStateView;
import io.tidemark.drill.report.DrillOutcome;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("core")
class ReplicaFilesTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @TempDir
    Path directory;

    private final Map<Integer, Path> replicas = new TreeMap<>();

    @AutoClose
    private final StoredDirectories stored = new StoredDirectories(RealDisk.readOnly());

    @BeforeEach
    void twoReplicas() throws IOException {
        for (int broker = 1; broker <= 2; broker++) {
            Path data = directory.resolve("broker-" + broker);
            Files.createDirectories(data.resolve("t-0"));
            replicas.put(broker, data);
            Files.writeString(
                    data.resolve("replication-offset-checkpoint"), "0\n2\nt 0 " + (broker + 1) + "\nt2 0 9\n");
        }
    }

    @Test
    void highWatermarkIsTheLargestOfTheCheckpoints() {
        assertThat(ReplicaFiles.mark(replicas, PARTITION, List.of())).isEqualTo(3);
    }

    @Test
    void recordsReadBackRaiseTheHighWatermark() throws IOException {
        assertThat(ReplicaFiles.mark(replicas, PARTITION, List.of(new ReadRecord(4, 7), new ReadRecord(1, 2))))
                .isEqualTo(5);
        assertThat(ReplicaFiles.mark(replicas, PARTITION, List.of(new ReadRecord(1, 2))))
                .isEqualTo(3);
        for (Path data : replicas.values()) {
            Files.delete(data.resolve("replication-offset-checkpoint"));
        }
        assertThat(ReplicaFiles.mark(replicas, PARTITION, List.of(new ReadRecord(4, 7))))
                .isEqualTo(5);
    }

    @Test
    void replicasThatWereNotComparedAreNotCountedAsEqual() throws IOException {
        write(1, 0, batch(0, "a"));
        write(2, 0, batch(0, "b"));
        assertThat(comparison(List.of(inSync()), List.of(new ReadRecord(0, 1))).differences())
                .anyMatch(line -> line.contains("broker 2 differs from broker 1"));
        ReplicaComparison unknown = comparison(List.of(), List.of(new ReadRecord(0, 1)));
        assertThat(unknown.count()).isEmpty();
        assertThat(unknown.notes()).singleElement().asString().contains("t-0");
        for (Path data : replicas.values()) {
            Files.delete(data.resolve("replication-offset-checkpoint"));
        }
        ReplicaComparison unmarked = comparison(List.of(inSync()), List.of());
        assertThat(unmarked.count()).isEmpty();
        assertThat(unmarked.problems()).singleElement().asString().contains("t-0");
    }

    private ReplicaComparison comparison(List<Change> changes, List<ReadRecord> readBack) {
        ReplicaComparison comparison = new ReplicaComparison((broker, partition) -> replicas.get(broker));
        comparison.add(
                new DrillOutcome.Partition(
                        PARTITION, changes, new TreeMap<>(), new long[] {1}, 1, new Availability(0, 0), Map.of()),
                readBack);
        return comparison;
    }

    private static Change inSync() {
        PartitionStateView state = new PartitionStateView(1, 0, List.of(1, 2), List.of(1, 2), List.of());
        return new Change(1, 1, PARTITION, null, state, "CreateTopics", "created");
    }

    @Test
    void sameBatchesInOtherSegmentsAreEqual() throws IOException {
        write(1, 0, batch(0, "a"), batch(1, "b"), batch(2, "c"));
        write(2, 0, batch(0, "a"));
        write(2, 1, batch(1, "b"), batch(2, "c"));
        assertThat(ReplicaFiles.differences(stored, replicas, PARTITION, 3)).isEmpty();
    }

    @Test
    void batchesAboveTheHighWatermarkAreIgnored() throws IOException {
        write(1, 0, batch(0, "a"), batch(1, "b"));
        write(2, 0, batch(0, "a"), batch(1, "x"));
        assertThat(ReplicaFiles.differences(stored, replicas, PARTITION, 1)).isEmpty();
        assertThat(ReplicaFiles.differences(stored, replicas, PARTITION, 2))
                .containsExactly("t-0: broker 2 differs from broker 1 in the batch at offset 1");
    }

    @Test
    void missingBatchIsReportedWhicheverReplicaLacksIt() throws IOException {
        write(1, 0, batch(0, "a"), batch(1, "b"));
        write(2, 0, batch(0, "a"));
        assertThat(ReplicaFiles.differences(stored, replicas, PARTITION, 2))
                .singleElement()
                .asString()
                .contains("in length");
        replicas.remove(1);
        assertThat(ReplicaFiles.differences(stored, replicas, PARTITION, 2))
                .containsExactly("t-0: the log of broker 2 ends at 1, below the high watermark 2");
    }

    @Test
    void batchesInTheJournalOfAKilledBrokerAreCompared() throws IOException {
        PartitionId id = new PartitionId(new TopicId(7, 9), 0);
        Path killed = replicas.get(2);
        Files.writeString(killed.resolve("meta.properties"), "tidemark.format.version=1\n");
        Files.writeString(killed.resolve("new.logs"), "t-0 " + id.topicId() + " 77\n");
        write(1, 0, batch(0, "a"), batch(1, "b"), batch(2, "c"));
        write(2, 0, batch(0, "a"));
        PreparedJournal.write(killed, id, 77, batch(1, "b"), batch(2, "x"));

        assertThat(ReplicaFiles.differences(stored, replicas, PARTITION, 2)).isEmpty();
        assertThat(ReplicaFiles.differences(stored, replicas, PARTITION, 3))
                .containsExactly("t-0: broker 2 differs from broker 1 in the batch at offset 2");
    }

    @Test
    void replicaWithoutLocalRecordsEndsAtItsEmptySegment() throws IOException {
        write(1, 2);
        write(2, 0, batch(0, "a"));
        assertThat(ReplicaFiles.differences(stored, replicas, PARTITION, 2))
                .containsExactly("t-0: the log of broker 2 ends at 1, below the high watermark 2");
        write(2, 1, batch(1, "b"));
        assertThat(ReplicaFiles.differences(stored, replicas, PARTITION, 2)).isEmpty();
        assertThat(ReplicaFiles.differences(stored, replicas, PARTITION, 3)).hasSize(2);
    }

    private void write(int broker, long base, ByteBuffer... batches) throws IOException {
        int size = 0;
        for (ByteBuffer batch : batches) {
            size += batch.remaining();
        }
        ByteBuffer all = ByteBuffer.allocate(size);
        for (ByteBuffer batch : batches) {
            all.put(batch);
        }
        Files.write(
                replicas.get(broker).resolve("t-0").resolve(String.format(java.util.Locale.ROOT, "%020d.log", base)),
                all.array());
    }

    private static ByteBuffer batch(long offset, String value) {
        return MemoryRecords.withRecords(
                        offset,
                        Compression.NONE,
                        1,
                        new SimpleRecord(0, null, value.getBytes(java.nio.charset.StandardCharsets.UTF_8)))
                .buffer();
    }
}
