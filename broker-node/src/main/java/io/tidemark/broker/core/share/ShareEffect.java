package io.tidemark.broker.core.share;

import io.tidemark.model.metadata.ErrorCode;
import java.util.List;

/**
 * An output of {@link SharedPartition#step}: an answer or a write that {@code ShareHost} must carry out, because the
 * core does no I/O.
 */
public sealed interface ShareEffect {
    /**
     * Sends these records to the member. It is the first effect of each {@link ShareEvent.Acquire}, and may be empty.
     */
    record Acquired(List<Run> ranges) implements ShareEffect {}

    /** Answers an acknowledgement. {@code message} is null without an error. */
    record Answered(long token, ErrorCode error, String message) implements ShareEffect {}

    /**
     * Writes the state once. {@link ShareEvent.Written} must follow.
     *
     * @param done the records beyond the start offset that are acknowledged or archived
     */
    record Write(ShareMemory memory, long done) implements ShareEffect {}

    /**
     * Writes dead letters for these runs, or for the first of their records. One event about the letters must follow.
     */
    record WriteLetters(List<Run> runs) implements ShareEffect {}
}
