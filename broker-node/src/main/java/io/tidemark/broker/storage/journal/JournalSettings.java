package io.tidemark.broker.storage.journal;

import io.tidemark.model.Check;

/**
 * The limits of one journal. A broker sets only its size; the simulation makes all of them tiny.
 *
 * @param bytes the most that all files may have together; with 0 every log syncs its own segment
 * @param syncsBeforeFiles the first file is made after so many syncs of logs, so that a quiet broker pays nothing
 */
public record JournalSettings(long bytes, int syncsBeforeFiles, Sizes sizes, Checkpoint checkpoint, OwnSyncs ownSyncs) {
    /**
     * The units in which the journal is written.
     *
     * @param block each frame begins at a multiple of this, so that it shares no block of the disk with another
     */
    public record Sizes(int block, int frame, int file) {
        public Sizes {
            Check.that(frame % block == 0 && file % block == 0, "frames and files have whole blocks");
        }
    }

    /**
     * When the segments are synced, which frees the journal.
     *
     * @param bytes a log is flushed after so many bytes, because a larger sync would delay the frames
     * @param ms a log is flushed within this time
     * @param fileMs a file takes frames for this long. Its records are gone after five times as long
     */
    public record Checkpoint(long bytes, long ms, long fileMs) {}

    /**
     * When a log syncs its own segment although the journal has room.
     *
     * @param hotBytes a hot log writes at least so many bytes a second
     * @param hotBatchBytes its batches are at least so large on average
     * @param copyBytes the write of a replica outside the ISR has at least so many bytes
     */
    public record OwnSyncs(long hotBytes, int hotBatchBytes, int copyBytes) {}

    /** @param bufferBytes the direct memory that the journal may use for its frames */
    public static JournalSettings of(long bytes, long bufferBytes) {
        int block = 4096;
        int frame = Math.clamp(bufferBytes / block * block, 64 * block, 2 << 20);
        return new JournalSettings(
                bytes,
                100,
                new Sizes(block, frame, 16 << 20),
                new Checkpoint(8 << 20, 30_000, 120_000),
                new OwnSyncs(8_000_000, 48_000, 256 << 10));
    }
}
