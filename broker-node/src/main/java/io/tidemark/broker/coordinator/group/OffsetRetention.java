package io.tidemark.broker.coordinator.group;

import java.util.concurrent.TimeUnit;

/**
 * Says how long a group without members keeps its offsets (B40).
 *
 * @param expiryMs the offsets expire after this time; {@link Long#MAX_VALUE} if they never do
 * @param leastRestMs a group may be deleted after this time to make room; {@link Long#MAX_VALUE} if it may not
 */
record OffsetRetention(long expiryMs, long leastRestMs) {
    static final String KEY = "offsets.retention.minutes";
    static final OffsetRetention UNSET = new OffsetRetention(Long.MAX_VALUE, TimeUnit.DAYS.toMillis(7));

    /** @param minutes the value in a broker's file; null if it has none */
    static OffsetRetention of(String minutes) {
        return minutes == null
                ? UNSET
                : new OffsetRetention(TimeUnit.MINUTES.toMillis(Long.parseLong(minutes.strip())), Long.MAX_VALUE);
    }
}
