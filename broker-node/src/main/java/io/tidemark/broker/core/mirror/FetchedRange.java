package io.tidemark.broker.core.mirror;

/**
 * Offsets of one leader epoch, with the place of their batches in a response of the source. A {@link MirrorCopy}
 * receives the response as ranges, and returns the ranges to append.
 *
 * @param to exclusive
 * @param size the bytes from {@code position} on; 0 if there are no records, so that fillers cover the offsets (M12)
 * @param thinned true if some of the offsets have no record
 */
public record FetchedRange(long from, long to, int epoch, int position, int size, boolean thinned) {
    public static FetchedRange filler(long from, long to, int epoch) {
        return new FetchedRange(from, to, epoch, 0, 0, true);
    }

    /** Returns the part from that offset on. The range must be a single batch if the offset lies inside it. */
    FetchedRange restFrom(long offset) {
        return offset <= from ? this : new FetchedRange(offset, to, epoch, position, size, thinned);
    }
}
