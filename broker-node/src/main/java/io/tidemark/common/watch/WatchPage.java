package io.tidemark.common.watch;

import java.util.List;

/**
 * A broker's answer to one poll of a watch. Times are in ms on the monotonic clock of its process.
 *
 * @param session differs from the last one if the broker has begun the watch anew, as after a restart
 * @param next the number of the entry after these. The next poll names it, and the broker then forgets those before it.
 * @param more true if further entries wait
 */
public record WatchPage(long session, long nowMs, List<Entry> entries, long next, boolean more) {
    public record Entry(long atMs, Sighting what) {}
}
