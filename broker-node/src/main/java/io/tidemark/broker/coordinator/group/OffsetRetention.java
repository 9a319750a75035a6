package io.tidemark.broker.coordinator.group;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Says how long a group without members keeps its offsets (B40).
 *
 * @param expiryMs the offsets expire after this time; {@link Long#MAX_VALUE} if they never do
 * @param leastRestMs a group may be deleted after this time to make room; {@link Long#MAX_VALUE} if it may not
 */
record OffsetRetention(long expiryMs, long leastRestMs) {
    static final String KEY = "offsets.retention.minutes";
    private static final long LEAST_REST_MS = TimeUnit.DAYS.toMillis(7);

    /**
     * Returns the retention with which no offset goes earlier than one of the brokers' files allows.
     *
     * @param own the value in this broker's file; null if it has none
     * @param others the values of all files as the metadata has them, with null for a file without one; may be empty
     */
    static OffsetRetention of(String own, List<String> others) {
        List<String> all = new ArrayList<>(others);
        all.add(own);
        long longestMs = all.stream()
                .filter(Objects::nonNull)
                .mapToLong(minutes -> TimeUnit.MINUTES.toMillis(Long.parseLong(minutes.strip())))
                .max()
                .orElse(0);
        return all.contains(null)
                ? new OffsetRetention(Long.MAX_VALUE, Math.max(LEAST_REST_MS, longestMs))
                : new OffsetRetention(longestMs, Long.MAX_VALUE);
    }
}
