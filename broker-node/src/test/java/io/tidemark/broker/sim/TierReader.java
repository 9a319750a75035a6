package io.tidemark.broker.sim;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierPointer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Reads the replicas of one broker across both tiers, whether they lead or follow, and asks leaders for timestamps. It
 * jumps between offsets while the faults go on. At rest it reads each leader, and some followers, from start to end.
 */
final class TierReader {
    private static final long TIMEOUT_MICROS = 1_500_000;

    private final Simulation sim;
    private final int broker;
    private final Chance chance;
    private final List<StoredRecord> received = new ArrayList<>();
    /** The partitions that the last pass has not begun; null before that pass. */
    private ArrayDeque<PartitionId> remaining;

    private PartitionHistory history;
    private long offset;
    private long purgedAtStart;
    private int attempt;
    private Errors lastError;

    TierReader(Simulation sim, int broker, Chance chance) {
        this.sim = sim;
        this.broker = broker;
        this.chance = chance;
    }

    /** True once the last pass is over. */
    boolean done() {
        return history == null;
    }

    @Override
    public String toString() {
        return "the reader of broker " + broker
                + (done() ? "" : " " + history.id() + " at " + offset + " after " + lastError);
    }

    /** Begins the last pass. The cluster must be at rest. */
    void readEverything() {
        remaining = new ArrayDeque<>(replicas());
        remaining.removeIf(id -> sim.checks().history(id).state().leader() != broker && !chance.oneIn(4));
        history = null;
        next();
    }

    private List<PartitionId> replicas() {
        return sim.tier().partitions().stream()
                .filter(state -> state.replicas().contains(broker))
                .map(PartitionState::id)
                .filter(id -> sim.checks().newest().topic(id.topicId()) != null
                        && sim.checks().history(id).uploadedTo > 0)
                .toList();
    }

    void next() {
        int mine = ++attempt;
        if (remaining == null) {
            sim.faultAfter(chance.delay(50_000, 1_500_000), () -> {
                List<PartitionId> replicas = history == null || chance.oneIn(3) ? replicas() : List.of();
                if (!replicas.isEmpty()) {
                    history = sim.checks().history(chance.of(replicas));
                    int localStart = (int)
                            sim.checks().newest().tier().pointer(history.id()).localStart();
                    offset = chance.between(chance.oneIn(2) ? 0 : Math.max(0, localStart - 8), localStart);
                }
                fetch(mine);
            });
            return;
        }
        if (history != null && offset >= history.end()) {
            hasReadAll();
            history = null;
        }
        if (history == null && !remaining.isEmpty()) {
            history = sim.checks().history(remaining.poll());
            offset = 0;
            purgedAtStart = history.purgedRemotelyTo;
            received.clear();
        }
        if (history != null) {
            sim.queue().after(lastError == Errors.NONE ? 1_000 : 50_000, () -> fetch(mine));
        }
    }

    private void fetch(int mine) {
        Process there = sim.machine(broker).process();
        PartitionHost host = there == null || !there.answers() || history == null ? null : there.host(history.id());
        if (host == null || host.failed() || host.replica() == null) {
            next();
            return;
        }
        if (host.replica().leads() && chance.oneIn(4)) {
            new TimeSearch(sim, history, there, host.name()).ask(chance);
        }
        TierPointer pointer = host.pointer();
        boolean cold = offset < host.log().localStartOffset();
        int maxBytes = remaining == null ? chance.between(1, 2_000) : 16 << 10;
        FetchRequest request = new ConsumerSession(broker).only(host.name().topic(), history.id(), offset, maxBytes);
        there.serve(there.anyLoop(), request, response -> {
            FetchResponse answer = (FetchResponse) SimLink.inMemory(response);
            if (mine == attempt) {
                if (answer != null && !answer.data().responses().isEmpty() && !history.deleted()) {
                    answered(answer.data().responses().get(0).partitions().get(0), host, pointer, cold);
                }
                next();
            }
        });
        sim.queue().after(TIMEOUT_MICROS, () -> {
            if (mine == attempt) {
                next();
            }
        });
    }

    private void answered(FetchResponseData.PartitionData row, PartitionHost host, TierPointer pointer, boolean cold) {
        lastError = Errors.forCode(row.errorCode());
        if (lastError == Errors.OFFSET_OUT_OF_RANGE) {
            if (cold
                    && offset >= history.deletedBelow()
                    && history.isReconciled(host.replica())
                    && offset < host.highWatermark()) {
                throw new Violation("H19", this + ": the log starts at " + history.deletedBelow());
            }
            offset = Math.max(offset, row.logStartOffset());
        }
        sim.tier().sawIf(cold && lastError == Errors.KAFKA_STORAGE_ERROR, "cold read fails");
        MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(row);
        List<? extends RecordBatch> batches = Lists.newArrayList(records.batches());
        // A bit of a segment may flip after the broker has verified its batch.
        if (batches.isEmpty() || (sim.decays() && !cold && remaining == null)) {
            return;
        }
        sim.witness().log(host.name().topic(), history.id()).ifPresent(log -> log.receivedUncommitted(offset, records));
        long to = Iterables.getLast(batches).nextOffset();
        List<StoredRecord> read = StoredRecord.within(StoredRecord.of(records.buffer()), offset, to);
        sim.tier().sawIf(cold, host.replica().leads() ? "cold read from a leader" : "cold read from a follower");
        if (sim.tier().compacts(history)) {
            isFromStore(read, pointer);
        } else if (read.stream().noneMatch(record -> history.losses().took(record.offset(), record.epoch()))) {
            compare(read, offset, to, false);
        } else if (history.unexplained(read) != null) {
            throw new Violation("readable", this + " gets " + history.unexplained(read) + ", which was never exposed");
        }
        received.addAll(read);
        offset = to;
    }

    /** H20: a record that compaction has removed from the store could outlive its tombstone. */
    private void isFromStore(List<StoredRecord> read, TierPointer pointer) {
        if (history.mirrored != null && pointer.compactedTo() == 0) {
            // Only the source has removed records so far, and a former leader may have fetched them before.
            return;
        }
        Set<Long> stored =
                sim.tier().checks.content(history.id(), pointer).records(offset, pointer.localStart()).stream()
                        .map(StoredRecord::offset)
                        .collect(Collectors.toSet());
        for (StoredRecord record : StoredRecord.within(read, pointer.remoteStart(), pointer.localStart())) {
            if (!stored.contains(record.offset())) {
                throw new Violation("H20", this + " gets " + record + ", which is gone under " + pointer);
            }
        }
    }

    private void hasReadAll() {
        boolean compacted = sim.tier().compacts(history);
        // As in Kafka, a reader that takes longer than delete.retention.ms may miss a tombstone or a marker.
        if (!compacted || purgedAtStart == history.purgedRemotelyTo) {
            compare(received, history.deletedBelow(), history.end(), compacted);
        }
    }

    private void compare(List<StoredRecord> read, long start, long to, boolean compacted) {
        long from = Math.max(start, history.comparableFrom());
        String difference =
                history.difference(history.records(from, to), StoredRecord.within(read, from, to), compacted);
        if (difference != null) {
            throw new Violation("readable", this + " " + difference);
        }
    }
}
