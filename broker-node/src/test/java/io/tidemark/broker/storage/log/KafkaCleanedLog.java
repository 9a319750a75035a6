package io.tidemark.broker.storage.log;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.Cleaner;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogToClean;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.SkimpyOffsetMap;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.internals.utils.Throttler;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;

/** A log and a cleaner of Kafka's own on a bare directory (G8.1). Tombstones stay, as they do here. */
final class KafkaCleanedLog implements AutoCloseable {
    private final KafkaScheduler scheduler = new KafkaScheduler(1);
    private final Cleaner cleaner;
    final UnifiedLog log;
    private long firstDirty;

    KafkaCleanedLog(Path directory, int tableBytes) throws Exception {
        scheduler.startup();
        LogConfig config = new LogConfig(
                Map.of("cleanup.policy", "compact", "file.delete.delay.ms", "0", "segment.index.bytes", "1048576"));
        log = UnifiedLog.create(
                Files.createDirectories(directory).toFile(),
                config,
                0,
                0,
                scheduler,
                new BrokerTopicStats(),
                Time.SYSTEM,
                900_000,
                new ProducerStateManagerConfig(86_400_000, false),
                600_000,
                new LogDirFailureChannel(1),
                true,
                Optional.empty());
        cleaner = new Cleaner(
                0,
                new SkimpyOffsetMap(tableBytes),
                256 << 10,
                1 << 21,
                0.9,
                new Throttler(Double.MAX_VALUE, Long.MAX_VALUE, "cleaner", "bytes", Time.SYSTEM),
                Time.SYSTEM,
                partition -> {});
    }

    void append(ByteBuffer batch) {
        log.appendAsFollower(MemoryRecords.readableRecords(batch.duplicate()), Integer.MAX_VALUE);
    }

    void compact() throws Exception {
        log.roll();
        log.updateHighWatermark(log.logEndOffset());
        cleaner.clean(new LogToClean(log, firstDirty, log.logEndOffset(), false));
        firstDirty = log.logEndOffset();
    }

    List<String> seen() {
        return log.logSegments().stream()
                .flatMap(segment -> KeyedLog.seen(segment.log().batches()).stream())
                .toList();
    }

    @Override
    public void close() throws InterruptedException {
        scheduler.shutdown();
        log.close();
    }
}
