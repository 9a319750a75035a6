package io.tidemark.model;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The time by which anything may be deleted for its age (R3.18). Every deleter gets it from the {@code ClusterClock} of
 * its node, and reads no wall clock.
 *
 * @param nowMs the cluster's time; -1 if nothing may be deleted for its age
 * @param gaps the oldest first
 */
public record TrustedTime(long nowMs, List<Gap> gaps) {
    public static final TrustedTime NONE = at(-1);

    /** A gap lengthens even the shortest retention for this long, so that an operator has time to correct the clock. */
    public static final long DOUBT_MS = TimeUnit.DAYS.toMillis(1);

    public static final int MOST_GAPS = 30;

    /**
     * A stretch of wall time that only one clock says has passed: that clock has jumped over it, or the node did not
     * run. It adds to no age.
     */
    public record Gap(long fromMs, long toMs) {
        public long ms() {
            return toMs - fromMs;
        }
    }

    public TrustedTime {
        gaps = List.copyOf(gaps);
    }

    /** Returns a time without gaps. */
    public static TrustedTime at(long nowMs) {
        return new TrustedTime(nowMs, List.of());
    }

    /** Returns how much longer than {@code keepMs} a thing stays: the gaps that lie within so much counted time. */
    public long uncountedMs(long keepMs) {
        long uncounted = 0;
        for (int i = gaps.size() - 1; i >= 0; i--) {
            if (nowMs - gaps.get(i).toMs - uncounted > Math.max(keepMs, DOUBT_MS)) {
                break;
            }
            uncounted += gaps.get(i).ms();
        }
        return uncounted;
    }

    /**
     * Returns the time to compare with the end of a thing that stays for {@code keepMs}; -1 for {@link #NONE}. It may
     * be in the past, so it must not date anything.
     */
    public long judging(long keepMs) {
        return nowMs - uncountedMs(keepMs);
    }

    /** Returns a limit of age with its uncounted time. A negative one means no limit, and stays as it is. */
    public long lengthened(long keepMs) {
        return keepMs < 0 ? keepMs : keepMs + Math.min(uncountedMs(keepMs), Long.MAX_VALUE - keepMs);
    }

    /** Returns the time after a jump of the clock. A jump forward is a gap, and a jump back undoes the gaps that it passes. */
    public TrustedTime jumpedTo(long toMs) {
        List<Gap> left = new ArrayList<>();
        for (Gap gap : gaps) {
            if (gap.fromMs < toMs) {
                left.add(new Gap(gap.fromMs, Math.min(gap.toMs, toMs)));
            }
        }
        if (toMs > nowMs) {
            left.add(new Gap(nowMs, toMs));
        }
        if (left.size() > MOST_GAPS) {
            // The oldest gap moves up to the next one, which makes nothing older.
            long oldestMs = left.remove(0).ms();
            left.set(0, new Gap(left.get(0).fromMs - oldestMs, left.get(0).toMs));
        }
        return new TrustedTime(toMs, left);
    }
}
