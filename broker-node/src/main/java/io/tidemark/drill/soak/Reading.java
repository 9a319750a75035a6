package io.tidemark.drill.soak;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * Checks the records that one reader or one group gets from a {@link Lane}, from its start on. A missing record
 * is lost, unless the reader has met a log start offset that proves retention to have deleted it. Thread-safe.
 */
public final class Reading {
    private final Lane lane;
    private final String reader;
    private final Breaches breaches;

    /** The number of the last value of each key, in a table. */
    private final Map<ByteBuffer, Long> live = new HashMap<>();

    private long next;
    private long count;
    private long deleted;

    public Reading(Lane lane, String reader, Breaches breaches) {
        this.lane = lane;
        this.reader = reader;
        this.breaches = breaches;
    }

    /** Returns the reading of a reader that must keep up with the lane, and must reach its end. */
    public static Reading following(Lane lane, String reader, Breaches breaches) {
        Reading reading = new Reading(lane, reader, breaches);
        lane.addReader(reader, reading::next);
        return reading;
    }

    /** Returns the number after the last record that was read or proved to be deleted. */
    public synchronized long next() {
        return next;
    }

    /** Returns how many different records were read. */
    public synchronized long count() {
        return count;
    }

    /** Returns how many records retention had deleted before the reader came. */
    public synchronized long deleted() {
        return deleted;
    }

    /** Notes that the cluster has refused the reader's position, and has then named this log start offset. */
    public synchronized void metStart(long refused, long logStart, long nowMs) {
        skipTo(lane.confirmedBelow(refused));
        long below = lane.deletedBelow(logStart, nowMs);
        if (below > next) {
            deleted += lane.due(next, below).count();
            next = below;
        }
    }

    /** Checks a record of a reader that must get each only once. */
    public synchronized void add(long offset, byte[] key, byte[] value) {
        if (number(offset, value) < next) {
            breaches.add(Breach.DUPLICATED, describe(number(offset, value), offset) + " after record " + (next - 1));
        }
        addOrRepeat(offset, key, value);
    }

    /** Checks a record of a group, whose members may repeat what another has not committed. */
    public synchronized void addOrRepeat(long offset, byte[] key, byte[] value) {
        long number = number(offset, value);
        if (!isIntact(offset, key, value) || number < next) {
            return;
        }
        skipTo(number);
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
    public synchronized void skipTo(long number) {
        if (number <= next) {
            return;
        }
        LongSummaryStatistics lost = lane.due(next, number).summaryStatistics();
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
