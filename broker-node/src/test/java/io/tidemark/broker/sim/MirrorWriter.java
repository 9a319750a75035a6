package io.tidemark.broker.sim;

import io.tidemark.broker.sim.judge.JudgedLog;
import io.tidemark.broker.sim.judge.JudgedTransaction;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Writes to the mirrored topics of one cluster, whatever their mode, with acks=all and a producer id from that cluster. An
 * idempotent writer may repeat a batch at the twin after a switch. A writer that gives up asks for a new id or epoch.
 */
final class MirrorWriter {
    static final String TRANSACTIONAL_ID = "mirrored";

    private static final int NODE = 295;
    private static final int ATTEMPTS = 6;

    private final Simulation sim;
    private final MirrorWork work;
    private final boolean transactional;
    private final Chance chance;
    private final TransactionRequests requests;

    /** By name, as in Kafka's producer: a topic that is copied anew has another id, and the same producers. */
    private final Map<String, Integer> sequences = new HashMap<>();

    private Identity identity = Identity.NONE;
    private boolean inTransaction;
    /** The transaction of the next batch; null for a writer without transactions. */
    private JudgedTransaction transaction;

    private boolean idle;

    MirrorWriter(Simulation sim, boolean transactional, Chance chance) {
        this.sim = sim;
        this.work = sim.mirrors();
        this.transactional = transactional;
        this.chance = chance;
        this.requests = new TransactionRequests(transactional ? TRANSACTIONAL_ID : null, true);
    }

    boolean idle() {
        return idle;
    }

    void next() {
        sim.queue().after(chance.between(10_000, 250_000), this::step);
    }

    private void step() {
        Side side = work.side(sim.clusterId());
        List<MirroredRecords> targets = work.partitions(side);
        if (inTransaction && (chance.oneIn(3) || !work.writing())) {
            end();
        } else if (!work.writing()) {
            idle = true;
        } else if (targets.isEmpty()
                || (side == work.copy && (work.copyIsSpared || (side != work.primary() && !chance.oneIn(10))))) {
            next();
        } else if (identity.equals(Identity.NONE)) {
            init();
        } else {
            write(chance.of(targets));
        }
    }

    private void init() {
        send(sim, coordinator(), requests.init(Identity.NONE, 3_000), response -> {
            if (TransactionRequests.errorOf(response) == Errors.NONE) {
                InitProducerIdResponseData data = ((InitProducerIdResponse) response).data();
                work.checks.producerIdGiven(sim, data.producerId());
                goOnAs(new Identity(data.producerId(), data.producerEpoch()));
            } else {
                next();
            }
        });
    }

    private void end() {
        boolean commit = !chance.oneIn(4);
        transaction.asksFor(commit);
        send(sim, coordinator(), requests.end(identity, commit), response -> {
            if (response instanceof EndTxnResponse ended && ended.error() == Errors.NONE) {
                transaction.told();
                goOnAs(new Identity(ended.data().producerId(), ended.data().producerEpoch()));
            } else {
                goOnAs(Identity.NONE);
            }
        });
    }

    private void goOnAs(Identity next) {
        identity = next;
        inTransaction = false;
        transaction = transactional ? new JudgedTransaction("of " + next + " in " + sim.clusterId()) : null;
        sequences.clear();
        next();
    }

    private int coordinator() {
        return transactional
                ? sim.transactions().coordinatorOf(TRANSACTIONAL_ID).leader()
                : chance.between(1, sim.profile().brokers());
    }

    private void write(MirroredRecords target) {
        SimpleRecord[] records = work.nextRecords(chance);
        int sequence =
                sequences.merge(target.topic + "-" + target.history.id().partition(), records.length, Integer::sum)
                        - records.length;
        MemoryRecords batch = transactional
                ? MemoryRecords.withTransactionalRecords(
                        Compression.NONE, identity.id(), identity.epoch(), sequence, records)
                : MemoryRecords.withIdempotentRecords(
                        Compression.NONE, identity.id(), identity.epoch(), sequence, records);
        judged(target).ifPresent(log -> log.sent(batch, transaction));
        attempt(sim, target, batch.buffer(), ATTEMPTS);
    }

    private Optional<JudgedLog> judged(MirroredRecords target) {
        return sim.witness().log(target.topic, target.history.id());
    }

    private void attempt(Simulation cluster, MirroredRecords target, ByteBuffer batch, int left) {
        AbstractRequest request = requests.produce(
                new TransactionRequests.Target(target.topic, target.history.id()), Utils.toArray(batch));
        send(cluster, target.history.state().leader(), request, response -> {
            // Some answers are lost, so that batches which have arrived are repeated too.
            if (TransactionRequests.errorOf(response) == Errors.NONE && (transactional || !chance.oneIn(12))) {
                long offset = ((ProduceResponse) response)
                        .data()
                        .responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .get(0)
                        .baseOffset();
                target.acknowledged(
                        cluster, offset, StoredRecord.of(batch).get(0).value());
                judged(target).ifPresent(log -> log.acknowledged(MemoryRecords.readableRecords(batch), offset));
                inTransaction = transactional;
                next();
            } else if (left == 0 || !work.writing()) {
                goOnAs(Identity.NONE);
            } else {
                sim.queue().after(chance.between(50_000, 400_000), () -> repeat(cluster, target, batch, left - 1));
            }
        });
    }

    private void repeat(Simulation cluster, MirroredRecords target, ByteBuffer batch, int left) {
        for (MirroredRecords successor : work.partitions(work.copy)) {
            if (!transactional && !work.copyIsSpared && work.primary() == work.copy && successor.source == target) {
                work.saw("producer changes sides");
                attempt(work.copy.sim, successor, batch, left);
                return;
            }
        }
        attempt(cluster, target, batch, left);
    }

    private static void send(Simulation cluster, int broker, AbstractRequest request, Consumer<AbstractResponse> then) {
        new ClientConnection(cluster, NODE, Math.max(1, broker)).send(request, () -> {}, then);
    }
}
