package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.TransactionalLog.Stop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AbortedTxn;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.TransactionIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the last stable offset and the aborted transactions with those of Kafka's own classes, in random histories
 * with truncations, crashes, power losses and lost indexes (T3.9, T3.12, T3.16, T3.17). Kafka's classes get only the
 * batches that have survived. {@code -Dtransactions.seeds=N} runs more histories.
 */
@Tag("cluster")
class TransactionOracleTest {
    @TempDir
    Path root;

    private final List<RecordBatch> batches = new ArrayList<>();
    private TransactionalLog rig;
    private long highWatermark;

    /** Returns a step for {@link TransactionalLog#write} of one of three producers, or of none. */
    static String anyBatch(Random random, int value) {
        String records = "k" + random.nextInt(12) + "=" + value + (random.nextBoolean() ? "" : " z=" + value);
        return switch (random.nextInt(7)) {
            case 0 -> records;
            case 1, 2 -> random.nextInt(3) + ":commit";
            case 3 -> random.nextInt(3) + ":abort";
            default -> random.nextInt(3) + ":" + records;
        };
    }

    @Test
    void randomHistoriesAgreeWithKafka() throws IOException {
        for (int seed = 0; seed < Integer.getInteger("transactions.seeds", 30); seed++) {
            Random random = new Random(seed);
            rig = new TransactionalLog(seed);
            batches.clear();
            highWatermark = 0;
            for (int step = 1; step <= 200; step++) {
                step(random);
                batches.removeIf(batch -> batch.baseOffset() >= rig.log.logEndOffset());
                rig.log.transactions().highWatermarkMoved(highWatermark);
                if (step % 20 == 0) {
                    compare(random, "seed " + seed + ", step " + step);
                }
            }
        }
    }

    private void step(Random random) throws IOException {
        long above = random.nextLong(highWatermark, rig.log.logEndOffset() + 1);
        long border = batches.stream()
                .mapToLong(RecordBatch::nextOffset)
                .filter(next -> next <= above)
                .max()
                .orElse(0);
        switch (random.nextInt(30)) {
            case 0, 1 -> highWatermark = border;
            case 2, 3 -> rig.log.roll();
            case 4, 5 -> rig.log.flushNow();
            case 6 -> rig.log.truncation().to(above);
            case 7 -> rig.loseIndex();
            case 8, 9 -> {
                rig.restart(Stop.values()[random.nextInt(Stop.values().length)], highWatermark);
                highWatermark = Math.min(highWatermark, rig.log.logEndOffset());
            }
            default -> {
                ByteBuffer batch = rig.batch(anyBatch(random, batches.size()));
                batches.add(MemoryRecords.readableRecords(batch).firstBatch());
                rig.keyed().append(batch);
            }
        }
    }

    private void compare(Random random, String where) throws IOException {
        ProducerStateManager kafka = new ProducerStateManager(
                new TopicPartition("t", 3), root.toFile(), 1, new ProducerStateManagerConfig(1, false), Time.SYSTEM);
        Path file = root.resolve("0.txnindex");
        Files.deleteIfExists(file);
        try (TransactionIndex aborted = new TransactionIndex(0, file.toFile())) {
            for (RecordBatch batch : batches) {
                append(batch, kafka, aborted);
            }
            long end = rig.log.logEndOffset();
            for (long offset = highWatermark; offset <= end; offset++) {
                kafka.onHighWatermarkUpdated(offset);
                long unstable = kafka.firstUnstableOffset()
                        .map(first -> first.messageOffset)
                        .orElse(offset);
                assertThat(rig.stableOffset(offset)).as(where).isEqualTo(Math.min(offset, unstable));
            }
            for (int i = 0; i < 5; i++) {
                long from = random.nextLong(end + 1);
                long to = random.nextLong(from, end + 1) + 1;
                assertThat(rig.aborted(from, to))
                        .as(where)
                        .isEqualTo(aborted.collectAbortedTxns(from, to).abortedTransactions().stream()
                                .map(one -> one.producerId() + "@" + one.firstOffset())
                                .toList());
            }
        }
    }

    private static void append(RecordBatch batch, ProducerStateManager kafka, TransactionIndex aborted)
            throws IOException {
        if (!batch.hasProducerId()) {
            return;
        }
        ProducerAppendInfo update = kafka.prepareUpdate(batch.producerId(), AppendOrigin.REPLICATION);
        CompletedTxn ended = update.append(batch, Optional.empty(), (short) 0).orElse(null);
        kafka.update(update);
        if (ended != null) {
            if (ended.isAborted()) {
                aborted.append(new AbortedTxn()
                        .setProducerId(ended.producerId())
                        .setFirstOffset(ended.firstOffset())
                        .setLastOffset(ended.lastOffset())
                        .setLastStableOffset(kafka.lastStableOffset(ended)));
            }
            kafka.completeTxn(ended);
        }
    }
}
