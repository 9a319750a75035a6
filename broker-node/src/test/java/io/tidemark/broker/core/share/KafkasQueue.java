package io.tidemark.broker.core.share;

import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kafka.server.share.SharePartition;
import org.apache.kafka.clients.consumer.internals.ShareAcquireMode;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfigProvider;
import org.apache.kafka.server.share.PartitionMetadataProvider;
import org.apache.kafka.server.share.acknowledge.ShareAcknowledgementBatch;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.storage.log.FetchPartitionData;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.server.util.timer.TimerTaskEntry;

/** Kafka's own share partition over the same log as a {@link HandDrivenQueue}, without a broker. */
final class KafkasQueue implements Timer {
    private final SharePartition partition;
    private final List<TimerTask> locks = new ArrayList<>();
    private final int batchSize;

    KafkasQueue(int batchSize, ShareLimits limits) throws ReflectiveOperationException {
        this.batchSize = batchSize;
        Object emptyLog = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionMetadataProvider.class},
                (proxy, method, arguments) -> 0L);
        GroupConfigManager configs = new GroupConfigManager(
                new GroupCoordinatorConfig(new AbstractConfig(GroupCoordinatorConfig.CONFIG_DEF, Map.of(), false)),
                ShareGroupConfig.fromProps(Map.of()));
        Consumer<Object> nobodyWaits = key -> {};
        Supplier<Boolean> deadLetters = () -> false;
        Constructor<?> shortest = Collections.min(
                List.of(SharePartition.class.getDeclaredConstructors()),
                Comparator.comparingInt(Constructor::getParameterCount));
        shortest.setAccessible(true);
        partition = (SharePartition) shortest.newInstance(
                "g",
                new TopicIdPartition(Uuid.ONE_UUID, 0, "t"),
                0,
                limits.locks(),
                limits.deliveries(),
                limits.lockMs(),
                this,
                Time.SYSTEM,
                new NoOpStatePersister(),
                emptyLog,
                nobodyWaits,
                new ShareGroupConfigProvider(configs),
                null,
                deadLetters,
                null);
        partition.maybeInitialize().join();
    }

    long next() {
        return partition.nextFetchOffset();
    }

    List<ShareFetchResponseData.AcquiredRecords> acquire(String member, Demand demand) {
        long from = next();
        ByteBuffer log = ByteBuffer.allocate(100 * (100 + 10 * batchSize));
        SimpleRecord[] records =
                Collections.nCopies(batchSize, new SimpleRecord(new byte[0])).toArray(SimpleRecord[]::new);
        ByteBuffer batch = MemoryRecords.withRecords(Compression.NONE, records).buffer();
        for (int i = 0; i < 100; i++) {
            log.put(batch.putLong(0, (from / batchSize + i) * batchSize).rewind());
        }
        FetchPartitionData read = new FetchPartitionData(
                Errors.NONE,
                Long.MAX_VALUE,
                0,
                MemoryRecords.readableRecords(log.flip()),
                Optional.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                OptionalInt.empty(),
                false);
        return partition
                .acquire(
                        member,
                        demand.exact() ? ShareAcquireMode.RECORD_LIMIT : ShareAcquireMode.BATCH_OPTIMIZED,
                        demand.rangeSize(),
                        demand.records(),
                        from,
                        read,
                        FetchIsolation.HIGH_WATERMARK)
                .acquiredRecords();
    }

    void acknowledge(String member, List<Acknowledgement> verdicts) {
        partition
                .acknowledge(
                        member,
                        verdicts.stream()
                                .map(one -> new ShareAcknowledgementBatch(one.first(), one.last(), List.of((byte)
                                        one.verdict().ordinal())))
                                .toList())
                .join();
    }

    void sessionOver(String member) {
        partition.releaseAcquiredRecords(member).join();
    }

    @Override
    public void add(TimerTask lock) {
        // A task without an entry counts as cancelled.
        locks.add(new TimerTaskEntry(lock, 0).timerTask);
    }

    /** Ends all locks. */
    @Override
    public boolean advanceClock(long ms) {
        locks.stream().filter(lock -> !lock.isCancelled()).forEach(TimerTask::run);
        locks.clear();
        return true;
    }

    @Override
    public int size() {
        return locks.size();
    }

    @Override
    public void close() {
        locks.clear();
    }
}
