package io.tidemark.broker.sim;

import com.google.common.collect.Lists;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.metadata.TierPointer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * One record of a log, a backup or a restored log, as Kafka's classes read it. The checks of backups compare lists of
 * them, because compaction changes the batches around them.
 *
 * @param key null if the record has none
 * @param value null for a tombstone
 * @param producer -1 unless the record is a marker or needs one
 * @param marker null unless the record ends a transaction
 */
record StoredRecord(
        long offset, int epoch, long timestamp, String key, String value, long producer, ControlRecordType marker) {
    static List<StoredRecord> of(ByteBuffer batches) {
        List<StoredRecord> records = new ArrayList<>();
        for (RecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
            batch.ensureValid();
            for (Record record : batch) {
                records.add(new StoredRecord(
                        record.offset(),
                        batch.partitionLeaderEpoch(),
                        record.timestamp(),
                        record.hasKey() ? Utils.utf8(record.key()) : null,
                        record.hasValue() ? Utils.utf8(record.value()) : null,
                        batch.isTransactional() ? batch.producerId() : -1,
                        batch.isControlBatch() ? ControlRecordType.parse(record.key()) : null));
            }
        }
        return records;
    }

    /** Reads the files of a replica, and the records of the cold tier below them. */
    static List<StoredRecord> of(Machine machine, PartitionHost host) {
        TierPointer pointer = host.pointer();
        if (pointer.isEmpty()) {
            return ofSegments(machine, host);
        }
        long localStart = Math.max(LogContent.localStart(host), pointer.localStart());
        List<StoredRecord> both = new ArrayList<>(
                machine.sim().tier().checks.content(host.id(), pointer).records(0, localStart));
        both.addAll(within(ofSegments(machine, host), localStart, Long.MAX_VALUE));
        return both;
    }

    private static List<StoredRecord> ofSegments(Machine machine, PartitionHost host) {
        return machine.segments(machine.folder(host)).stream()
                .flatMap(file -> of(machine.file(file)).stream())
                .toList();
    }

    /** Returns the offset of the first record of each open transaction, by producer. */
    static Map<Long, Long> open(List<StoredRecord> log) {
        Map<Long, Long> open = new TreeMap<>();
        for (StoredRecord record : log) {
            if (record.marker != null) {
                open.remove(record.producer);
            } else if (record.producer >= 0) {
                open.putIfAbsent(record.producer, record.offset);
            }
        }
        return open;
    }

    /** Returns the records of [from, to). */
    static List<StoredRecord> within(List<StoredRecord> log, long from, long to) {
        return log.stream()
                .filter(record -> record.offset >= from && record.offset < to)
                .toList();
    }

    /** Returns what a consumer with read_committed gets once the open transactions of the log are aborted. */
    static List<StoredRecord> committed(List<StoredRecord> log) {
        Map<Long, ControlRecordType> nextMarkers = new HashMap<>();
        List<StoredRecord> committed = new ArrayList<>();
        for (StoredRecord record : Lists.reverse(log)) {
            if (record.marker != null) {
                nextMarkers.put(record.producer, record.marker);
            } else if (record.producer < 0 || nextMarkers.get(record.producer) == ControlRecordType.COMMIT) {
                committed.add(record.plain());
            }
        }
        return Lists.reverse(committed);
    }

    /** Returns this record without its transaction, as compaction may leave it (G1.13). */
    StoredRecord plain() {
        return new StoredRecord(offset, epoch, timestamp, key, value, -1, marker);
    }

    /** Returns how a copy differs from the log that was written; null if it is equal, or a correct compaction of it. */
    static String difference(List<StoredRecord> written, List<StoredRecord> copy, boolean compacted) {
        if (!compacted) {
            return written.equals(copy) ? null : lacksAndHas(written, copy);
        }
        List<StoredRecord> expected = committed(written);
        List<StoredRecord> found = committed(copy);
        if (!without(found, expected).isEmpty()) {
            return "has " + without(found, expected) + " as committed";
        }
        return lastValues(expected).equals(lastValues(found))
                ? null
                : lacksAndHas(lastValues(expected), lastValues(found)) + " as last values";
    }

    static Map<String, StoredRecord> lastOfEachKey(List<StoredRecord> committed) {
        Map<String, StoredRecord> last = new TreeMap<>();
        committed.forEach(record -> last.put(record.key, record));
        return last;
    }

    private static List<StoredRecord> lastValues(List<StoredRecord> committed) {
        return lastOfEachKey(committed).values().stream()
                .filter(record -> record.value != null)
                .toList();
    }

    private static String lacksAndHas(List<StoredRecord> expected, List<StoredRecord> found) {
        return "lacks " + without(expected, found) + " and has " + without(found, expected);
    }

    /** Returns the first few records that the others do not include. */
    private static List<StoredRecord> without(List<StoredRecord> records, List<StoredRecord> others) {
        Set<StoredRecord> known = new HashSet<>(others);
        return records.stream()
                .filter(record -> !known.contains(record))
                .limit(3)
                .toList();
    }

    @Override
    public String toString() {
        return (marker != null ? marker.name() : Objects.toString(key, "a record")) + " at " + offset + " of epoch "
                + epoch;
    }
}
