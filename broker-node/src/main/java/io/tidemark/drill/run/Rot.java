package io.tidemark.drill.run;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.BatchCursor;
import io.tidemark.broker.storage.log.PartitionFiles;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.node.ClientSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Flips bits in the old segments of running brokers, never in the same offsets twice, and watches for their repair. */
final class Rot {
    private static final int FLIPS_PER_REPLICA = 6;
    private static final int PATIENCE_S = 30;
    /** Positions in a batch of base offset, length, leader epoch, format and checksum. No checksum covers them. */
    private static final int[] HEADER_FIELDS = {7, 11, 15, 16, 17};

    /** @param bytes the whole batch before the flip */
    private record Flip(TopicPartition partition, BatchCursor.Batch batch, ByteBuffer bytes) {
        long offset() {
            return batch.header().baseOffset();
        }
    }

    private final String bootstrap;
    private final List<Flip> flips = new CopyOnWriteArrayList<>();

    Rot(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    /** Damages the partition in each data directory. Throws DrillException unless a consumer then reads the right records. */
    void spread(List<Path> directories, TopicPartition partition) {
        int before = flips.size();
        for (Path directory : directories) {
            try {
                flips.addAll(choose(directory.resolve(partition.toString()), partition));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        List<Flip> chosen = List.copyOf(flips.subList(before, flips.size()));
        for (int i = 0; i < chosen.size(); i++) {
            flip(chosen.get(i), i % FLIPS_PER_REPLICA);
        }
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                ClientSettings.withLogin(Map.of("bootstrap.servers", bootstrap, "fetch.max.wait.ms", 20)),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            chosen.forEach(flip -> read(consumer, flip));
        } catch (KafkaException e) {
            throw new DrillException("a consumer of " + partition + " was given damage: " + e.getMessage(), e);
        }
    }

    /** Chooses batches in the older half of the log, except in its last segment. */
    private List<Flip> choose(Path directory, TopicPartition partition) throws IOException {
        List<BatchCursor.Batch> all = new ArrayList<>();
        try (PartitionFiles files = PartitionFiles.open(RealDisk.readOnly(), directory)) {
            files.damage();
            BatchCursor cursor = files.batches(0);
            for (BatchCursor.Batch batch = cursor.next(); batch != null; batch = cursor.next()) {
                all.add(batch);
            }
        }
        List<BatchCursor.Batch> old = new ArrayList<>(all.subList(0, all.size() / 2));
        old.removeIf(batch -> batch.segment().equals(all.get(all.size() / 2).segment())
                || flips.stream()
                        .anyMatch(flip -> flip.partition.equals(partition)
                                && flip.offset() == batch.header().baseOffset()));
        if (old.size() < FLIPS_PER_REPLICA) {
            throw new DrillException(
                    "rot is refused: " + directory + " has too few old segments; set internal.segment.bytes");
        }
        // Every run damages the same places, in proportion to the length of the log.
        return new SplittableRandom(flips.size())
                .doubles()
                .mapToInt(share -> (int) (share * old.size()))
                .distinct()
                .limit(FLIPS_PER_REPLICA)
                .mapToObj(old::get)
                .map(batch -> new Flip(partition, batch, stored(batch)))
                .toList();
    }

    private static void flip(Flip flip, int kind) {
        int at = kind < HEADER_FIELDS.length ? HEADER_FIELDS[kind] : flip.bytes.limit() - 2;
        try (FileChannel file = FileChannel.open(flip.batch.segment(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {(byte) (flip.bytes.get(at) ^ 1)}), flip.batch.position() + at);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void read(KafkaConsumer<byte[], byte[]> consumer, Flip flip) {
        String place = "offset " + flip.offset() + " of " + flip.partition;
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        consumer.seek(flip.partition, flip.offset());
        Waiting.until(
                place,
                PATIENCE_S,
                () -> records.addAll(consumer.poll(Duration.ofMillis(200)).records(flip.partition)));
        ConsumerRecord<byte[], byte[]> served = records.get(0);
        ByteBuffer value = MemoryRecords.readableRecords(flip.bytes.duplicate())
                .records()
                .iterator()
                .next()
                .value();
        if (served.offset() != flip.offset()
                || !value.equals(ByteBuffer.wrap(served.value()))
                || !served.leaderEpoch().equals(Optional.of(flip.batch.header().leaderEpoch()))) {
            throw new DrillException("a consumer was given a wrong record for " + place);
        }
    }

    /** True if every damaged batch is in its file again, byte for byte. */
    boolean isRepaired() {
        return flips.stream().allMatch(flip -> flip.bytes.equals(stored(flip.batch)));
    }

    /** Returns no bytes while the file is being replaced. */
    private static ByteBuffer stored(BatchCursor.Batch batch) {
        ByteBuffer bytes = ByteBuffer.allocate(batch.header().sizeInBytes());
        try (Disk.File file = RealDisk.readOnly().open(batch.segment())) {
            file.read(bytes, batch.position());
            return bytes.flip();
        } catch (NoSuchFileException e) {
            return bytes.flip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
