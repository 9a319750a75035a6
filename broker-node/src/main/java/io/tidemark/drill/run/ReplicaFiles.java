package io.tidemark.drill.run;

import com.google.common.collect.Streams;
import io.tidemark.broker.storage.directory.StoredDirectories;
import io.tidemark.broker.storage.directory.StoredDirectory;
import io.tidemark.broker.storage.log.BatchCursor;
import io.tidemark.broker.storage.log.BatchCursor.Batch;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.PartitionFiles;
import io.tidemark.drill.ReadRecord;
import io.tidemark.model.OffsetRange;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/**
 * Compares the segment files of a partition's replicas, batch by batch, up to the high watermark. Each replica rolls
 * its segments by itself, so they may end at different offsets. A broker that was killed has its last batches in its
 * journal. Kafka's files have the same format.
 */
final class ReplicaFiles {
    private static final String MARKS = "replication-offset-checkpoint";

    private ReplicaFiles() {}

    /** A stored batch with its first offset and the one after its last. */
    private record Stored(long base, long next, byte[] bytes) {}

    /**
     * Returns the offset up to which the partition is known to be committed: the maximum of the high watermarks in the
     * brokers' checkpoints, which may be old or missing, and the end of what a consumer read. 0 if nothing is known.
     */
    static long mark(Map<Integer, Path> directories, TopicPartition partition, List<ReadRecord> readBack) {
        String prefix = partition.topic() + " " + partition.partition() + " ";
        long mark = readBack.stream().mapToLong(ReadRecord::offset).max().orElse(-1) + 1;
        for (Path directory : directories.values()) {
            for (String line : lines(directory.resolve(MARKS))) {
                if (line.startsWith(prefix)) {
                    mark = Math.max(
                            mark, Long.parseLong(line.substring(prefix.length()).strip()));
                }
            }
        }
        return mark;
    }

    private static List<String> lines(Path file) {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns one line for each replica that differs from the first.
     *
     * @param directories data directories of the in-sync replicas, by broker
     * @param mark offset up to which, exclusive, the replicas must be the same
     */
    static List<String> differences(
            StoredDirectories stored, Map<Integer, Path> directories, TopicPartition partition, long mark) {
        List<String> differences = new ArrayList<>();
        Map<Integer, List<Stored>> replicas = new TreeMap<>();
        directories.forEach((broker, directory) ->
                replicas.put(broker, withJournal(stored, directory.resolve(partition.toString()), mark)));
        Map<Integer, Long> starts = new TreeMap<>();
        directories.forEach(
                (broker, directory) -> starts.put(broker, firstSegment(directory.resolve(partition.toString()))));
        // Retention may have deleted more from one replica than from another, and everything from a tiered one.
        long start = replicas.entrySet().stream()
                .mapToLong(one -> one.getValue().isEmpty()
                        ? starts.get(one.getKey())
                        : one.getValue().get(0).base())
                .max()
                .orElse(0);
        Integer first = null;
        List<Stored> model = List.of();
        for (Map.Entry<Integer, List<Stored>> replica : replicas.entrySet()) {
            List<Stored> all = replica.getValue();
            List<Stored> batches =
                    all.stream().filter(batch -> batch.base() >= start).toList();
            long end =
                    all.isEmpty() ? starts.get(replica.getKey()) : all.getLast().next();
            if (model.isEmpty() && end < mark) {
                differences.add(partition + ": the log of broker " + replica.getKey() + " ends at " + end
                        + ", below the high watermark " + mark);
            }
            if (first == null) {
                first = replica.getKey();
                model = batches;
                continue;
            }
            int other = first;
            difference(model, batches)
                    .ifPresent(what -> differences.add(
                            partition + ": broker " + replica.getKey() + " differs from broker " + other + " " + what));
        }
        return differences;
    }

    /** Returns the base offset in the name of the first segment; 0 if there is none. */
    private static long firstSegment(Path folder) {
        return Stream.of(folder.toFile().list((parent, name) -> name.matches("\\d{20}\\.log")))
                .mapToLong(name -> Long.parseLong(name.replace(".log", "")))
                .min()
                .orElse(0);
    }

    private static Optional<String> difference(List<Stored> left, List<Stored> right) {
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            if (!Arrays.equals(left.get(i).bytes(), right.get(i).bytes())) {
                return Optional.of("in the batch at offset " + left.get(i).base());
            }
        }
        return left.size() == right.size()
                ? Optional.empty()
                : Optional.of("in length: " + right.size() + " batches for " + left.size());
    }

    /** Returns the records of the drill's clients that a data directory has set aside. */
    static List<ReadRecord> setAside(Path directory, TopicPartition partition) {
        File[] ranges = directory
                .resolve("set-aside")
                .resolve(partition.topic())
                .toFile()
                .listFiles(range -> range.getName().startsWith(partition.partition() + "."));
        return Stream.ofNullable(ranges)
                .flatMap(Stream::of)
                .flatMap(range -> read(range.toPath(), Long.MAX_VALUE).stream())
                .map(stored -> MemoryRecords.readableRecords(ByteBuffer.wrap(stored.bytes()))
                        .firstBatch())
                .filter(batch -> !batch.isControlBatch())
                .flatMap(Streams::stream)
                .map(record -> new ReadRecord(record.offset(), Long.parseLong(Utils.utf8(record.key()))))
                .toList();
    }

    /** Returns the batches that begin below {@code mark}, as the broker's next start will have them. */
    private static List<Stored> withJournal(StoredDirectories stored, Path folder, long mark) {
        List<Stored> batches = read(folder, mark);
        try {
            StoredDirectory directory = stored.around(folder);
            if (directory.hasEntries()) {
                try (PartitionFiles files = directory.open(folder)) {
                    readJournal(files, mark, batches);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return batches;
    }

    /** Replaces the torn end of the segments with the batches that only the journal has. */
    private static void readJournal(PartitionFiles files, long mark, List<Stored> batches) throws IOException {
        Optional<OffsetRange> offsets = files.onlyInJournal();
        if (offsets.isPresent()) {
            long from = offsets.get().from();
            batches.removeIf(batch -> batch.next() > from);
            BatchCursor cursor = files.batches(from);
            for (Batch batch = cursor.next(); batch != null; batch = cursor.next()) {
                read(cursor.bytes(batch), mark, batches);
            }
        }
    }

    /** Returns the batches of the segments that begin below {@code mark}. */
    private static List<Stored> read(Path directory, long mark) {
        List<Stored> batches = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path segment : files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                read(ByteBuffer.wrap(Files.readAllBytes(segment)), mark, batches);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return batches;
    }

    private static void read(ByteBuffer segment, long mark, List<Stored> batches) {
        int at = 0;
        while (segment.limit() - at >= BatchHeader.SIZE) {
            BatchHeader header = BatchHeader.read(segment, at);
            boolean whole = header.isPlausible() && segment.limit() - at >= header.sizeInBytes();
            if (!whole || header.baseOffset() >= mark) {
                return;
            }
            byte[] bytes = new byte[header.sizeInBytes()];
            segment.get(at, bytes);
            batches.add(new Stored(header.baseOffset(), header.nextOffset(), bytes));
            at += header.sizeInBytes();
        }
    }
}
