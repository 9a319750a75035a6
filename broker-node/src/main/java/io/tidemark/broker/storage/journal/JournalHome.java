package io.tidemark.broker.storage.journal;

import java.io.IOException;

/** The data directory as its journal sees it. May be called on any thread. */
public interface JournalHome {
    /** The size of the disk; 0 if it is unknown. */
    long totalBytes();

    /** The free bytes above the disk's reserve, which are negative below it; {@link Long#MAX_VALUE} if they are unknown. */
    long spareBytes();

    /** Blocking: makes a start require the journal, and releases without one refuse the directory (J10). Durable on return. */
    void beforeFirstFrame() throws IOException;

    /** Called when a frame or the state could not be written. Must not block. */
    void failed(IOException problem);
}
