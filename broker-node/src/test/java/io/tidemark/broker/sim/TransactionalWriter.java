package io.tidemark.broker.sim;

import io.tidemark.broker.sim.judge.JudgedLog;
import io.tidemark.broker.storage.log.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Sends the writes of one producer to one partition: several batches at a time, or one offset commit after the other.
 * It repeats them until they are acknowledged or refused, or until its patience ends.
 */
final class TransactionalWriter {
    private static final Set<Errors> RETRIABLE = EnumSet.of(
            Errors.NETWORK_EXCEPTION,
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
            Errors.REQUEST_TIMED_OUT,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.CONCURRENT_TRANSACTIONS);

    /** @param batch null for an offset commit */
    private record Write(BatchContent.Data content, byte[] batch) {}

    private final Simulation sim;
    private final TransactionRequests requests;
    private final TransactionRequests.Target target;
    private final Route route;
    private final Chance chance;
    private final ArrayDeque<Write> unacknowledged = new ArrayDeque<>();
    private Identity producer = Identity.NONE;
    private int sequence;
    private int writes;

    TransactionalWriter(
            Simulation sim, int node, TransactionRequests requests, TransactionRequests.Target target, Chance chance) {
        this.sim = sim;
        this.requests = requests;
        this.target = target;
        this.route = new Route(sim, node, target.id(), chance);
        this.chance = chance;
    }

    /**
     * @param attempts after this many, {@code then} receives REQUEST_TIMED_OUT
     * @param then receives NONE when all writes are acknowledged
     */
    void write(ClientTransaction transaction, int count, int attempts, Consumer<Errors> then) {
        if (!transaction.producer.equals(producer)) {
            producer = transaction.producer;
            sequence = 0;
        }
        unacknowledged.clear();
        for (int i = 0; i < count; i++) {
            BatchContent.Data content = new BatchContent.Data(transaction.number, writes++);
            unacknowledged.add(new Write(content, target.holdsOffsets() ? null : batchOf(content, transaction)));
        }
        attempt(transaction, attempts, then);
    }

    private byte[] batchOf(BatchContent.Data content, ClientTransaction transaction) {
        SimpleRecord[] records = new SimpleRecord[sim.compacts() ? 1 : chance.between(1, 3)];
        for (int i = 0; i < records.length; i++) {
            records[i] =
                    new SimpleRecord(sim.timestampMs(), Utils.utf8("key-" + chance.between(1, 20)), content.value());
        }
        ByteBuffer batch = MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producer.id(), producer.epoch(), sequence, records)
                .buffer();
        sequence += records.length;
        sim.checks().history(target.id()).sent(BatchHeader.read(batch, 0).crc());
        judged().ifPresent(log -> log.sent(MemoryRecords.readableRecords(batch), transaction.judged));
        return Utils.toArray(batch);
    }

    private Optional<JudgedLog> judged() {
        return sim.witness().log(target.topic(), target.id());
    }

    /** An old client names the topic, so its answer may come from a later topic of that name. */
    private void acknowledged(byte[] batch, ProduceResponse response) {
        long offset = response.data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .baseOffset();
        if (requests.newClient() || !sim.transactions().mayBeReplaced(target)) {
            judged().ifPresent(log -> log.acknowledged(MemoryRecords.readableRecords(ByteBuffer.wrap(batch)), offset));
        }
    }

    private void attempt(ClientTransaction transaction, int attempts, Consumer<Errors> then) {
        List<Write> sent = target.holdsOffsets() ? List.of(unacknowledged.peek()) : List.copyOf(unacknowledged);
        List<Errors> errors = new ArrayList<>();
        ClientConnection connection = route.connection();
        int broker = route.leader();
        for (Write write : sent) {
            AbstractRequest request = write.batch() == null
                    ? requests.commitOffsets(producer, write.content())
                    : requests.produce(target, write.batch());
            Runnable arrives = () -> sim.transactions().situations().arrives(broker, request, transaction);
            connection.send(request, arrives, response -> {
                Errors error = TransactionRequests.errorOf(response);
                errors.add(error);
                sim.trace()
                        .note(
                                "write",
                                transaction.number,
                                target.topic(),
                                target.id().partition(),
                                error.name());
                if (error == Errors.NONE && response instanceof ProduceResponse produced) {
                    acknowledged(write.batch(), produced);
                }
                if (error == Errors.NONE && !sim.transactions().mayBeReplaced(target)) {
                    sim.transactions().checks().acknowledged(target.id(), write.content());
                }
                if (errors.size() == sent.size()) {
                    answered(transaction, errors, attempts - 1, then);
                }
            });
        }
    }

    /** Only the first error counts: the batches behind a failed one are out of order, and are sent again. */
    private void answered(ClientTransaction transaction, List<Errors> errors, int attempts, Consumer<Errors> then) {
        for (Errors error : errors) {
            if (error == Errors.NONE) {
                unacknowledged.poll();
                continue;
            }
            sim.transactions().situations().refused(error);
            if (!RETRIABLE.contains(error)) {
                then.accept(error);
            } else if (attempts == 0 || sim.checks().history(target.id()).deleted()) {
                then.accept(Errors.REQUEST_TIMED_OUT);
            } else {
                route.retry(() -> attempt(transaction, attempts, then));
            }
            return;
        }
        if (unacknowledged.isEmpty()) {
            then.accept(Errors.NONE);
        } else {
            attempt(transaction, attempts + 1, then);
        }
    }
}
