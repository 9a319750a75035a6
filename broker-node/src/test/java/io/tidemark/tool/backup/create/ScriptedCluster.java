package io.tidemark.tool.backup.create;

import com.google.common.util.concurrent.Futures;
import io.tidemark.broker.core.replica.CompactedTo;
import io.tidemark.broker.partition.traffic.CompactionFields;
import io.tidemark.broker.storage.log.Batches;
import io.tidemark.common.client.Brokers;
import io.tidemark.common.client.Meter;
import io.tidemark.common.store.MemoryStore;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.model.Cut;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.node.KafkaIds;
import io.tidemark.tool.backup.format.Backups;
import io.tidemark.tool.backup.format.BlockReader;
import io.tidemark.tool.backup.format.Catalog;
import io.tidemark.tool.backup.format.PackBlock;
import io.tidemark.tool.backup.format.Summary;
import io.tidemark.tool.backup.upkeep.BackupHost;
import io.tidemark.tool.backup.upkeep.Verifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;

/** One broker whose logs a test edits by hand, with a store in memory and a clock that moves only while the tool waits. */
public final class ScriptedCluster implements BackupSource, Brokers, BackupHost {
    /** The only partition of a topic. */
    public final class Log {
        public final PartitionId id = new PartitionId(new TopicId(7, logs.size() + 1L), 0);

        final NavigableMap<Long, ByteBuffer> batches = new TreeMap<>();
        Errors error = Errors.NONE;
        CompactedTo compacted = CompactedTo.NOTHING;

        private EpochHistory epochs = EpochHistory.of(0, 0);
        private long start;
        private long end;

        /** Appends batches of two records. */
        public Log append(int count) {
            for (int i = 0; i < count; i++) {
                batches.put(end, Batches.batch(end, epochs.latestEpoch(), 2, 0));
                end += 2;
            }
            return this;
        }

        /** Stands for records up to this offset that earlier backups have copied, and that no run asks for. */
        Log skipTo(long offset) {
            end = offset;
            return this;
        }

        public Log deleteBelow(long offset) {
            start = offset;
            batches.headMap(offset - 1).clear();
            return this;
        }

        /** Begins a leader epoch with a log that ends at the offset. */
        Log elect(long offset) {
            apply(new MetadataRecord.PartitionChanged(id, 1, null, null, null, null, null, null, null, null, null));
            batches.tailMap(offset).clear();
            end = offset;
            epochs = epochs.assign(image.partition(id).leaderEpoch(), offset);
            return this;
        }

        /** Gathers the batches below the offset into one, which keeps the last record. */
        Log compact(long offset, long purgedTo) {
            MemoryRecordsBuilder gathered = MemoryRecords.builder(
                    ByteBuffer.allocate(128),
                    RecordBatch.MAGIC_VALUE_V2,
                    Compression.NONE,
                    TimestampType.CREATE_TIME,
                    start,
                    -1,
                    epochs.epochAt(offset - 1));
            gathered.appendWithOffset(offset - 1, new SimpleRecord(0, new byte[1]));
            batches.headMap(offset).clear();
            batches.put(start, gathered.build().buffer());
            compacted = new CompactedTo(offset, new Settlement(offset, purgedTo), 0);
            return this;
        }

        public byte[] bytes() {
            return joined(batches.values());
        }

        private PartitionData read(FetchRequestData.FetchPartition asked, int room, boolean first) {
            PartitionData row = new PartitionData().setHighWatermark(end).setLogStartOffset(start);
            long offset = asked.fetchOffset();
            EpochAndOffset found = epochs.endOffsetFor(asked.lastFetchedEpoch(), end);
            if (error != Errors.NONE || asked.currentLeaderEpoch() != epochs.latestEpoch()) {
                return row.setErrorCode((error != Errors.NONE ? error : Errors.FENCED_LEADER_EPOCH).code());
            } else if (offset < start || (offset > end && found.isUndefined())) {
                return row.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
            } else if (!found.isUndefined() && (found.epoch() < asked.lastFetchedEpoch() || found.offset() < offset)) {
                return row.setDivergingEpoch(new FetchResponseData.EpochEndOffset()
                        .setEpoch(found.epoch())
                        .setEndOffset(found.offset()));
            }
            List<ByteBuffer> sent = new ArrayList<>();
            int left = room;
            for (ByteBuffer batch : batches.tailMap(offset == end ? end : batches.floorKey(offset))
                    .values()) {
                left -= batch.remaining();
                if (left >= 0 || (first && sent.isEmpty())) {
                    sent.add(batch);
                }
            }
            CompactionFields.add(row, compacted);
            return row.setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(joined(sent))));
        }
    }

    public final MemoryStore store = new MemoryStore();
    public final List<String> notes = new ArrayList<>();
    /** Runs each time that the tool waits. */
    public Callable<?> meanwhile = () -> null;
    /** Reasons why the next cuts are not atomic. */
    public List<String> problems = List.of();

    /** One of these runs after each cut. */
    final Deque<Runnable> afterCuts = new ArrayDeque<>();

    Runnable beforeCuts = () -> {};
    Sizes sizes = new Sizes(200, 400, 600, 1_000, 1_000, 4, 60_000, 2_000);
    int catalogBytes = Integer.MAX_VALUE;
    long bytesPerSecond = Long.MAX_VALUE;
    String clusterId = "cluster";
    List<Cut.GroupOffsets> offsets = List.of();
    Cut.UnreadGroups unreadGroups = Cut.UnreadGroups.NONE;
    List<String> excluded = List.of();
    int cuts;
    long fetchedBytes;

    private final Map<TopicId, Log> logs = new LinkedHashMap<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private long nowMs;
    private long drawn;

    public ScriptedCluster() {
        apply(new MetadataRecord.LevelFinalized(MetadataLevel.LOWEST));
    }

    void apply(MetadataRecord... records) {
        image = image.apply(
                image.index() + 1,
                new MetadataEntry(
                        image.tip(), nowMs, new MetadataEntry.Cause("Test", -1, -1, "", ""), List.of(records), null));
    }

    public Log topic(String name) {
        Log log = new Log();
        logs.put(log.id.topicId(), log);
        apply(
                new MetadataRecord.TopicCreated(name, log.id.topicId()),
                new MetadataRecord.PartitionCreated(PartitionState.created(log.id, List.of(1), List.of(1), 1)));
        return log;
    }

    /** Returns the store as a new process sees it. All but the shortest lists of pieces go into scratch files. */
    public Backups backups() {
        return new Backups(store, 100, catalogBytes);
    }

    public Summary backUp() throws IOException {
        return backUp(backups());
    }

    Summary backUp(Backups backups) throws IOException {
        cuts = 0;
        fetchedBytes = 0;
        nowMs += 1_000;
        return BackupRun.create(
                new BackupRun.Ports(backups, this, this, this, new Meter(this::nowMs), notes::add),
                new BackupRun.Choices(excluded::contains, bytesPerSecond, sizes));
    }

    /** Returns the batches that a backup has of a log. */
    public byte[] read(Summary backup, Log log) throws IOException {
        Catalog catalog = backups().load(backup.id());
        BlockReader reader = backups()
                .read(catalog, log.id, catalog.contents().logs().get(log.id).start());
        List<ByteBuffer> blocks = new ArrayList<>();
        for (PackBlock block = reader.next(); block != null; block = reader.next()) {
            blocks.add(block.batches());
        }
        return joined(blocks);
    }

    /** Returns the ids of the backups that do not pass {@code verify}. */
    public List<String> damaged() throws IOException {
        Verifier verifier = new Verifier(backups(), this, new Meter(this::nowMs));
        List<Verifier.Verdict> verdicts = verifier.verifyAll();
        verifier.markDamage();
        return verdicts.stream()
                .filter(verdict -> !verdict.damage().isEmpty())
                .map(Verifier.Verdict::id)
                .toList();
    }

    public List<String> files(String folder) throws IOException {
        return store.list(folder).stream().map(Store.Entry::name).sorted().toList();
    }

    /** Makes all calls of the store fail after this many, which leaves the store as a kill does. */
    public void killAfter(int calls) {
        AtomicInteger left = new AtomicInteger(calls);
        store.before((call, name) -> {
            if (left.getAndDecrement() <= 0) {
                throw new StoreException(StoreException.Kind.UNAVAILABLE, "killed");
            }
        });
    }

    public void revive() {
        store.before((call, name) -> {});
    }

    private static byte[] joined(Collection<ByteBuffer> parts) {
        ByteBuffer all = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> all.put(part.duplicate()));
        return all.array();
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public ClusterImage image(long leastIndex) {
        return image;
    }

    @Override
    public Map<String, String> topicDefaults(List<String> topics) {
        return Map.of("retention.ms", "1000");
    }

    @Override
    public Map<PartitionId, Long> logSizes(ClusterImage at) {
        return logs.values().stream().collect(Collectors.toMap(log -> log.id, log -> (long) log.bytes().length));
    }

    @Override
    public Cut cut() {
        beforeCuts.run();
        List<Cut.End> ends = logs.values().stream()
                .filter(log -> image.partition(log.id) != null)
                .map(log -> new Cut.End(
                        log.id, log.epochs.latestEpoch(), log.start, log.end, log.epochs.epochAt(log.end - 1)))
                .toList();
        cuts++;
        Optional.ofNullable(afterCuts.poll()).ifPresent(Runnable::run);
        return new Cut(nowMs, image.index(), ends, List.of(), offsets, unreadGroups, problems, 3, 1);
    }

    @Override
    public CompletableFuture<AbstractResponse> send(int broker, AbstractRequest.Builder<?> builder) {
        FetchRequestData request = (FetchRequestData) builder.build().data();
        FetchResponseData response = new FetchResponseData();
        int bytes = 0;
        for (FetchRequestData.FetchTopic topic : request.topics()) {
            PartitionData row = logs.get(KafkaIds.topicId(topic.topicId()))
                    .read(topic.partitions().get(0), request.maxBytes() - bytes, bytes == 0);
            bytes += FetchResponse.recordsSize(row);
            response.responses()
                    .add(new FetchResponseData.FetchableTopicResponse()
                            .setTopicId(topic.topicId())
                            .setPartitions(List.of(row)));
        }
        fetchedBytes += bytes;
        return CompletableFuture.completedFuture(FetchResponse.of(response));
    }

    @Override
    public void poll(long longestMs) {
        sleep(longestMs + 1);
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public void sleep(long ms) {
        nowMs += ms;
        Futures.getUnchecked(start(meanwhile));
    }

    @Override
    public long random() {
        return ++drawn;
    }

    @Override
    public String process() {
        return "scripted";
    }

    @Override
    public boolean hasEnded(String process) {
        return false;
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }
}
