package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.NewSegment;
import io.tidemark.broker.storage.log.RoundResult;
import io.tidemark.broker.storage.log.SealedLog;
import java.util.function.Consumer;

/** A partition as the {@link Cleaner} sees it. The methods are called on the cleaner's thread, and do not block. */
public interface Cleanable {
    LogName name();

    /** Returns the status that was set last. */
    CompactionStatus status();

    void status(CompactionStatus status);

    /**
     * Puts a new segment in the place of its originals.
     *
     * @param then receives, on any thread, false if the log has changed so that the round must end
     */
    void swap(NewSegment segment, long cleanedTo, Consumer<Boolean> then);

    /** Moves the first dirty offset and the settled offset to the end of a round, and runs {@code then} on any thread. */
    void roundEnded(SealedLog began, RoundResult result, Runnable then);

    /** Reports that the batch at this offset could not be read. */
    void damagedAt(long offset);
}
