package io.tidemark.broker.core.transaction;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Holds the transactional ids of one coordinator with their deadlines. Times are monotonic milliseconds (T2.19). */
final class TransactionTable {
    /** One transactional id. */
    static final class Row {
        private StateRecord record;
        private long changedMs;

        /** The time at which the open transaction is aborted. */
        private long deadlineMs;

        ConnectionOrder connections = ConnectionOrder.UNUSED;

        StateRecord record() {
            return record;
        }

        Transaction transaction() {
            return record.transaction();
        }

        long changedMs() {
            return changedMs;
        }
    }

    private final Map<String, Row> byId = new HashMap<>();

    /** The rows whose transaction is open or ending. */
    private final Map<Long, Row> activeByProducer = new HashMap<>();

    private final TreeSet<Row> open =
            new TreeSet<>(Comparator.<Row>comparingLong(row -> row.deadlineMs).thenComparing(row -> row.record.id()));

    private final RestingIds resting;

    /** The weight of the ids in {@link #byId}. */
    private long usedWeight;

    // The moment of the load on both clocks. A resting id ages from there on the monotonic one.
    private final long loadedMs;
    private final long loadedWallMs;

    TransactionTable(RestingIds resting, long loadedMs, long loadedWallMs) {
        this.resting = resting;
        this.loadedMs = loadedMs;
        this.loadedWallMs = loadedWallMs;
    }

    /** Returns null if the id is unknown. */
    Row get(String id) {
        Row row = byId.get(id);
        StateRecord loaded = row == null ? resting.take(id) : null;
        return loaded == null ? row : load(loaded);
    }

    /** Applies the last record that the log had for an id at the election. */
    Row load(StateRecord record) {
        return put(record, loadedMs, loadedWallMs);
    }

    /** Returns the row with an open or ending transaction of this producer id; null if there is none. */
    Row active(long producerId) {
        return activeByProducer.get(producerId);
    }

    Collection<Row> activeRows() {
        return activeByProducer.values();
    }

    /** Returns the number of ids, of which a long one counts as several. */
    long weight() {
        return usedWeight + resting.weight();
    }

    /** Counts the bytes of UTF-8, as a load does. */
    private static int weightOf(String id) {
        return RestingIds.weightOf(id.chars()
                .map(c -> c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate((char) c) ? 2 : 3)
                .sum());
    }

    RestingIds resting() {
        return resting;
    }

    List<StateRecord> used() {
        List<StateRecord> records = new ArrayList<>(byId.size());
        byId.values().forEach(row -> records.add(row.record));
        return records;
    }

    /** Applies a record that is not a tombstone, whether it is new or loaded. */
    Row put(StateRecord record, long nowMs, long wallMs) {
        Row row = byId.computeIfAbsent(record.id(), id -> new Row());
        usedWeight += row.record == null ? weightOf(record.id()) : 0;
        boolean wasOpen = row.record != null && row.transaction().state() == TransactionState.ONGOING;
        if (row.record != null) {
            activeByProducer.remove(row.transaction().producer().id());
        }
        Transaction next = record.transaction();
        row.record = record;
        row.changedMs = nowMs - Math.max(0, wallMs - next.updatedMs());
        if (!next.state().idle()) {
            activeByProducer.put(next.producer().id(), row);
        }
        boolean isOpen = next.state() == TransactionState.ONGOING;
        if (wasOpen && !isOpen) {
            open.remove(row);
        } else if (isOpen && !wasOpen) {
            long ageMs = Math.max(0, wallMs - next.startedMs());
            row.deadlineMs = nowMs + Math.max(0, next.timeoutMs() - ageMs);
            open.add(row);
        }
        return row;
    }

    /** The time at which the next open transaction times out; {@link Long#MAX_VALUE} if none is open. */
    long nextTimeoutMs() {
        return open.isEmpty() ? Long.MAX_VALUE : open.first().deadlineMs;
    }

    /** The open transaction that times out first. There must be one. */
    Row firstToTimeOut() {
        return open.first();
    }

    /** T2.18: removes and returns at most {@code limit} ids without a transaction and without a change since then. */
    List<String> removeUnusedSince(long sinceMs, int limit) {
        List<String> unused = new ArrayList<>();
        for (Row row : byId.values()) {
            if (unused.size() < limit && row.transaction().state().idle() && row.changedMs <= sinceMs) {
                unused.add(row.record.id());
            }
        }
        for (String id : unused) {
            byId.remove(id);
            usedWeight -= weightOf(id);
        }
        // A record from the future counts as written at the load.
        long sinceWallMs = sinceMs >= loadedMs ? Long.MAX_VALUE : loadedWallMs - (loadedMs - sinceMs);
        unused.addAll(resting.takeUnchangedSince(sinceWallMs, limit - unused.size()));
        return unused;
    }
}
