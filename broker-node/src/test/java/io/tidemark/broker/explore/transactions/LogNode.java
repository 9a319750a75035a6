package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.explore.Interned;
import java.util.ArrayList;
import java.util.List;

/** Leads one log in one leader epoch. */
abstract class LogNode extends Node {
    /** @param value a {@link StateRecord}, {@link Batch} or {@link Marker} */
    record Entry(int epoch, Object value) {}

    final List<Entry> log;
    int highWatermark;

    LogNode(Address address, Interned<Call> calls, List<Entry> log, int highWatermark) {
        super(address, calls);
        this.log = new ArrayList<>(log);
        this.highWatermark = highWatermark;
    }

    /** True once the node acts no longer. Its log may still win an election. */
    abstract boolean resigned();

    /** True if the node waits for the end of a pause before a retry. */
    abstract boolean pauses();

    /** True once the entries of earlier epochs are committed. Until then a leader names no end (R3.22), and loads no groups. */
    final boolean reachedOwnEpoch() {
        return highWatermark == log.size() || log.get(highWatermark).epoch() == address.epoch();
    }

    final void append(Object value) {
        log.add(new Entry(address.epoch(), value));
    }

    /** Returns the length of the prefix that both logs have. Offset and epoch name an entry (I9). */
    final int sharedWith(LogNode other) {
        int length = 0;
        while (length < Math.min(log.size(), other.log.size())
                && log.get(length).epoch() == other.log.get(length).epoch()) {
            length++;
        }
        return length;
    }
}
