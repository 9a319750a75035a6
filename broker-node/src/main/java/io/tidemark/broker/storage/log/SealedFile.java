package io.tidemark.broker.storage.log;

import java.io.IOException;

/** A segment or an object of the tier, which compaction replaces as a whole. Asking for a time may block. */
public interface SealedFile {
    /** The end offset, exclusive. */
    long end();

    /** The size of the batches in bytes. */
    int size();

    /** The time from which the age counts (G2.1), ms; -1 if it is unknown. */
    long agesFromMs() throws IOException;

    /** The largest timestamp of the first batch that has one, ms; -1 if none has. */
    long firstTimestamp() throws IOException;
}
