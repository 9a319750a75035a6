package io.tidemark.broker.storage.log;

import com.google.common.collect.Lists;
import io.tidemark.node.ClusterClock;
import java.io.IOException;
import java.util.List;

/**
 * Tells when the records of a log arrived on this replica, by the times of its segment files (G2.20). The partition loop
 * creates it, and a thread that may block asks it.
 */
public final class Arrivals {
    private final List<Segment> segments;
    private final long end;

    /** @param highWatermark later records may be replaced, and so do not count */
    public Arrivals(SegmentLog log, long highWatermark) {
        this.segments = List.copyOf(log.segments().all());
        this.end = Math.min(highWatermark, log.logEndOffset());
    }

    /**
     * Corrects the times that a clock far ahead has written, which would keep all later segments until then. Such a
     * segment arrived no later than the next one, or than now.
     */
    public void correct(long nowMs) throws IOException {
        long latestMs = nowMs;
        for (Segment segment : Lists.reverse(segments)) {
            long arrivedMs = segment.arrivedMs();
            if (arrivedMs <= nowMs + ClusterClock.TOLERANCE_MS) {
                latestMs = arrivedMs;
            } else if (arrivedMs != Long.MAX_VALUE) {
                segment.arrivedAt(latestMs);
            }
        }
    }

    /** Returns the offset below which all records had arrived before this time; 0 if none is known to have. */
    public long before(long wallMs) throws IOException {
        long offset = 0;
        for (int i = 0; i < segments.size() && offset < end && segments.get(i).arrivedMs() < wallMs; i++) {
            offset = endOf(i);
        }
        return offset;
    }

    /** Returns the time from which the age of the record at this offset counts; Long.MAX_VALUE if there is none. */
    public long of(long offset) throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            if (offset < endOf(i)) {
                return segments.get(i).arrivedMs();
            }
        }
        return Long.MAX_VALUE;
    }

    private long endOf(int i) {
        return i + 1 < segments.size() ? Math.min(end, segments.get(i + 1).base()) : end;
    }
}
