package io.tidemark.broker.sim;

import com.google.common.collect.Iterables;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.sim.judge.Delivery;
import io.tidemark.broker.sim.judge.JudgedLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Reads one partition for the judge and the queues, as a consumer with {@code read_committed} does, from its start to
 * its end. A consumer misses a tombstone that compaction removes while it reads, so a compacted log is read until two
 * passes agree.
 */
final class LastReader {
    private static final int NODE = 289;
    private static final int MAX_BYTES = 1 << 20;
    private static final long RETRY_MICROS = 100_000;

    private final Simulation sim;
    private final String topic;
    private final PartitionId id;
    private final Optional<JudgedLog> log;
    private List<Delivery> pass = new ArrayList<>();
    private List<Delivery> passBefore;
    private long offset;
    private Errors lastError = Errors.NONE;
    private boolean done;

    private LastReader(Simulation sim, String topic, PartitionId id) {
        this.sim = sim;
        this.topic = topic;
        this.id = id;
        this.log = sim.witness().log(topic, id);
    }

    /** Starts a reader for each partition that the judge or a queue needs. The cluster must be at rest. */
    static List<LastReader> startAll(Simulation sim) {
        List<LastReader> readers = new ArrayList<>();
        for (TopicState topic : sim.topics()) {
            if (!topic.hidden() && !topic.name().equals(TransactionContext.TOPIC)) {
                topic.partitions().forEach(state -> readers.add(new LastReader(sim, topic.name(), state.id())));
            }
        }
        readers.removeIf(reader -> reader.log.isEmpty() && !sim.queues().workOn(reader.id));
        readers.forEach(LastReader::fetch);
        return readers;
    }

    boolean done() {
        return done;
    }

    @Override
    public String toString() {
        return "the last reader of " + topic + "-" + id.partition() + " at " + offset + " after " + lastError;
    }

    private void fetch() {
        int leader = sim.controllers().newest().partition(id).leader();
        FetchRequest request =
                new ConsumerSession(leader, IsolationLevel.READ_COMMITTED).only(topic, id, offset, MAX_BYTES);
        new ClientConnection(sim, NODE, Math.max(1, leader)).send(request, () -> {}, response -> {
            if (response instanceof FetchResponse answer
                    && !answer.data().responses().isEmpty()) {
                answered(answer.data().responses().get(0).partitions().get(0));
            } else {
                sim.queue().after(RETRY_MICROS, this::fetch);
            }
        });
    }

    private void answered(FetchResponseData.PartitionData row) {
        long before = offset;
        lastError = Errors.forCode(row.errorCode());
        if (lastError == Errors.OFFSET_OUT_OF_RANGE) {
            offset = Math.max(offset, row.logStartOffset());
        } else if (lastError == Errors.NONE) {
            MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(row);
            List<FetchResponseData.AbortedTransaction> aborted = row.abortedTransactions();
            pass.addAll(log.map(judged -> judged.received(offset, records, aborted))
                    .orElseGet(() -> Delivery.of(offset, records, aborted)));
            if (records.firstBatch() != null) {
                offset = Math.max(offset, Iterables.getLast(records.batches()).nextOffset());
            }
            if (offset >= row.highWatermark()) {
                passEnded();
                return;
            }
        }
        sim.queue().after(offset > before ? 0 : RETRY_MICROS, this::fetch);
    }

    private void passEnded() {
        done = pass.equals(passBefore) || !(sim.compacts(topic) || topic.startsWith(MirrorWork.COMPACTED));
        if (done) {
            log.ifPresent(judged -> judged.readWhole(pass));
            if (sim.queues() != null) {
                sim.queues().readWhole(id, pass);
            }
        } else {
            passBefore = pass;
            pass = new ArrayList<>();
            offset = 0;
            fetch();
        }
    }
}
