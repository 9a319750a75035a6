package io.tidemark.broker.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Reads with read_committed from the replicas of one broker, whether they lead or follow: a piece of one partition,
 * then of another. It drops records as Kafka's consumer does, and compares the result with a {@link TransactionScan}.
 */
final class CommittedReader {
    private static final long TIMEOUT_MICROS = 1_500_000;

    private record Entry(long producerId, long firstOffset) {}

    private final Simulation sim;
    private final int node;
    private final int broker;
    private final Chance chance;
    private final ConsumerSession session;

    /** The partitions that the last pass has not read to their ends; null before that pass. */
    private ArrayDeque<TransactionScan> remaining;

    private TransactionScan scan;
    private long offset;
    private int attempt;
    private boolean idle;

    CommittedReader(Simulation sim, int node, int broker, Chance chance) {
        this.sim = sim;
        this.node = node;
        this.broker = broker;
        this.chance = chance;
        this.session = new ConsumerSession(broker, IsolationLevel.READ_COMMITTED);
    }

    /** True if the reader has stopped, after the faults or after its last pass. */
    boolean idle() {
        return idle;
    }

    @Override
    public String toString() {
        return "the reader of broker " + broker + (scan == null ? "" : " " + scan.name + " at " + offset);
    }

    /** Reads every replica of the broker from its start to its end. The cluster must be at rest. */
    void readEverything() {
        remaining = new ArrayDeque<>(replicas());
        scan = null;
        next();
    }

    private List<TransactionScan> replicas() {
        return sim.transactions().targets().stream()
                .filter(target -> sim.controllers()
                        .newest()
                        .partition(target.id())
                        .replicas()
                        .contains(broker))
                .map(target -> sim.transactions().checks().scan(target.id()))
                .filter(found -> found != null && !found.history.deleted())
                .toList();
    }

    void next() {
        int mine = ++attempt;
        if (remaining != null) {
            while (!remaining.isEmpty() && (scan == null || offset >= scan.history.end())) {
                scan = remaining.poll();
                offset = scan.history.copiedTo();
            }
            idle = scan == null || offset >= scan.history.end();
        } else {
            idle = !sim.faultsGoOn();
            if (scan == null || chance.oneIn(4)) {
                List<TransactionScan> replicas = replicas();
                scan = replicas.isEmpty() ? null : chance.of(replicas);
                int end = scan == null ? 0 : (int) scan.history.end();
                offset = chance.between(chance.oneIn(2) ? 0 : Math.max(0, end - 8), end);
                offset = scan == null ? offset : Math.max(offset, scan.history.copiedTo());
            }
        }
        if (!idle) {
            long pause = remaining == null ? chance.delay(20_000, 800_000) : 1_000;
            sim.queue().after(pause, scan == null ? this::next : () -> fetch(mine));
        }
    }

    private void fetch(int mine) {
        Process there = sim.machine(broker).process();
        if (there == null || !there.answers()) {
            next();
            return;
        }
        int maxBytes = remaining == null && chance.oneIn(2) ? chance.between(1, 500) : 4 << 10;
        FetchRequest request = session.request(scan.name.topic(), scan.history.id(), offset, maxBytes);
        there.serve(session.loop(there), request, response -> {
            AbstractResponse inMemory = SimLink.inMemory(response);
            sim.queue().after(sim.network().delay(broker, node), () -> answered(mine, (FetchResponse) inMemory));
        });
        sim.queue().after(TIMEOUT_MICROS, () -> answered(mine, null));
    }

    private void answered(int mine, FetchResponse response) {
        if (mine != attempt) {
            return;
        }
        if (response == null) {
            session.failed();
        } else if (session.answered(response) && !response.data().responses().isEmpty()) {
            FetchResponseData.PartitionData row =
                    response.data().responses().get(0).partitions().get(0);
            if (row.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
                offset = Math.max(offset, row.logStartOffset());
            } else if (row.errorCode() == Errors.NONE.code()) {
                read(row);
            }
        }
        next();
    }

    private void read(FetchResponseData.PartitionData row) {
        List<RecordBatch> batches = new ArrayList<>();
        ((MemoryRecords) row.records()).batches().forEach(batches::add);
        if (batches.isEmpty()) {
            return;
        }
        sim.witness()
                .log(scan.name.topic(), scan.history.id())
                .ifPresent(log -> log.received(offset, (MemoryRecords) row.records(), row.abortedTransactions()));
        long from = Math.max(offset, batches.get(0).baseOffset());
        long to = batches.getLast().nextOffset();
        if (to > row.lastStableOffset() || row.lastStableOffset() > row.highWatermark()) {
            throw breach("stable offset", "has read up to " + to + ", stable is " + row.lastStableOffset());
        }
        // After a loss, replicas differ until they follow the new leader. One that has its batches does so.
        if (remaining != null
                || (scan.followed()
                        && scan.history.losses().precede(batches.get(0).partitionLeaderEpoch()))) {
            List<Entry> aborted = row.abortedTransactions().stream()
                    .map(entry -> new Entry(entry.producerId(), entry.firstOffset()))
                    .toList();
            checkRecords(batches, aborted, to);
            checkAbortedList(aborted, from, to);
            checkMarkersOf(aborted, batches, from, to);
        }
        offset = to;
    }

    /** T4.1: the consumer gets the committed records and no others. */
    private void checkRecords(List<RecordBatch> batches, List<Entry> aborted, long to) {
        PriorityQueue<Entry> coming = new PriorityQueue<>(Comparator.comparingLong(Entry::firstOffset));
        coming.addAll(aborted);
        Set<Long> dropping = new HashSet<>();
        Set<Long> received = new HashSet<>();
        for (RecordBatch batch : batches) {
            while (!coming.isEmpty() && coming.peek().firstOffset() <= batch.lastOffset()) {
                dropping.add(coming.poll().producerId());
            }
            for (Record record : batch) {
                if (!batch.isControlBatch()) {
                    received.add(record.offset());
                    checkRecord(record.offset(), batch.isTransactional() && dropping.contains(batch.producerId()));
                } else if (ControlRecordType.parse(record.key()) == ControlRecordType.ABORT
                        && !dropping.remove(batch.producerId())) {
                    sim.transactions().situations().reached(Situation.TX27_ABORT_OF_NOTHING_IS_READ);
                }
            }
        }
        for (long at = offset; at < to; at++) {
            TransactionScan.Span span = scan.spanAt(at);
            if (span == null || received.contains(at)) {
                continue;
            } else if (!sim.compacts(scan.name.topic())) {
                throw breach("atomic", "has missed offset " + at + " of " + span);
            } else if (span.aborted()) {
                sim.transactions().situations().reached(Situation.TX22_ABORTED_RECORD_IS_COMPACTED);
            }
        }
    }

    private void checkRecord(long at, boolean dropped) {
        TransactionScan.Span span = scan.spanAt(at);
        boolean right = span == null ? !dropped : dropped ? span.aborted() : span.committed;
        if (at >= offset && !right && !hasTwoOutcomes(at)) {
            throw breach("atomic", (dropped ? "drops" : "gets") + " offset " + at + " of " + span);
        }
    }

    /** H8: the store keeps its outcome, also if an elected log has a marker with the other one. */
    private boolean hasTwoOutcomes(long at) {
        return isUploaded(at) && scan.hasTwoOutcomes(at);
    }

    private boolean isUploaded(long at) {
        return at < sim.controllers().newest().tier().pointer(scan.history.id()).remoteEnd();
    }

    /** T3.12. A replica may know a transaction from a later batch on, or not at all, if its first ones are gone. */
    private void checkAbortedList(List<Entry> aborted, long from, long to) {
        List<Entry> rest = new ArrayList<>(aborted);
        for (TransactionScan.Span span : scan.spans()) {
            if (!span.aborted() || span.marker < from || span.first() >= to) {
                continue;
            }
            if (span.first() < Math.max(scan.highestStart(), scan.highestPurged())) {
                span.batches.forEach(batch -> rest.remove(new Entry(span.producerId, batch.base())));
            } else if (!rest.remove(new Entry(span.producerId, span.first()))
                    && !(isUploaded(from) && hasTwoOutcomes(span.first()))) {
                throw breach("aborted list", "gets " + aborted + " up to " + to + ", without " + span);
            }
            sim.transactions().situations().abortedListed(broker, span, from, to);
        }
        // Below the log start offset, the scan may be that of records which an unclean election has replaced.
        rest.removeIf(entry -> !scan.intact() && entry.firstOffset() < scan.highestStart());
        rest.removeIf(entry -> entry.firstOffset() < scan.history.copiedTo());
        rest.removeIf(entry -> isUploaded(from) && hasTwoOutcomes(entry.firstOffset()));
        if (!rest.isEmpty()) {
            throw breach("aborted list", "gets " + rest + " up to " + to + ", which a scan does not find");
        }
    }

    /** G1.13: a consumer that waits in vain for a marker drops the later transactions of that producer too. */
    private void checkMarkersOf(List<Entry> aborted, List<RecordBatch> batches, long from, long to) {
        for (Entry entry : aborted) {
            TransactionScan.Span span = scan.spanAt(entry.firstOffset());
            if (span != null
                    && span.producerId == entry.producerId()
                    && span.aborted()
                    && span.marker >= from
                    && span.marker < to
                    && batches.stream()
                            .noneMatch(batch -> batch.isControlBatch() && batch.baseOffset() == span.marker)) {
                throw breach("aborted list", "gets " + entry + ", but not the marker of " + span);
            }
        }
    }

    private Violation breach(String check, String what) {
        return new Violation(check, this + " " + what);
    }
}
