package io.tidemark.broker.core.mirror.driver;

/**
 * Works out where a share group stands in one partition of the source (M36). Kafka tells a start offset and a lag. The
 * start offset can trail the finished records for ever, and the lag only counts the unfinished ones, up to a high
 * watermark that lies between those read before and after it.
 *
 * @param start the start offset at the source
 * @param resumeAt all records from the start offset to this one are known to be finished
 * @param repeats the most finished records that can lie beyond {@code resumeAt}; 0 if there is no sign of any
 */
record ShareProgress(long start, long resumeAt, long repeats) {
    static final ShareProgress NONE = new ShareProgress(-1, -1, 0);

    /**
     * Returns the progress after a new snapshot.
     *
     * @param lag negative if the source does not tell it
     * @param before the high watermark before the lag was read; negative if it is unknown
     * @param after the high watermark afterwards
     */
    ShareProgress next(long newStart, long lag, long before, long after) {
        if (lag < 0) {
            return new ShareProgress(newStart, newStart, Math.max(0, after - newStart));
        }
        // If the finished records had no gaps, they would end between these offsets.
        long least = before - lag;
        long most = after - lag;
        long known = newStart;
        if (lag == 0) {
            known = Math.max(newStart, before);
        }
        if (newStart == start && least <= resumeAt && resumeAt <= most) {
            // Only new records have come, so the finished ones are still those of the last lag of 0.
            known = Math.max(known, resumeAt);
        }
        return new ShareProgress(newStart, known, least > known ? most - known : 0);
    }
}
