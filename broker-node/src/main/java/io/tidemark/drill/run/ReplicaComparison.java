package io.tidemark.drill.run;

import io.tidemark.broker.storage.directory.StoredDirectories;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.report.DrillOutcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.apache.kafka.common.TopicPartition;

/** Compares the in-sync replicas of a drill's partitions, and records which could not be compared. */
final class ReplicaComparison implements AutoCloseable {
    private final BiFunction<Integer, TopicPartition, Path> directories;
    private final StoredDirectories stored = new StoredDirectories(RealDisk.readOnly());
    private final List<String> differences = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /** @param directories returns a directory that has the folder of a broker's replica */
    ReplicaComparison(BiFunction<Integer, TopicPartition, Path> directories) {
        this.directories = directories;
    }

    /**
     * Compares the replicas of one partition.
     *
     * @param readBack all records that the partition contained in the end
     */
    void add(DrillOutcome.Partition partition, List<ReadRecord> readBack) {
        if (partition.changes().isEmpty()) {
            notes.add("Replicas of " + partition.id() + " were not compared: the brokers that have them are unknown.");
            return;
        }
        Map<Integer, Path> replicas = new TreeMap<>();
        partition
                .changes()
                .get(partition.changes().size() - 1)
                .after()
                .isr()
                .forEach(broker -> replicas.put(broker, directories.apply(broker, partition.id())));
        long mark = ReplicaFiles.mark(replicas, partition.id(), readBack);
        if (mark == 0 && partition.ackMs().length > 0) {
            problems.add("replicas of " + partition.id()
                    + " were not compared: records were acknowledged, but the offset up to which they must"
                    + " agree is unknown");
            return;
        }
        differences.addAll(ReplicaFiles.differences(stored, replicas, partition.id(), mark));
    }

    /**
     * Compares a partition that no client has read, up to the high watermark in the checkpoints. Returns that offset,
     * which is 0 if nothing was compared.
     */
    long addUnread(TopicPartition partition, List<Integer> brokers) {
        Map<Integer, Path> replicas = new TreeMap<>();
        brokers.forEach(broker -> replicas.put(broker, directories.apply(broker, partition)));
        long mark = ReplicaFiles.mark(replicas, partition, List.of());
        differences.addAll(ReplicaFiles.differences(stored, replicas, partition, mark));
        return mark;
    }

    /** Returns how many replicas differ; empty if no difference was found but not all replicas were compared. */
    OptionalLong count() {
        boolean all = notes.isEmpty() && problems.isEmpty();
        return all || !differences.isEmpty() ? OptionalLong.of(differences.size()) : OptionalLong.empty();
    }

    List<String> differences() {
        return List.copyOf(differences);
    }

    /** Returns the comparisons that were left out for a reason that does not concern the cluster. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Returns the comparisons that were left out although there are records to compare. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    /** Closes the journals that were read. The results stay. */
    @Override
    public void close() {
        stored.close();
    }
}
