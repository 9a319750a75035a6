package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.io.IndexEntry;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.Settlement;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Checks the compacted logs of one partition (G6.3). Producers of compacted topics send one record a batch, so each
 * offset of a rewritten batch stands for one original batch, and all other checks can go on judging the originals.
 */
final class CompactionChecks {
    private record Place(long offset, int epoch) {}

    /** @param removable true for a tombstone or a marker */
    private record Original(PartitionHistory.Batch batch, String key, String content, boolean removable) {}

    private final Map<Place, Original> originals = new HashMap<>();

    /** Offsets below this one may lack records, because a replica with an incomplete log was elected. */
    private long forgivenBelow;

    /** The highest settled offset that each broker has had. */
    private final Map<Integer, Long> highestSettled = new HashMap<>();

    /** Returns the original of each offset of a stored batch from {@code from} on, whose records must be those of the originals. */
    List<PartitionHistory.Batch> originals(PartitionHistory.Batch stored, ByteBuffer bytes, long from) {
        boolean marker = BatchHeader.read(bytes, bytes.position()).isControl();
        for (Record record : MemoryRecords.readableRecords(bytes).records()) {
            if (record.offset() < from) {
                // Below the log start, no history protects the leader epoch of a record against a flipped bit.
                continue;
            }
            Original found = new Original(
                    stored,
                    Utils.utf8(record.key()),
                    record.timestamp() + " " + (record.hasValue() ? Utils.utf8(record.value()) : "deleted"),
                    marker || !record.hasValue());
            Original known = originals.putIfAbsent(new Place(record.offset(), stored.epoch()), found);
            if (known != null && !(known.key.equals(found.key) && known.content.equals(found.content))) {
                throw new Violation("G1.10", found + " has replaced " + known);
            }
        }
        return LongStream.range(Math.max(from, stored.base()), stored.next())
                .mapToObj(offset -> at(offset, stored.epoch()).batch)
                .toList();
    }

    private Original at(long offset, int epoch) {
        Original original = originals.get(new Place(offset, epoch));
        if (original == null) {
            throw new Violation("G1.15", "offset " + offset + " was never written in epoch " + epoch);
        }
        return original;
    }

    /** G1.32, G1.35: no replica purges what another one has never settled. A replica that was added may be unknown. */
    void settles(int broker, PartitionHost host, PartitionHistory history) {
        Settlement settlement = host.log().cleaned().settlement();
        highestSettled.merge(broker, settlement.settledTo(), Math::max);
        for (int replica : history.replicasThroughout()) {
            if (settlement.purgedTo() > highestSettled(replica)) {
                throw new Violation(
                        "G1.32",
                        "broker " + broker + " " + host.name() + " has " + settlement + ", all have had "
                                + highestSettled);
            }
        }
    }

    long highestSettled(int broker) {
        return highestSettled.getOrDefault(broker, 0L);
    }

    boolean hadIncompleteLeader() {
        return forgivenBelow > 0;
    }

    void incompleteLeader(long logEnd) {
        forgivenBelow = Math.max(forgivenBelow, logEnd);
    }

    /** The number of records that a log lacks, and how many of them were the last of their keys. */
    record Gone(long records, long tombstonesAndMarkers) {}

    /** Checks a complete log against everything that was written to it. */
    Gone check(Machine machine, PartitionHost host) {
        TransactionalWork work = machine.sim().transactions();
        TransactionScan transactions = work == null ? null : work.checks().scan(host);
        if (transactions != null && !transactions.followed()) {
            return new Gone(0, 0);
        }
        Log log = new Log(machine.id(), host, transactions);
        Path directory = machine.folder(host);
        for (String name : new TreeSet<>(machine.names(directory))) {
            Path file = directory.resolve(name);
            if (name.endsWith(".log")) {
                if (machine.disk().isRotten(Machine.ROOT.resolve(file))) {
                    return new Gone(0, 0);
                }
                indexMatches(machine, host, file);
                MemoryRecords.readableRecords(machine.file(file)).batches().forEach(log::add);
            }
        }
        for (OffsetRange lost :
                machine.segments.hasLost(host.id()) ? host.log().damage().lost() : List.<OffsetRange>of()) {
            for (long offset = lost.from(); offset < lost.to(); offset++) {
                log.awaitsRepair(new Place(offset, host.log().epochs().epochAt(offset)));
            }
        }
        return log.judge();
    }

    /** The keys of one replica, from its log start on. */
    private final class Log {
        private final String who;
        private final long logStart;
        private final Settlement settlement;
        private final long completeFrom;
        private final TransactionScan transactions;
        private final Map<String, Place> last = new HashMap<>();
        private final Map<String, Long> lastPresent = new HashMap<>();
        private final BitSet present = new BitSet();

        /** Keys with two settled records, until a later record explains that: a repair has undone a part of its effect. */
        private final Map<String, String> unsettled = new TreeMap<>();

        private long gone;

        Log(int broker, PartitionHost host, TransactionScan transactions) {
            this.who = "broker " + broker + " " + host.name();
            this.logStart = host.log().logStartOffset();
            this.settlement = host.log().cleaned().settlement();
            this.completeFrom = host.log().cleaned().completeFrom();
            this.transactions = transactions;
        }

        void add(RecordBatch batch) {
            batch.forEach(record -> present.set((int) record.offset()));
            for (long offset = Math.max(batch.baseOffset(), logStart); offset < batch.nextOffset(); offset++) {
                // The checks may not have seen the newest records yet. Those replace others, but are not missing.
                Place place = new Place(offset, batch.partitionLeaderEpoch());
                Original original = originals.get(place);
                String key = original == null ? null : original.key;
                if (original != null && transactions != null) {
                    PartitionHistory history = transactions.history;
                    boolean givenUp =
                            !history.stands(original.batch) && history.losses().excuse(original.batch);
                    if (givenUp || history.losses().unmarked().contains(original.batch)) {
                        // The scan does not know the outcome by which this replica has compacted the record.
                        excuseUpTo(offset, key);
                        key = null;
                    } else {
                        key = transactions.compactionKey(original.batch, key);
                    }
                }
                boolean there = present.get((int) offset);
                if (there && offset < settlement.settledTo()) {
                    isSettled(batch, offset, key);
                } else if (there && key != null && offset < completeFrom) {
                    unsettled.remove(key);
                }
                if (key != null) {
                    last.put(key, place);
                    if (there) {
                        lastPresent.put(key, offset);
                    }
                }
                gone += there ? 0 : 1;
            }
        }

        /** G3.13: a record of a lost segment returns with the repair. */
        void awaitsRepair(Place place) {
            Original original = originals.get(place);
            if (original != null) {
                excuseUpTo(place.offset(), original.key);
            }
        }

        /** The record at that offset may have replaced the earlier ones of its key, or may have been removed. */
        private void excuseUpTo(long offset, String key) {
            last.computeIfPresent(key, (same, place) -> place.offset() > offset ? place : null);
            unsettled.remove(key);
        }

        /** G1.30. */
        private void isSettled(RecordBatch batch, long offset, String key) {
            if (batch.isTransactional() && !batch.isControlBatch()) {
                throw new Violation("G1.30", who + " has " + settlement + " and a transactional record at " + offset);
            } else if (lastPresent.containsKey(key)) {
                unsettled.put(key, key + " at " + lastPresent.get(key) + ", replaced at " + offset);
            }
        }

        /** G0.1, G1.10, G1.37: the log has the last record of each key, or none of a key that was deleted. */
        Gone judge() {
            if (!unsettled.isEmpty()) {
                throw new Violation("G1.30", who + " has " + settlement + " and " + unsettled.values());
            }
            long purged = 0;
            for (Map.Entry<String, Place> entry : last.entrySet()) {
                String key = entry.getKey();
                long offset = entry.getValue().offset();
                if (present.get((int) offset) || offset < forgivenBelow) {
                    continue;
                }
                if (offset >= settlement.purgedTo() || !originals.get(entry.getValue()).removable) {
                    throw new Violation("G1.37", who + " lacks the last record of " + key + ", at offset " + offset);
                } else if (lastPresent.containsKey(key)) {
                    throw new Violation(
                            "G0.1", who + " has " + key + " at " + lastPresent.get(key) + ", deleted at " + offset);
                }
                purged++;
            }
            return new Gone(gone, purged);
        }
    }

    /** G1.52: the index has no entries of a file that was replaced. */
    private static void indexMatches(Machine machine, PartitionHost host, Path segment) {
        ByteBuffer file = machine.file(segment);
        long base = Long.parseLong(segment.getFileName().toString().replace(".log", ""));
        for (IndexEntry entry : machine.volume(segment).index.entries(host.id(), base)) {
            if (base < host.log().cleaned().firstDirty()
                    && (entry.position() + Long.BYTES > file.limit()
                            || file.getLong(entry.position()) != entry.offset())) {
                throw new Violation("G1.52", "broker " + machine.id() + " has " + entry + " for " + segment);
            }
        }
    }
}
