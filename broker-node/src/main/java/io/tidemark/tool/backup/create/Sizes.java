package io.tidemark.tool.backup.create;

/**
 * The sizes and times of a run. Tests and the simulation choose small ones.
 *
 * @param blockBytes a block ends before the batch that would make it larger
 * @param fetchBytes the limit of one response
 * @param packBytes fetched batches are written once this many bytes wait
 * @param nearBytes a run asks for its cut once a pass has copied fewer bytes (W4)
 * @param wasteBytes a smaller copy is kept even if it is twice the log's size (W7)
 * @param fullEvery one of this many catalogs lists all pieces
 * @param partialMs the longest time between two partial catalogs
 * @param patienceMs a partition counts as unreadable once it has failed for this long (W5)
 */
public record Sizes(
        int blockBytes,
        int fetchBytes,
        int packBytes,
        long nearBytes,
        long wasteBytes,
        int fullEvery,
        long partialMs,
        long patienceMs) {
    public static Sizes standard(long patienceMs) {
        return new Sizes(1 << 20, 4 << 20, 8 << 20, 64 << 20, 1 << 20, 100, 60_000, patienceMs);
    }
}
