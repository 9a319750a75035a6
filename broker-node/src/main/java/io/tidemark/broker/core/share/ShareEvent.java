package io.tidemark.broker.core.share;

import java.util.List;

/**
 * An input of {@link ShareLeader#step}: a member's request, the outcome of a read or write, or the passing of time.
 * {@code ShareHost} passes the events in, on the loop of the partition.
 */
public sealed interface ShareEvent {
    // ---- admission ----

    /** A session begins to fetch the partition. It replaces an earlier session of its member (Q5.3). */
    record Joined(String member) implements ShareEvent {}

    /** The member no longer fetches the partition. It keeps its records until {@link SessionOver}. */
    record Left(String member) implements ShareEvent {}

    /** The stored state may have pending dead letters, so it must be loaded even without a member (Q6.7). */
    record LettersSought() implements ShareEvent {}

    /**
     * The load under way has read the stored state.
     *
     * @param start the offset at which the group begins if none is stored
     * @param epochStart earlier leaders have none of the log's records from this offset on
     */
    record Loaded(int stateEpoch, ShareMemory stored, long start, long epochStart) implements ShareEvent {}

    /** The load under way has failed. */
    enum LoadFailed implements ShareEvent {
        /** The coordinator or the log cannot answer now. */
        UNAVAILABLE,
        /** The coordinator knows a later leader epoch or state epoch. */
        FENCED,
        /** The coordinator has no state for the group and the partition. */
        NO_STATE
    }

    // ---- the waiting line ----

    /**
     * A member that has joined asks for records. The only effect is {@link ShareEffect.Read} or
     * {@link ShareEffect.NoState}; without one, the member waits for a {@link ShareEffect.Call}.
     *
     * @param visibleEnd the group may read below this offset
     */
    record Fetch(String member, long visibleEnd) implements ShareEvent {}

    /** The member wants no records now, and gives up its place in the line. */
    record Pass(String member) implements ShareEvent {}

    /** Records have arrived from the store, so an offer that was declined may be readable. */
    record RecordsLoaded() implements ShareEvent {}

    /** The {@link ShareEffect.Read} under way has ended. */
    enum ReadEnded implements ShareEvent {
        /** The batches were passed in as an {@link Acquire}. */
        DONE,
        /** The log had too few bytes for the member, which waits for another offer. */
        DECLINED,
        /** The member gets an error, and loses its place in the line. */
        FAILED
    }

    /**
     * The effects of the last event are carried out, so the core may call the next member, load, or retire. This is a
     * step of its own because an answer may bring the member's next request at once, which would outdate the decision.
     *
     * @param visibleEnd the group may read below this offset
     */
    record Proceed(long visibleEnd) implements ShareEvent {}

    // ---- records ----

    /** The log has answered where a new group begins (Q4.14). */
    record StartChosen(long offset) implements ShareEvent {}

    /**
     * The {@link ShareEffect.Read} under way asks whether this leader may still hand out its records (Q3.12).
     * {@link ShareEffect.LeaseAnswered} follows, at once or after a write.
     *
     * @param appendedMs this leader has appended none of these records before that time; {@link Long#MIN_VALUE} if
     *     that is not known
     */
    record LeaseAsked(long appendedMs) implements ShareEvent {}

    /**
     * The log was read for a member.
     *
     * @param read the offsets that the read covers
     * @param batches those of them that have records for the group, in order, cut at least where batches end
     */
    record Acquire(String member, Demand demand, Span read, List<Span> batches) implements ShareEvent {}

    /**
     * A member acknowledges records.
     *
     * @param token returns in the {@link ShareEffect.Answered} for this event
     * @param acknowledgements in order, without overlap
     */
    record Acknowledge(long token, String member, List<Acknowledgement> acknowledgements) implements ShareEvent {}

    /** The member's share session has ended, which releases the records that it holds (Q4.11). */
    record SessionOver(String member) implements ShareEvent {}

    record LogStartMoved(long offset) implements ShareEvent {}

    /** The write under way has ended. One that is not confirmed may still take effect. */
    record Written(boolean confirmed) implements ShareEvent {}

    /** The dead letters under way are written below this offset. */
    record LettersWritten(long below) implements ShareEvent {}

    record LettersFailed() implements ShareEvent {}

    /** Time has passed, or the configuration has changed. */
    record Tick() implements ShareEvent {}

    /** The leadership or the state epoch is over (Q3.7). Later events have no effect. */
    record Ended() implements ShareEvent {}
}
