package io.tidemark.broker.sim;

import com.google.common.collect.Iterables;
import io.tidemark.broker.core.replica.Replica;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.broker.storage.log.ProducerState;
import io.tidemark.broker.storage.log.Segment;
import io.tidemark.model.metadata.TierPointer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks which segments a replica has deleted, and what it remembers of the records that only the store has. */
final class TieredReplicaChecks {

    /** The base with which each replica was last checked. */
    private final Map<PartitionHost, LogBase> bases = new IdentityHashMap<>();

    /** Receives each replica of a client's topic after each turn that has changed it. */
    void seen(int broker, PartitionHost host, PartitionHistory history) {
        LogBase base = host.log().base().orElse(null);
        if (base == null || host.paused() || bases.put(host, base) == base) {
            return;
        }
        if (base.offset() > Math.max(history.deletedBelow(), history.uploadedTo)) {
            throw breach(
                    "H9",
                    broker,
                    host,
                    "has no segment below " + base.offset() + ", and the store ends at " + history.uploadedTo);
        }
        // After a loss, a replica may keep the lost epochs until it follows the new leader.
        if (history.isReconciled(host.replica())) {
            remembers(broker, host, history);
        }
    }

    /** H9, H10: a replica without the older segments has the epochs and producers of one that has copied everything. */
    void remembers(int broker, PartitionHost host, PartitionHistory history) {
        long from = Math.max(history.deletedBelow(), history.comparableFrom());
        long localStart = host.log().localStartOffset();
        Map<Long, PartitionHistory.Batch> lastBatches = new TreeMap<>();
        for (PartitionHistory.Batch batch : history.exposed(Math.min(from, localStart), localStart)) {
            if (host.replica().epochs().epochAt(batch.base()) != batch.epoch()) {
                throw breach("base", broker, host, "has " + host.replica().epochs() + " for " + batch);
            }
            if (batch.producer() >= 0 && batch.firstSequence() >= 0) {
                lastBatches.put(batch.producer(), batch);
            }
        }
        // Compaction of the segments may have removed a producer's batches before they were copied.
        lastBatches.values().removeIf(batch -> batch.base() < history.compactedLocallyTo);
        for (PartitionHistory.Batch last : lastBatches.values()) {
            ProducerState atBase = host.log().base().orElseThrow().producers().get(last.producer());
            ProducerState now = host.log().producers().get(last.producer());
            boolean exact = atBase.epoch() != last.producerEpoch() || atBase.lastSequence() == last.lastSequence();
            if (!exact || !knows(atBase, last) || !knows(now, last)) {
                throw breach("base", broker, host, "has " + atBase + " at its base and " + now + " after " + last);
            }
        }
    }

    private static boolean knows(ProducerState state, PartitionHistory.Batch batch) {
        return state.epoch() > batch.producerEpoch()
                || state.batches().stream().anyMatch(known -> known.lastOffset() >= batch.next() - 1);
    }

    /** Returns what the replica has yet to upload or delete, or null. */
    String unfinished(Machine machine, PartitionHost host, TierPointer pointer, boolean uploads) {
        List<Long> segments = machine.segments(machine.folder(host)).stream()
                .map(file -> Segment.baseOf(file.getFileName().toString()))
                .toList();
        Replica replica = host.replica();
        if (!host.pointer().equals(pointer) || replica.logStart() < pointer.remoteStart() || segments.isEmpty()) {
            return "starts at " + replica.logStart() + " with " + host.pointer();
        } else if (segments.size() > 1 && segments.get(1) <= pointer.localStart()) {
            return "keeps the segments " + segments;
        }
        long active = Iterables.getLast(segments);
        boolean due = uploads && replica.leads() && active <= host.stableOffset();
        return due && active > Math.max(replica.logStart(), pointer.remoteEnd())
                ? "has not uploaded " + segments + ": " + host.tierStatus()
                : null;
    }

    private static Violation breach(String check, int broker, PartitionHost host, String what) {
        return new Violation(check, "broker " + broker + " " + host.name() + " " + what);
    }
}
