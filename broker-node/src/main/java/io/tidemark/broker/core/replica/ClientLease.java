package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.ErrorCode;

/**
 * Decides whether the leader of one epoch still serves clients, or must assume that another broker may lead by now
 * (B6).
 */
final class ClientLease {
    static final String RAN_OUT =
            "this broker has lost contact with the controllers and some in-sync replicas: another may lead";
    /** Stands for "serves clients"; no lease ends at this moment. */
    private static final long SERVES = Long.MIN_VALUE;

    private final LeaderState leader;
    private final LeaderLease lease;
    private final Watchers watchers;
    /**
     * End of the lease after which waiting readers were notified that this leader serves no clients; {@link #SERVES} if
     * they were not.
     */
    private long turnedAwayAfterMs = SERVES;

    ClientLease(LeaderState leader, Watchers watchers) {
        this.leader = leader;
        this.lease = leader.settings().lease();
        this.watchers = watchers;
    }

    /**
     * True if the lease runs, or if no other replica can have been elected: all that could be still fetch from this
     * leader in its epoch. Joiners that may have been accepted count too, for they may be elected as well.
     */
    boolean serves(long nowMs) {
        if (lease.runs(nowMs)) {
            return true;
        }
        for (FollowerProgress follower : leader.followers().values()) {
            boolean electable = leader.isr().inMaximalIsr(follower.id)
                    || leader.partition().elr().contains(follower.id);
            if (electable && !follower.heardWithin(lease.lengthMs(), nowMs)) {
                return false;
            }
        }
        return true;
    }

    /**
     * The error for a client's request: a wrong leader epoch is reported first (R4.2), then that another broker may
     * lead.
     */
    ErrorCode error(int askedEpoch, long nowMs) {
        ErrorCode error = ReadRules.epochError(askedEpoch, leader.leaderEpoch());
        return error == ErrorCode.NONE && !serves(nowMs) ? ErrorCode.NOT_LEADER_OR_FOLLOWER : error;
    }

    /**
     * Makes waiting readers look again, once per lease, and be refused: nothing else would send them to another broker.
     */
    void ranOut(long nowMs, Effects effects) {
        boolean serves = serves(nowMs);
        if (!serves && turnedAwayAfterMs != lease.untilMs()) {
            effects.say("stops serving clients: no controller answered for the length of the lease, and not all in-sync"
                    + " replicas fetch");
            watchers.clientsTurnedAway(effects);
        }
        turnedAwayAfterMs = serves ? SERVES : lease.untilMs();
    }
}
