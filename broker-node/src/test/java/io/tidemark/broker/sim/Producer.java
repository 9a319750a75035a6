package io.tidemark.broker.sim;

import io.tidemark.broker.sim.judge.JudgedLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.PartitionState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;

/**
 * Writes batches to one partition, each repeated until it is acknowledged, and records the acknowledgements. With
 * acks=all, it checks that an acknowledged batch was exposed at the offset in the response.
 */
final class Producer {
    private static final short VERSION = 13;
    private static final long TIMEOUT_MICROS = 3_000_000;
    private static final int SERVER_TIMEOUT_MS = 2_000;
    /** Position of the checksum in a batch. */
    private static final int CHECKSUM = 17;

    private static final Set<Errors> PASSING = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
            Errors.REQUEST_TIMED_OUT,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.UNKNOWN_TOPIC_OR_PARTITION);

    private final Simulation sim;
    private final int node;
    private final PartitionId partition;
    private final Optional<JudgedLog> judged;
    private final short acks;
    private final boolean idempotent;
    private final Chance chance;
    private short epoch;
    private int sequence;
    private int count;
    private byte[] batch;
    private int number;
    private int attempt;
    private int target = 1;
    private int leaderEpoch;
    private boolean stopping;
    private long acknowledgedBatches;

    /** The last batch that was acknowledged with acks=all; null before the first. */
    private PartitionHistory.Batch previous;

    Producer(
            Simulation sim,
            int node,
            String topic,
            PartitionId partition,
            short acks,
            boolean idempotent,
            Chance chance) {
        this.sim = sim;
        this.node = node;
        this.partition = partition;
        this.judged = sim.witness().log(topic, partition);
        this.acks = acks;
        this.idempotent = idempotent;
        this.chance = chance;
    }

    PartitionId partition() {
        return partition;
    }

    long acknowledged() {
        return acknowledgedBatches;
    }

    boolean idle() {
        return batch == null;
    }

    void stop() {
        stopping = true;
    }

    void start() {
        sim.queue().after(chance.delay(1_000, 2 * sim.profile().thinkMicros()), () -> {
            if (!stopping && !history().deleted()) {
                batch = nextBatch();
                send();
            }
        });
    }

    private PartitionHistory history() {
        return sim.checks().history(partition);
    }

    private byte[] nextBatch() {
        number++;
        count = sim.compacts() ? 1 : chance.between(1, 4);
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[chance.between(12, 120)];
            byte[] name = ("p" + node + "-" + number + "." + i).getBytes(StandardCharsets.UTF_8);
            System.arraycopy(name, 0, value, 0, Math.min(name.length, value.length));
            long timeMs = sim.timestampMs();
            records[i] = sim.compacts()
                    ? new SimpleRecord(
                            timeMs,
                            ("key-" + chance.between(1, 20)).getBytes(StandardCharsets.UTF_8),
                            chance.oneIn(8) ? null : value)
                    : new SimpleRecord(timeMs, value);
        }
        MemoryRecords built = idempotent
                ? MemoryRecords.withIdempotentRecords(Compression.NONE, node, epoch, sequence, records)
                : MemoryRecords.withRecords(Compression.NONE, records);
        byte[] bytes = new byte[built.sizeInBytes()];
        built.buffer().duplicate().get(bytes);
        history().sent(ByteBuffer.wrap(bytes).getInt(CHECKSUM));
        if (idempotent) {
            judged.ifPresent(log -> log.sent(built, null));
        }
        return bytes;
    }

    /** Copies the batch for each attempt, because the broker writes offsets and epochs into it. */
    private ProduceRequest request() {
        ProduceRequestData data = new ProduceRequestData().setAcks(acks).setTimeoutMs(SERVER_TIMEOUT_MS);
        ProduceRequestData.TopicProduceData topic = new ProduceRequestData.TopicProduceData()
                .setTopicId(
                        new Uuid(partition.topicId().high(), partition.topicId().low()));
        topic.partitionData()
                .add(new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition.partition())
                        .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(batch.clone()))));
        data.topicData().add(topic);
        return new ProduceRequest.Builder(VERSION, VERSION, data).build(VERSION);
    }

    private MemoryRecords records() {
        return MemoryRecords.readableRecords(ByteBuffer.wrap(batch));
    }

    private void send() {
        if (batch == null) {
            return;
        }
        int mine = ++attempt;
        int to = target;
        ProduceRequest request = request();
        if (!idempotent) {
            judged.ifPresent(log -> log.sent(records(), null));
        }
        Network.Fate fate = sim.network().fate(node, to);
        if (fate != Network.Fate.LOST) {
            long delay = fate == Network.Fate.LATE
                    ? sim.network().lateness()
                    : sim.network().delay(node, to);
            sim.queue().after(delay, () -> {
                Process there = sim.machine(to).process();
                if (there == null || !there.answers()) {
                    back(mine, () -> failed(mine));
                    return;
                }
                there.serve(there.anyLoop(), request, response -> {
                    if (fate == Network.Fate.DELIVERED || fate == Network.Fate.TWICE) {
                        back(mine, () -> answered(mine, response));
                    }
                });
            });
        }
        sim.queue().after(TIMEOUT_MICROS, () -> failed(mine));
    }

    private void back(int mine, Runnable then) {
        sim.queue().after(sim.network().delay(target, node), () -> {
            if (mine == attempt) {
                then.run();
            }
        });
    }

    private void failed(int mine) {
        if (history().deleted()) {
            // The topic was deleted, so the last batch does not matter any more.
            batch = null;
        }
        if (mine == attempt && batch != null) {
            attempt++;
            retarget();
            sim.queue().after(chance.delay(10_000, 200_000), this::send);
        }
    }

    private void retarget() {
        Machine asked = sim.machine(chance.between(1, sim.profile().brokers()));
        PartitionState state =
                asked.process() == null ? null : asked.process().image().partition(partition);
        if (state != null && state.hasLeader() && state.leaderEpoch() >= leaderEpoch) {
            // Like real clients, never go back to a leader of an earlier epoch.
            leaderEpoch = state.leaderEpoch();
            target = state.leader();
        }
    }

    private void answered(int mine, AbstractResponse response) {
        if (batch == null || history().deleted()) {
            // An acknowledgement means nothing after the topic was deleted.
            batch = null;
            return;
        }
        if (response == null) {
            if (acks == 0) {
                done();
            } else {
                failed(mine);
            }
            return;
        }
        ProduceResponseData.PartitionProduceResponse row = ((ProduceResponse) response)
                .data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0);
        Errors error = Errors.forCode(row.errorCode());
        if (error == Errors.NONE) {
            sim.trace().note("ack", node, partition.partition(), acks, row.baseOffset());
            if (acks == -1) {
                judged.ifPresent(log -> log.acknowledged(records(), row.baseOffset()));
                acknowledged(row.baseOffset());
            }
            done();
        } else if (PASSING.contains(error)) {
            sim.trace().note("not taken", node, partition.partition(), target, error.name());
            failed(mine);
        } else if (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER && forgiven()) {
            // Earlier batches are lost, so start a new producer epoch.
            epoch++;
            sequence = 0;
            batch = nextBatch();
            failed(mine);
        } else {
            sim.checks()
                    .breached(new Violation(
                            "unexpected error", "producer " + node + " is told " + error + " " + row.errorMessage()));
        }
    }

    /**
     * Returns true if the batch before may be lost, which makes the next one out of order: after acks=0 or acks=1, if a
     * loss names it, or after a restore that was noticed too late.
     */
    private boolean forgiven() {
        return acks != -1
                || (previous != null && history().losses().excuse(previous))
                || sim.checks().restores().mayBeTooLate(partition);
    }

    /** I2, I3: an acknowledged batch was exposed at that offset with that content. */
    private void acknowledged(long base) {
        PartitionHistory history = history();
        previous = history.acknowledged(
                history.writtenAt(base, ByteBuffer.wrap(batch).getInt(CHECKSUM)));
        if (previous == null) {
            sim.checks()
                    .breached(new Violation(
                            "I2",
                            "producer " + node + " partition " + partition.partition() + " batch " + number
                                    + " is acknowledged at " + base + ", exposed there is " + history.exposedAt(base)));
        } else {
            sim.acknowledged(history, previous, () -> false);
        }
    }

    private void done() {
        acknowledgedBatches++;
        sequence += count;
        batch = null;
        start();
    }
}
