package io.tidemark.broker.sim;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.core.cut.Notes;
import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.broker.core.transaction.OffsetCommitOrder;
import io.tidemark.broker.core.transaction.Producer;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.ClientBatch;
import io.tidemark.broker.partition.MarkListener;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.TransactionWrites;
import io.tidemark.broker.partition.TransactionalWrite;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.Cut;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Stands in for Kafka's group coordinator, which has threads of its own. It uses the one partition of
 * {@code __consumer_offsets} as {@code StateWriter} and {@code PlaybackLoader} do: it serves once its log is
 * replicated, appends one batch at a time in the order of arrival, and answers at the high watermark.
 *
 * <p>Each application has a group of its own name. Its "offset" is the number of the transaction that commits it.
 */
final class GroupStandIn implements ApiHandler, TransactionContext.GroupMarkers {
    static final String TOPIC = Topic.GROUP_METADATA_TOPIC_NAME;
    private static final short NEW_CLIENT_VERSION = 5;

    /** A consumer group and a share group that have always read all exposed records. Only cuts ask for them. */
    private static final String READER = "reader";

    private static final String QUEUE = "queue";

    private interface Appender {
        void append(TransactionWrites writes, ClientBatch batch, int leaderEpoch);
    }

    private final Simulation sim;
    private final Process process;
    private final Partitions partitions;
    private final Chance chance;

    /** Null unless this broker's metadata names it as the leader. */
    private Shard shard;

    GroupStandIn(Simulation sim, Process process, Partitions partitions, Chance chance) {
        this.sim = sim;
        this.process = process;
        this.partitions = partitions;
        this.chance = chance;
    }

    static Optional<PartitionState> partition(ClusterImage image) {
        return Optional.ofNullable(image.topic(TOPIC)).map(topic -> topic.partition(0));
    }

    void published(ClusterImage image) {
        PartitionState state = partition(image).orElse(null);
        if (state == null || state.leader() != process.id()) {
            shard = null;
        } else if (shard == null || shard.epoch != state.leaderEpoch()) {
            Shard loading = new Shard(state.id(), state.leaderEpoch());
            shard = loading;
            loading.onLoop(host -> host.coordinator().addMarkListener(loading.epoch, loading), loading::retired);
        }
    }

    @Override
    public void handle(Call call) {
        TxnOffsetCommitRequest request = (TxnOffsetCommitRequest) call.body();
        TxnOffsetCommitRequestData data = request.data();
        Consumer<ErrorCode> respond = error -> partitions
                .loop(call.loopIndex())
                .execute(() -> call.respond(new TxnOffsetCommitResponse(
                        TxnOffsetCommitRequest.getErrorResponse(data, Errors.forCode(error.clientCode())))));
        Shard asked = shard;
        Producer producer = new Producer(data.producerId(), data.producerEpoch());
        boolean newClient = request.version() >= NEW_CLIENT_VERSION;
        if (asked == null || !newClient && asked.order.isLate(producer, call.connectionId())) {
            respond.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            return;
        }
        TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition row =
                data.topics().get(0).partitions().get(0);
        BatchContent.Data value = new BatchContent.Data((int) row.committedOffset(), row.partitionIndex());
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                data.producerId(),
                data.producerEpoch(),
                0,
                new SimpleRecord(sim.wallMs(), Utils.utf8(data.groupId()), value.value()));
        Consumer<ErrorCode> registered = error -> {
            if (error == ErrorCode.NONE) {
                ClientTransaction transaction = sim.transactions().checks().transaction(value.transaction());
                sim.witness().log(TOPIC, asked.id).ifPresent(log -> log.sent(records, transaction.judged));
                write(records, TransactionWrites::appendOffsets, respond);
            } else {
                respond.accept(error);
            }
        };
        TransactionalWrite write = new TransactionalWrite(data.transactionalId(), newClient, Long.MAX_VALUE);
        asked.onLoop(
                host -> host.transactions().register(producer, write, registered),
                () -> respond.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }

    @Override
    public void end(int partition, Marker sent, Consumer<ErrorCode> then) {
        // Kafka's coordinator does not pass the offset of the decision on.
        Marker marker = new Marker(
                sent.producer(), sent.commit(), sent.coordinatorEpoch(), sent.newClient(), Marker.NO_DECISION);
        ControlRecordType type = marker.commit() ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        write(
                MemoryRecords.withEndTransactionMarker(
                        sim.wallMs(),
                        marker.producer().id(),
                        marker.producer().epoch(),
                        new EndTransactionMarker(type, marker.coordinatorEpoch())),
                (writes, batch, epoch) -> writes.appendOffsetsMarker(batch, marker, epoch),
                error -> then.accept(error == ErrorCode.NONE ? error : ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }

    private void write(MemoryRecords records, Appender appender, Consumer<ErrorCode> then) {
        if (shard == null || !shard.serves) {
            then.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        } else {
            shard.add(new Write(shard, records.buffer(), appender, then));
        }
    }

    static boolean isReader(String group) {
        return group.equals(READER) || group.equals(QUEUE);
    }

    /** W4: reads the offsets for a cut. Each has the true number as its metadata, because a cut may lower offsets. */
    CompletableFuture<Notes.Groups> read(boolean share) {
        return CompletableFuture.supplyAsync(
                () -> shard == null || !shard.serves
                        ? Notes.Groups.NONE
                        : new Notes.Groups(Map.of(0, shard.epoch), offsets(share)),
                process.pool(5_000));
    }

    private List<Cut.GroupOffsets> offsets(boolean share) {
        List<Cut.GroupOffsets> offsets = new ArrayList<>();
        for (TopicState topic : process.image().topics().values()) {
            List<Cut.Offset> ends = new ArrayList<>();
            for (PartitionState state : topic.partitions()) {
                long end = sim.checks().history(state.id()).end();
                ends.add(new Cut.Offset(state.id().partition(), end, -1, String.valueOf(end)));
            }
            offsets.add(new Cut.GroupOffsets(share ? QUEUE : READER, share, topic.id(), ends));
        }
        Map<String, Integer> committed = new TreeMap<>();
        for (TransactionScan.Span span :
                sim.transactions().checks().scan(shard.id).spans()) {
            if (!share && span.committed && span.marker < shard.highWatermark) {
                committed.put(span.owner.id, span.owner.number);
            }
        }
        committed.forEach((group, number) -> offsets.add(new Cut.GroupOffsets(
                group, false, sim.topic().id(), List.of(new Cut.Offset(0, 0, -1, number.toString())))));
        return offsets;
    }

    /** T5.4: returns the committed offset of each group, from the files of one replica. */
    static Map<String, Integer> load(Machine machine, PartitionId partition) {
        Map<String, Integer> committed = new TreeMap<>();
        Map<Long, Map<String, Integer>> pending = new HashMap<>();
        Path directory = machine.folder(machine.process().host(partition));
        for (Path file : machine.segments(directory)) {
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(machine.file(file)).batches()) {
                for (Record record : batch) {
                    if (batch.isControlBatch()) {
                        Map<String, Integer> ended = pending.remove(batch.producerId());
                        if (ended != null && ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT) {
                            committed.putAll(ended);
                        }
                    } else {
                        (batch.isTransactional()
                                        ? pending.computeIfAbsent(batch.producerId(), id -> new HashMap<>())
                                        : committed)
                                .put(
                                        Utils.utf8(record.key()),
                                        BatchContent.Data.of(record).transaction());
                    }
                }
            }
        }
        return committed;
    }

    /** The coordinator of one leader epoch. */
    private final class Shard implements MarkListener {
        private final PartitionId id;
        private final int epoch;
        private final OffsetCommitOrder order = new OffsetCommitOrder(process.newestConnection());
        private final ArrayDeque<Write> unwritten = new ArrayDeque<>();
        private final ArrayDeque<Write> unreplicated = new ArrayDeque<>();
        private long highWatermark;
        private boolean serves;
        private boolean retired;

        private Shard(PartitionId id, int epoch) {
            this.id = id;
            this.epoch = epoch;
        }

        private void onLoop(Consumer<PartitionHost> task, Runnable missing) {
            partitions
                    .loopOf(id)
                    .post(() -> Optional.ofNullable(process.host(id)).ifPresentOrElse(task, missing));
        }

        private void add(Write write) {
            unwritten.add(write);
            if (unwritten.size() == 1) {
                appendNext();
            }
        }

        private void appendNext() {
            Write next = unwritten.peek();
            if (next != null) {
                process.later(
                        chance.delay(20, 5_000),
                        () -> onLoop(
                                host -> next.appender.append(host.transactions(), next, epoch),
                                () -> appended(ErrorCode.NOT_LEADER_OR_FOLLOWER, -1)));
            }
        }

        private void appended(ErrorCode error, long offset) {
            Write write = unwritten.poll();
            appendNext();
            if (error != ErrorCode.NONE || retired) {
                write.then.accept(retired ? ErrorCode.NOT_LEADER_OR_FOLLOWER : error);
            } else {
                write.offset = offset;
                unreplicated.add(write);
                reached(highWatermark);
            }
        }

        @Override
        public void reached(long offset) {
            highWatermark = offset;
            serves = serves || offset >= process.host(id).replica().logEnd();
            while (!unreplicated.isEmpty() && unreplicated.peek().offset < offset) {
                unreplicated.poll().replicated();
            }
        }

        @Override
        public void retired() {
            retired = true;
            serves = false;
            while (!unreplicated.isEmpty()) {
                unreplicated.poll().then.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            }
        }
    }

    private final class Write extends BuiltBatch {
        private final MemoryRecords records;
        private final Shard owner;
        private final Appender appender;
        private final Consumer<ErrorCode> then;
        private long offset;

        private Write(Shard owner, ByteBuffer bytes, Appender appender, Consumer<ErrorCode> then) {
            super(bytes);
            this.records = MemoryRecords.readableRecords(bytes.duplicate());
            this.owner = owner;
            this.appender = appender;
            this.then = then;
            sim.checks().history(owner.id).sent(header().crc());
        }

        /** The coordinator is the producer of its log, so it is the client that the judge listens to. */
        private void replicated() {
            if (!records.firstBatch().isControlBatch()) {
                sim.witness().log(TOPIC, owner.id).ifPresent(log -> log.acknowledged(records, offset));
            }
            then.accept(ErrorCode.NONE);
        }

        @Override
        public void answered(ErrorCode error, long baseOffset, long logStart, String message, RefusedException cause) {
            owner.appended(error, baseOffset);
        }
    }
}
