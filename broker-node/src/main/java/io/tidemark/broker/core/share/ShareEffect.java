package io.tidemark.broker.core.share;

import io.tidemark.model.metadata.ErrorCode;
import java.util.List;

/**
 * An output of {@link ShareLeader#step}: an answer, read or write that {@code ShareHost} must carry out, because the
 * core does no I/O.
 */
public sealed interface ShareEffect {
    /** Reads the stored state once. {@link ShareEvent.Loaded} or {@link ShareEvent.LoadFailed} must follow. */
    record Load() implements ShareEffect {}

    /** The member's session may get records from now on. */
    record Admitted(String member) implements ShareEffect {}

    /** Refuses a fetch, because the coordinator has no state for the group and the partition. */
    record NoState() implements ShareEffect {}

    /** Notifies a member of records or an error. In a later task it must fetch, pass or leave. */
    record Call(String member) implements ShareEffect {}

    /**
     * Reads the log for the member that fetches. {@link ShareEvent.ReadEnded} must follow.
     *
     * @param offer the offsets that could be handed out
     * @param room the records that the member may add to those that it holds
     * @param newFrom the records from this offset on are new, not redeliveries
     */
    record Read(Span offer, long room, long newFrom) implements ShareEffect {
        /** True without redeliveries. Only then may the member wait for more bytes. */
        public boolean allNew() {
            return offer.first() == newFrom;
        }
    }

    /**
     * Answers a {@link ShareEvent.LeaseAsked}. A read that is refused ends as {@link ShareEvent.ReadEnded#DECLINED},
     * and its member is called when a write has succeeded.
     */
    record LeaseAnswered(boolean granted) implements ShareEffect {}

    /** Drops the share partition, and dismisses its members. It comes once, as the first effect of its event. */
    record Retire() implements ShareEffect {}

    /**
     * Sends these records to the member. It is the first effect of each {@link ShareEvent.Acquire}, and may be empty.
     * It is missing if the session has left during the read.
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
