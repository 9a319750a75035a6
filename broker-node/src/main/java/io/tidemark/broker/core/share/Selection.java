package io.tidemark.broker.core.share;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Chooses the records that a member gets from one read of the log, lowest offset first (Q4.4 to Q4.7, Q4.13). {@link
 * SharedPartition} creates one for each acquisition and applies the result; this class changes no {@link Run}.
 */
final class Selection {
    /** A batch is taken whole only up to this many records, because each may become a run. */
    static final int LARGEST_BATCH = 10_000;

    /** A batch is sent with each of its parts, so fair shares cut it into at most this many. */
    private static final int MOST_PARTS = 8;

    private final LongFunction<Run> availableFrom;
    private final Demand demand;
    private final int deliveryLimit;
    private final long room;
    private final long fairRoom;

    private final List<Run> chosen = new ArrayList<>();
    private final List<Run> gaps = new ArrayList<>();
    private long taken;

    /**
     * The most records in all if the first one has failed often; otherwise 0. Such records go out in ever smaller
     * portions, to isolate the one that causes the failures (Q4.7).
     */
    private long suspects;

    /** The last offset of the latest chosen range, had it not been cut: the end of its batch, its run or the offer. */
    private long batchLast;

    /**
     * @param availableFrom returns the first records to choose from at or above an offset
     * @param room the records that the member may add to its own
     * @param fairRoom the same by its fair share alone
     */
    Selection(LongFunction<Run> availableFrom, Demand demand, int deliveryLimit, long room, long fairRoom) {
        this.availableFrom = availableFrom;
        this.demand = demand;
        this.deliveryLimit = deliveryLimit;
        this.room = room;
        this.fairRoom = fairRoom;
    }

    /** Walks over the offsets from {@code first} to {@code last}, until the member has enough. */
    void choose(long first, long last, List<Span> batches) {
        int index = 0;
        Span begun = null;
        Run run = availableFrom.apply(first);
        while (run.first() <= last) {
            while (index < batches.size() && batches.get(index).last() < run.first()) {
                index++;
            }
            Span batch = index < batches.size() ? batches.get(index) : new Span(last + 1, last + 1);
            boolean gap = run.first() < batch.first();
            Run part = run.within(run.first(), Math.min(last, gap ? batch.first() - 1 : batch.last()));
            if (gap) {
                gaps.add(part);
            } else if (take(part, batch, batch.equals(begun))) {
                begun = batch;
            } else {
                return;
            }
            run = availableFrom.apply(part.last() + 1);
        }
    }

    /** Returns true if the whole part was taken. */
    private boolean take(Run part, Span batch, boolean batchBegun) {
        Run before = chosen.isEmpty() ? null : chosen.getLast();
        boolean sameOrigin =
                before != null && part.origin() != null && part.origin().equals(before.origin());
        long most = Math.min(byDemand(batch, batchBegun, sameOrigin), byDeliveries(part, sameOrigin));
        long count = Math.min(part.size(), most - taken);
        if (count <= 0) {
            return false;
        }
        Run piece = part.within(part.first(), part.first() + count - 1);
        boolean extendsRange = before != null
                && before.last() + 1 == piece.first()
                && before.joins(piece)
                && (sameOrigin || demand.exact() || before.size() < demand.rangeSize());
        if (extendsRange) {
            chosen.set(chosen.size() - 1, before.joined(piece));
        } else {
            chosen.add(piece);
        }
        taken += count;
        batchLast = part.last();
        return count == part.size();
    }

    /** Returns the most records that the member may have with this batch. */
    private long byDemand(Span batch, boolean batchBegun, boolean sameOrigin) {
        long wanted = Math.min(demand.records(), room);
        if (demand.exact()) {
            return wanted;
        }
        boolean goesOn = taken < wanted || sameOrigin && (batchBegun || taken < room);
        return goesOn ? Math.min(wanted + LARGEST_BATCH, Math.max(fairRoom, batch.size() / MOST_PARTS)) : 0;
    }

    /** Returns the most records that the member may have with this part, given its delivery count (Q4.7). */
    private long byDeliveries(Run part, boolean sameOrigin) {
        int threshold = Math.max(2, deliveryLimit - deliveryLimit / 2);
        boolean suspect = part.deliveries() >= threshold;
        boolean lastChance = deliveryLimit > 2 && part.deliveries() >= deliveryLimit - 1;
        if (taken == 0 && suspect) {
            suspects = lastChance ? 1 : Math.max(1, part.origin().size() >> (part.deliveries() - threshold + 1));
            return suspects;
        } else if (suspects > 0) {
            return sameOrigin && !lastChance ? suspects : 0;
        }
        return suspect ? 0 : Long.MAX_VALUE;
    }

    /** The available offsets that have turned out to have no record for the group. */
    List<Run> gaps() {
        return gaps;
    }

    /** Returns the chosen ranges, each with its origin. That of the last one reaches to the end of its batch. */
    List<Run> ranges() {
        List<Run> ranges = new ArrayList<>(chosen.size());
        for (Run run : chosen) {
            long last = ranges.size() == chosen.size() - 1 ? batchLast : run.last();
            ranges.add(run.origin() == null ? run.from(new Span(run.first(), last)) : run);
        }
        return ranges;
    }

    /** Returns the rest of a new batch that was cut; null if there is none. */
    Run rest() {
        Run last = chosen.isEmpty() ? null : chosen.getLast();
        return last == null || last.origin() != null || last.last() == batchLast
                ? null
                : Run.untouched(last.last() + 1, batchLast).from(new Span(last.first(), batchLast));
    }
}
