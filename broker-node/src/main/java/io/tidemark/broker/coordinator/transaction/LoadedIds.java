package io.tidemark.broker.coordinator.transaction;

import io.tidemark.broker.core.transaction.RestingIds;
import io.tidemark.broker.core.transaction.StateRecord;
import io.tidemark.broker.storage.log.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Keeps the last state record of each transactional id as it was read, and decodes it when it is needed. */
final class LoadedIds implements RestingIds {
    private final LastValues values = new LastValues();
    private long weight;

    int size() {
        return values.size();
    }

    /** Applies the next record of the log. Returns false if its type of key is unknown, and throws if its value is. */
    boolean apply(RecordCursor record) {
        ByteBuffer key = ByteBuffer.wrap(record.bytes(), record.keyAt(), Math.max(0, record.keyLength()));
        if (!StateCodec.isKnownKey(key)) {
            return false;
        }
        if (!record.isTombstone()) {
            ByteBuffer value = ByteBuffer.wrap(record.bytes(), record.valueAt(), record.valueLength());
            StateCodec.stateOf(value);
            int before = values.size();
            values.put(key, value, record.offset(), record.timestamp());
            weight += values.size() > before ? weightOf(key) : 0;
        } else {
            int entry = values.find(key);
            if (entry != LastValues.NO_ENTRY) {
                remove(entry);
            }
        }
        return true;
    }

    /** Removes and returns the records of the open and ending transactions. The other ids then rest. */
    List<StateRecord> takeActive() {
        List<StateRecord> active = new ArrayList<>();
        values.forEach(entry -> StateCodec.stateOf(values.value(entry)).idle() || active.add(take(entry)));
        return active;
    }

    @Override
    public StateRecord take(String id) {
        int entry = values.size() == 0 ? LastValues.NO_ENTRY : values.find(ByteBuffer.wrap(StateCodec.keyOf(id)));
        return entry == LastValues.NO_ENTRY ? null : take(entry);
    }

    @Override
    public List<String> takeUnchangedSince(long wallMs, int limit) {
        List<String> unchanged = new ArrayList<>();
        values.forEach(entry -> {
            if (unchanged.size() < limit && values.timestampMs(entry) <= wallMs) {
                unchanged.add(take(entry).id());
            }
            return unchanged.size() < limit;
        });
        return unchanged;
    }

    @Override
    public int list(int from, int limit, List<StateRecord> records) {
        return values.forEach(from, entry -> records.size() < limit && records.add(decode(entry)));
    }

    private StateRecord take(int entry) {
        StateRecord record = decode(entry);
        remove(entry);
        return record;
    }

    private void remove(int entry) {
        weight -= weightOf(values.key(entry));
        values.remove(entry);
    }

    /** A key has its type and the length of the id before that id. */
    private static int weightOf(ByteBuffer key) {
        return RestingIds.weightOf(key.remaining() - 2 * Short.BYTES);
    }

    @Override
    public long weight() {
        return weight;
    }

    private StateRecord decode(int entry) {
        return StateCodec.decode(values.offset(entry), values.key(entry), values.value(entry));
    }
}
