package io.tidemark.broker.core.replica;

import io.tidemark.model.OffsetRange;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;

/**
 * Explains the state of a partition as one of its replicas knows it (B11). All ages are milliseconds of the monotonic
 * clock, {@link #NEVER_MS} if there was no such moment.
 *
 * @param state last metadata applied; null before the first
 * @param leadership what the leader knows; null unless this replica leads
 * @param followership what a follower knows; null unless this replica follows
 * @param damage damaged records of the log; null if none are known
 */
public record Explanation(
        int broker,
        PartitionState state,
        long logStart,
        long logEnd,
        long highWatermark,
        Leadership leadership,
        Followership followership,
        Damage damage) {

    /** The age of something that never happened. */
    public static final long NEVER_MS = -1;

    public Explanation {
        // A replica has at most one of the two roles.
        if (leadership != null && followership != null) {
            throw new IllegalArgumentException("leads and follows");
        }
    }

    /** The state of the repair of damaged records (R6.40). */
    public enum Repair {
        /** Nothing happens yet: this replica has no metadata. */
        NONE,
        /** The damaged ranges are being copied from another replica, or will be after a pause. */
        REPAIRING,
        /** Another in-sync replica is asked to read them. */
        ASKING,
        /** The damaged log stays: no other replica has read the records, or this replica is still needed. */
        KEPT,
        /** Another replica has the records: this one leaves the ISR and starts again with an empty log. */
        LEAVING
    }

    /** @param other the replica that is being asked, or has the records; -1 if there is none */
    public record Damage(List<OffsetRange> ranges, Repair repair, int other) {
        public Damage {
            ranges = List.copyOf(ranges);
        }
    }

    /**
     * @param epochStart log end offset when this leader epoch began
     * @param committedIsr the ISR in the metadata
     * @param servesClients true if consumers' reads and produce requests with acks 0 and 1 are served (B6)
     * @param pending the ISR change in flight, or null
     * @param refusal the controllers' last refusal in this leader epoch, or null
     */
    public record Leadership(
            long epochStart,
            List<Integer> committedIsr,
            boolean servesClients,
            Mark mark,
            List<Follower> followers,
            Pending pending,
            Refusal refusal,
            List<Slow> slow) {
        public Leadership {
            slow = List.copyOf(slow);
            committedIsr = List.copyOf(committedIsr);
            followers = List.copyOf(followers);
        }
    }

    /**
     * A replica that its leader keeps out of the ISR (B24).
     *
     * @param ageMs time since it was found slow
     * @param keptUpMs time since it was last late
     * @param probationMs time for which it must keep up before it returns; 0 if it only has to catch up
     */
    public record Slow(int broker, String reason, long ageMs, long keptUpMs, long probationMs) {}

    /** The reason why the high watermark does not rise. */
    public enum Hold {
        /** No reason: all written records are below it. */
        NOTHING,
        /** The committed ISR is smaller than the min ISR (R3.7). */
        BELOW_MIN_ISR,
        /**
         * An upper bound was reported to the controllers; the high watermark stays there until the partition epoch
         * moves (B1).
         */
        REPORTED,
        /** A follower that counts has not fetched further (R3.1, R3.2). */
        FOLLOWER,
        /** The whole ISR was lost, and the leader waits for a second replica although the min ISR is 1 (B26). */
        SECOND_REPLICA,
        /** A replica has returned with a longer log and is about to lead (B26). */
        LONGER_LOG
    }

    /**
     * @param standsForMs for how long there have been records above the high watermark without it moving;
     *     {@link #NEVER_MS} if there are none
     * @param holders for {@link Hold#FOLLOWER}: the followers that have fetched least, among the maximal ISR and the
     *     replicas that keep up and wait to join
     */
    public record Mark(Hold hold, long standsForMs, List<Integer> holders) {
        public Mark {
            holders = List.copyOf(holders);
        }
    }

    /** The reason why a replica is not in the ISR; the first that applies. */
    public enum Absence {
        /** It is in the ISR. */
        NONE,
        /** It was slow, and has not kept up for long enough since (B24). */
        SLOW,
        /** It held back the high watermark while it had no connection to the leader, and has not caught up since (B24). */
        DISCONNECTED,
        /** No broker of that id is registered. */
        NOT_REGISTERED,
        /** Its broker is fenced or shutting down (R2.12). */
        NOT_ACTIVE,
        /** It has not fetched since this leader began. */
        NEVER_FETCHED,
        /** The last fetch came from an earlier incarnation of its broker (R2.12). */
        OLD_INCARNATION,
        /** It has not fetched within the lag limit (B14). */
        SILENT,
        /** It has not reached the high watermark (R2.11). */
        BELOW_MARK,
        /** It has not reached the start of this leader epoch (R2.13). */
        BELOW_EPOCH_START,
        /** After a crash its log could start with records that a client was told are deleted (R2.13). */
        KEEPS_DELETED,
        /** The balancer moves the partition to it, and it must keep up for a while first (R7.114). */
        ON_TRIAL,
        /** The controllers refused it; it is proposed again later (O21). */
        REFUSED,
        /** The change that adds it is in flight. */
        JOINING,
        /** Another ISR change is in flight and must complete first. */
        OTHER_CHANGE_FIRST,
        /** No reason any more: it is proposed with the next event. */
        ABOUT_TO_JOIN
    }

    /**
     * Another replica as its leader knows it.
     *
     * @param holdsMark true if the high watermark waits for it: it is in the maximal ISR, or keeps up and waits to join
     * @param end its log end offset, -1 if unknown
     * @param caughtUpAgoMs time since it was last caught up with the leader
     * @param heardAgoMs time since its session last fetched, whether or not that fetch named this partition
     * @param leavesInMs for a member that is behind: time until it leaves the ISR unless it catches up, negative if
     *     overdue; {@link Long#MAX_VALUE} for any other replica
     * @param retryInMs time until a refused replica is proposed again; 0 without a refusal
     */
    public record Follower(
            int broker,
            boolean inIsr,
            boolean holdsMark,
            long end,
            long caughtUpAgoMs,
            long heardAgoMs,
            Absence absence,
            long leavesInMs,
            long retryInMs) {}

    /** The kinds of change that a leader proposes. */
    public enum Change {
        EXPAND,
        SHRINK,
        /** Asks for another leader (B25, B26). */
        HAND_OVER,
        /** Reports an upper bound of the high watermark below the min ISR (B1). */
        REPORT,
        /** Proposes the committed ISR again, so that an unanswered attempt becomes void (B9). */
        CANCEL
    }

    /**
     * An ISR change that has not taken effect yet.
     *
     * @param brokers the replicas that join or leave
     * @param proposed the proposed ISR
     * @param ageMs time since it was first sent
     * @param accepted true if the controllers have accepted it and this broker has not applied that metadata yet (B3)
     * @param unknownAttempt true if an attempt ended without an answer and may still take effect (B9)
     * @param resendInMs time until it is sent again; {@link #NEVER_MS} while an attempt is in flight
     */
    public record Pending(
            Change change,
            List<Integer> brokers,
            List<Integer> proposed,
            String reason,
            long ageMs,
            boolean accepted,
            boolean unknownAttempt,
            long resendInMs) {
        public Pending {
            brokers = List.copyOf(brokers);
            proposed = List.copyOf(proposed);
        }
    }

    /** An ISR change that the controllers refused. */
    public record Refusal(ErrorCode error, List<Integer> proposed, String reason, long agoMs) {
        public Refusal {
            proposed = List.copyOf(proposed);
        }
    }

    /** The present activity of a follower. */
    public enum Activity {
        FETCHING,
        /** Truncating its log to what the leader's log has. */
        TRUNCATING,
        /** Asking the leader for the start and end of its log. */
        ASKING,
        /** Waiting until it may fetch again. */
        DELAYED
    }

    /**
     * @param fetchOffset offset of the next fetch
     * @param delayedForMs time until the next fetch, for {@link Activity#DELAYED}; otherwise 0
     * @param lastError error of the last answer
     * @param leaderMark the leader's high watermark in its last answer, -1 before the first
     * @param toldAgoMs time since the leader last answered with something new about this partition
     */
    public record Followership(
            int leader,
            Activity activity,
            long fetchOffset,
            long delayedForMs,
            ErrorCode lastError,
            long leaderMark,
            long toldAgoMs) {}
}
