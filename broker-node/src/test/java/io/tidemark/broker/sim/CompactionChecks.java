package io.tidemark.broker.sim;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.io.IndexEntry;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private record Original(PartitionHistory.Batch batch, String key, String content) {}

    private final Map<Place, Original> originals = new HashMap<>();

    /** Offsets below this one may lack records, because a replica with an incomplete log was elected. */
    private long forgivenBelow;

    /** Returns the original of each offset of a stored batch from {@code from} on, whose records must be those of the originals. */
    List<PartitionHistory.Batch> originals(PartitionHistory.Batch stored, ByteBuffer bytes, long from) {
        for (Record record : MemoryRecords.readableRecords(bytes).records()) {
            if (record.offset() < from) {
                // Below the log start, no history protects the leader epoch of a record against a flipped bit.
                continue;
            }
            Original found = new Original(
                    stored,
                    Utils.utf8(record.key()),
                    record.timestamp() + " " + (record.hasValue() ? Utils.utf8(record.value()) : "deleted"));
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

    void incompleteLeader(long logEnd) {
        forgivenBelow = Math.max(forgivenBelow, logEnd);
    }

    /** G1.10, G1.37: a complete log has the last record of each key. Returns the number of records that are gone. */
    long lastRecordsStay(Machine machine, PartitionHost host) {
        Path directory = Path.of(host.name().toString());
        Map<String, Long> last = new HashMap<>();
        BitSet present = new BitSet();
        long gone = 0;
        TransactionalWork work = machine.sim().transactions();
        TransactionScan transactions = work == null ? null : work.checks().scan(host);
        if (transactions != null && !transactions.intact()) {
            // An unclean election may have aborted records that had replaced others as committed ones.
            return 0;
        }
        for (String name : new TreeSet<>(machine.names(directory))) {
            if (!name.endsWith(".log")) {
                continue;
            }
            indexMatches(machine, host, directory.resolve(name));
            for (RecordBatch batch : MemoryRecords.readableRecords(machine.file(directory.resolve(name)))
                    .batches()) {
                batch.forEach(record -> present.set((int) record.offset()));
                for (long offset = Math.max(batch.baseOffset(), host.log().logStartOffset());
                        offset < batch.nextOffset();
                        offset++) {
                    // The checks may not have seen the newest records yet. Those replace others, but are not missing.
                    Original original = originals.get(new Place(offset, batch.partitionLeaderEpoch()));
                    String key = original == null ? null : original.key;
                    if (original != null && transactions != null) {
                        key = transactions.compactionKey(original.batch, key);
                    }
                    if (key != null) {
                        last.put(key, offset);
                    }
                    gone += present.get((int) offset) ? 0 : 1;
                }
            }
        }
        last.forEach((key, offset) -> {
            if (offset >= forgivenBelow && !present.get(offset.intValue())) {
                throw new Violation(
                        "G1.37",
                        "broker " + machine.id() + " " + host.name() + " lacks the last record of " + key
                                + ", at offset " + offset);
            }
        });
        return gone;
    }

    /** G1.52: the index has no entries of a file that was replaced. */
    private static void indexMatches(Machine machine, PartitionHost host, Path segment) {
        ByteBuffer file = machine.file(segment);
        long base = Long.parseLong(segment.getFileName().toString().replace(".log", ""));
        for (IndexEntry entry : machine.index().entries(host.id(), base)) {
            if (base < host.log().cleaned().firstDirty()
                    && (entry.position() + Long.BYTES > file.limit()
                            || file.getLong(entry.position()) != entry.offset())) {
                throw new Violation("G1.52", "broker " + machine.id() + " has " + entry + " for " + segment);
            }
        }
    }
}
