package io.tidemark.broker.core.mirror;

import java.util.List;

/**
 * Finds out whether a compacted copy has missed a tombstone or a marker (M20). That can happen if the copy was behind
 * for longer than {@code delete.retention.ms}, and then meets a gap in the source's offsets. Neither the time nor the
 * gap proves it. But the source removes a tombstone only after the older records of its key, and a marker only after
 * the records of its transaction. So the leader reads the source a second time, in a <i>pass</i>. Each record that only
 * the copy still has needs a later one of its key in the copy, its <i>successor</i>. And no transaction may stay open
 * below an offset that the source has compacted. If a marker may be missing, a later one of the same producer can
 * make an aborted record look committed, so a successor is not enough for such a record.
 *
 * <pre>
 *   none     --a new leader of a late copy------------------&gt; probing
 *   probing  --the source has no gap in the recent offsets--&gt; none
 *   any      --a gap----------------------------------------&gt; a pass, once the copy has reached the source's end
 *   pass     --every such record has its successor----------&gt; none
 *   pass     --one has none, or a transaction stays open----&gt; missed, for good
 * </pre>
 */
public final class Doubt {
    /** Stands for an offset that no record reaches. */
    static final long NEVER = Long.MAX_VALUE;

    /**
     * The offsets that the leader must now compare with the source's response.
     *
     * @param first true if the keys of earlier stretches no longer count
     * @param doubtedBelow a record from this offset on was copied after the gap, and needs no successor
     * @param markersFrom a gap may hide the marker of a value from this offset on
     */
    public record Stretch(long from, long to, boolean first, long doubtedBelow, long markersFrom) {}

    /**
     * The result of such a comparison. The copy's offsets are those at the time of its read.
     *
     * @param reached the end of the compared offsets, which is never above the last stable offset
     * @param keys the number of keys whose last record so far is one that only the copy has
     * @param fullAt the offset from which no further key had room, or -1
     */
    public record Compared(
            long reached, long stableOffset, long highWatermark, int keys, long fullAt, Markers markers) {}

    /** Says whether the markers decide the transactions with doubted records that only the copy has. */
    public enum Markers {
        SURE,
        /** Such a transaction goes on beyond the compared offsets. */
        AWAITED,
        /** A gap comes before its marker, so that may be the marker of a later transaction. */
        UNSURE
    }

    private enum Phase {
        NONE,
        PROBING,
        PASS,
        MISSED
    }

    private Phase phase = Phase.NONE;
    /** The next pass must cover the records below this offset; 0 if none is due. */
    private long dueBelow;
    /** The {@link Stretch#markersFrom} of all passes until the doubt ends. */
    private long markersFrom = NEVER;
    /** The next offset that is read again, and the end of the offsets that the probe or the pass is about. */
    private long offset;

    private long end;
    private boolean first;
    /** True if the next fetch is the one at {@link #offset}. */
    private boolean asks;
    /** The comparison in progress, or null; the source's high watermark in its response; and whether that had a gap. */
    private Stretch stretch;

    private long sourceEnd;
    private boolean gapped;
    /** The source has compacted up to this offset. */
    private long compactedTo;
    /** Every successor and every marker that the pass looks for lies below this offset. */
    private long awaitedEnd;

    /**
     * Begins to look for a gap in the offsets that earlier leaders have copied since the topic last caught up. Those
     * leaders may have passed one without finishing the comparison.
     */
    void probe(long from, long to, long markersMayLackFrom) {
        markersFrom = markersMayLackFrom;
        phase = Phase.PROBING;
        offset = from;
        end = to;
    }

    /** Notes that a gap follows the records below that offset, so that a pass must check them. */
    void raise(long below, long markersMayLackFrom) {
        markersFrom = exists() ? Math.min(markersFrom, markersMayLackFrom) : markersMayLackFrom;
        dueBelow = below;
        phase = phase == Phase.PROBING ? Phase.NONE : phase;
    }

    boolean exists() {
        return phase != Phase.NONE || dueBelow > 0;
    }

    boolean isInPass() {
        return phase == Phase.PASS;
    }

    boolean missed() {
        return phase == Phase.MISSED;
    }

    /**
     * Gives the next fetch to the second reading. Call it only when the copy has reached the source's high watermark,
     * or the copy would fall behind again.
     */
    void resume(long logStart, long logEnd) {
        if (stretch != null || missed()) {
            return;
        }
        if (phase == Phase.NONE && dueBelow > 0) {
            phase = Phase.PASS;
            end = dueBelow;
            dueBelow = 0;
            beginAt(0);
        }
        skipTo(logStart);
        asks = phase != Phase.NONE && offset < logEnd;
    }

    /** Lets the next fetch copy new records, instead of reading old ones again. */
    void pause() {
        asks = false;
    }

    private void beginAt(long from) {
        offset = from;
        first = true;
        compactedTo = 0;
        awaitedEnd = 0;
    }

    /** Skips the offsets below a log start offset, whose records are deleted anyway. Returns false if it skips none. */
    boolean skipTo(long logStart) {
        boolean skips = (phase == Phase.PROBING || phase == Phase.PASS) && logStart > offset;
        if (skips) {
            beginAt(logStart);
            phase = offset < end ? phase : Phase.NONE;
        }
        return skips;
    }

    /** Returns the next fetch of the second reading; null while the next fetch copies new records. */
    SourceQuestion.Records question() {
        return asks ? new SourceQuestion.Records(offset, -1) : null;
    }

    Stretch stretch() {
        return stretch;
    }

    /** Takes the batches with which the source has answered {@link #question}; there is at least one. */
    void answered(List<FetchedRange> batches, long highWatermark) {
        asks = false;
        long to = offset;
        long gapEnd = 0;
        for (FetchedRange batch : batches) {
            if (batch.from() > to || batch.thinned()) {
                gapEnd = batch.thinned() ? batch.to() : batch.from();
            }
            to = Math.max(to, batch.to());
        }
        gapped = gapEnd > 0;
        if (phase == Phase.PASS) {
            stretch = new Stretch(offset, to, first, end, markersFrom);
            sourceEnd = highWatermark;
            awaitedEnd = gapEnd > compactedTo ? highWatermark : awaitedEnd;
            compactedTo = Math.max(compactedTo, gapEnd);
        } else if (gapped) {
            raise(end, markersFrom);
        } else {
            offset = to;
            phase = offset < end ? phase : Phase.NONE;
        }
    }

    /**
     * Takes the result for {@link #stretch}, or null if the copy could not be read. Returns true if the pass has moved.
     */
    boolean compared(Compared found) {
        long to = stretch.to();
        stretch = null;
        if (found == null) {
            return false;
        }
        boolean moved = found.reached() > offset;
        first = false;
        offset = Math.max(offset, found.reached());
        awaitedEnd = moved && gapped ? sourceEnd : awaitedEnd;
        boolean sawAll = offset >= found.stableOffset() && found.highWatermark() >= awaitedEnd;
        // The source compacts nothing beyond a transaction that is open there.
        boolean restIsWhole = sawAll && found.highWatermark() >= sourceEnd && to > found.stableOffset();
        if (found.markers() == Markers.UNSURE || (sawAll && (found.keys() > 0 || found.stableOffset() < compactedTo))) {
            phase = Phase.MISSED;
        } else if (found.keys() == 0 && found.fullAt() >= 0) {
            beginAt(found.fullAt());
        } else if (found.keys() == 0 && found.markers() == Markers.SURE && (offset >= end || restIsWhole)) {
            phase = Phase.NONE;
        }
        return moved;
    }
}
