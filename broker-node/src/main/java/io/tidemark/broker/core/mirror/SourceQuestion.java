package io.tidemark.broker.core.mirror;

/** The next request that the leader of a mirrored partition needs the source's leader to answer. */
public sealed interface SourceQuestion {
    /**
     * A Fetch of a consumer with read_uncommitted (M7).
     *
     * @param lastEpoch the leader epoch before the offset, by which the source finds a divergence; or -1 (M16)
     */
    record Records(long offset, int lastEpoch) implements SourceQuestion {}

    /** An OffsetsForLeaderEpoch. */
    record EpochEnd(int epoch) implements SourceQuestion {}

    /** Two ListOffsets, for the earliest and the latest offset. */
    record Bounds() implements SourceQuestion {}
}
