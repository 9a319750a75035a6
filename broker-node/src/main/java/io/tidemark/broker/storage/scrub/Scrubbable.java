package io.tidemark.broker.storage.scrub;

import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;

/** A partition as the {@link Scrubber} sees it. The methods are called on the scrubber's thread, and do not block. */
public interface Scrubbable {
    /**
     * The progress of the scrubber in one log.
     *
     * @param checked the number of sealed segments that it has found whole
     * @param oldestCheckMs the oldest of these checks, wall clock; -1 if there is none
     */
    record Progress(int segments, int checked, long oldestCheckMs) {}

    LogName name();

    void progress(Progress progress);

    /** Stores the time at which a segment was found whole, or 0 for a damaged one. */
    void checked(SealedLog log, SealedSegment segment, long wallMs);

    /** Reports that the segment could not be read. The partition reads it once more before it counts as damaged. */
    void suspect(SealedLog log, SealedSegment segment);
}
