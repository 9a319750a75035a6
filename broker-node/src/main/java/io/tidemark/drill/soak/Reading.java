package io.tidemark.drill.soak;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.LongStream;

/** Checks the records that one reader or one group gets from a {@link Lane}, from its start on. Thread-safe. */
public final class Reading {
    private final Lane lane;
    private final String reader;
    private final Breaches breaches;
    private final boolean retentionRests;

    /** The number of the last value of each key, in a table. */
    private final Map<ByteBuffer, Long> live = new HashMap<>();

    private long next;
    private long count;

    public Reading(Lane lane, String reader, Breaches breaches) {
        this(lane, reader, breaches, false);
    }

    /** @param retentionRests true in a restored cluster, where retention excuses only the records before the first */
    public Reading(Lane lane, String reader, Breaches breaches, boolean retentionRests) {
        this.lane = lane;
        this.reader = reader;
        this.breaches = breaches;
        this.retentionRests = retentionRests;
    }

    /** Returns the reading of a reader that must get every record, and for which the lane's writer waits. */
    public static Reading following(Lane lane, String reader, Breaches breaches) {
        Reading reading = new Reading(lane, reader, breaches);
        lane.addReader(reader, reading::next);
        return reading;
    }

    /** Returns the number after the last record that was read. */
    public synchronized long next() {
        return next;
    }

    /** Returns how many different records were read. */
    public synchronized long count() {
        return count;
    }

    /** Checks a record of a reader that must get each only once. */
    public synchronized void add(long offset, byte[] key, byte[] value, long nowMs) {
        if (number(offset, value) < next) {
            breaches.add(Breach.DUPLICATED, describe(number(offset, value), offset) + " after record " + (next - 1));
        }
        addOrRepeat(offset, key, value, nowMs);
    }

    /** Checks a record of a group, whose members may repeat what another has not committed. */
    public synchronized void addOrRepeat(long offset, byte[] key, byte[] value, long nowMs) {
        long number = number(offset, value);
        if (!isIntact(offset, key, value) || number < next) {
            return;
        }
        skipTo(number, nowMs);
        next++;
        count++;
        if (lane.isTable()) {
            live.compute(ByteBuffer.wrap(key), (same, before) -> value == null ? null : number);
        }
    }

    /** Checks only the bytes of a record, for a reader without an order. */
    public boolean isIntact(long offset, byte[] key, byte[] value) {
        long number = number(offset, value);
        if (number >= 0
                && number < lane.sent()
                && Arrays.equals(key, lane.key(number))
                && Arrays.equals(value, lane.value(number))) {
            return true;
        }
        breaches.add(Breach.WRONG, describe(RecordContents.number(value), offset) + ", which was not written there");
        return false;
    }

    /** Notes that the log has no further record below this number. */
    public synchronized void skipTo(long number, long nowMs) {
        if (number <= next) {
            return;
        }
        LongStream due = retentionRests && count > 0 ? lane.uncompacted(next, number) : lane.due(next, number, nowMs);
        LongSummaryStatistics lost = due.summaryStatistics();
        if (lost.getCount() > 0) {
            breaches.add(
                    Breach.LOST,
                    lost.getCount(),
                    reader + " lacks records " + lost.getMin() + " to " + lost.getMax() + " of " + lane.partition());
        }
        next = number;
    }

    /**
     * Checks that no deleted key is left. Only a reading without faults can demand that: one that takes longer than
     * delete.retention.ms, or changes to another replica, may miss a tombstone.
     */
    public synchronized void checkDeletions() {
        live.values().stream()
                .filter(number -> RecordContents.deletion(number) < next)
                .forEach(number -> breaches.add(
                        Breach.WRONG,
                        describe(number, number) + ", but not its tombstone " + RecordContents.deletion(number)));
    }

    private long number(long offset, byte[] value) {
        return lane.hasNumbersAsOffsets() ? offset : RecordContents.number(value);
    }

    private String describe(long number, long offset) {
        return reader + " got record " + number + " at offset " + offset + " of " + lane.partition();
    }
}
