package io.tidemark.broker.core.replica;

import io.tidemark.broker.core.replica.Fetch.OfFollower;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives checks in other packages access to what a leader has recorded. */
public final class LeaderProbe {
    /** The last recorded fetch of a follower: its time, and the incarnation that sent it. */
    public record Fetch(long atMs, long brokerEpoch) {}

    private LeaderProbe() {}

    /** The registered broker epochs that a leader knows, by broker; empty if the replica does not lead. */
    public static Map<Integer, Long> registered(Replica replica) {
        Map<Integer, Long> epochs = new HashMap<>();
        if (replica.leading() != null) {
            replica.leading().brokers().forEach((id, view) -> epochs.put(id, view.epoch()));
        }
        return epochs;
    }

    /** The last fetches of followers that have fetched; empty if the replica does not lead. */
    public static Map<Integer, Fetch> fetches(Replica replica) {
        Map<Integer, Fetch> fetches = new HashMap<>();
        if (replica.leading() != null) {
            replica.leading().followers().forEach((id, follower) -> {
                if (follower.seen()) {
                    fetches.put(id, new Fetch(follower.lastFetchMs(), follower.brokerEpoch()));
                }
            });
        }
        return fetches;
    }

    /** Makes a leader find a replica slow, whatever its progress; the next tick acts on it. */
    public static void slow(Replica replica, int slow, long nowMs) {
        replica.leading().state().foundSlow(slow, SlowReplicas.Kind.OFTEN, "by order", nowMs);
    }

    /** True if a pending expansion of the ISR adds a replica that has not caught up within the lag limit. */
    public static boolean hasLaggingJoiner(Replica replica, long nowMs) {
        if (!(replica.isr() instanceof IsrState.PendingExpand expand)) {
            return false;
        }
        LeaderState leader = replica.leading().state();
        return expand.joiners().stream()
                .anyMatch(joiner -> !leader.caughtUp(leader.followers().get(joiner), nowMs));
    }

    /** The durable log start. */
    public static long storedLogStart(Replica replica) {
        return replica.storedLogStart();
    }

    /** The ISR and its pending change, as scenarios write them; "" if the replica does not lead. */
    public static String isr(Replica replica) {
        IsrState isr = replica.isr();
        if (isr instanceof IsrState.PendingExpand expand) {
            return "pending expand " + text(isr.isr()) + " + " + text(expand.joiners());
        } else if (isr instanceof IsrState.PendingShrink shrink) {
            return "pending shrink " + text(isr.isr()) + " - " + text(shrink.leavers());
        } else if (isr instanceof IsrState.Cancelling cancelling) {
            return "cancelling " + text(isr.isr()) + " + " + text(cancelling.joiners());
        } else if (isr instanceof IsrState.HandingOver) {
            return "handing over " + text(isr.isr());
        } else if (isr instanceof IsrState.GivingWay pending) {
            return "giving way " + text(isr.isr()) + " to " + pending.successor();
        } else if (isr instanceof IsrState.Reporting) {
            return "reporting " + text(isr.isr());
        }
        return isr == null ? "" : "committed " + text(isr.isr());
    }

    /** The offset of a fetch, or the claim that it makes (B26), as scenarios write them. */
    public static String offset(FetchPosition position) {
        Claim claim = Claim.at(position.offset());
        return claim == null ? "at " + position.offset() : "claims " + claim;
    }

    private static String text(List<Integer> ids) {
        return ids.toString().replace(" ", "");
    }

    /** The leader's knowledge of its followers as text. */
    public static String known(Replica replica) {
        if (replica.leading() == null) {
            return "nothing, it does not lead";
        }
        StringBuilder words = new StringBuilder("end " + replica.logEnd());
        replica.leading()
                .followers()
                .forEach((id, follower) -> words.append(", ")
                        .append(id)
                        .append(" at ")
                        .append(follower.end())
                        .append(" epoch ")
                        .append(follower.brokerEpoch())
                        .append(follower.session() == null ? " without a session" : ""));
        return words + ", brokers " + replica.leading().brokers();
    }

    /** Returns the fetch that a leader gets from a follower at that position, which has no records on their way. */
    public static OfFollower fetchAt(int follower, FetchPosition position, SessionClock clock) {
        return new OfFollower(
                follower,
                position.leaderEpoch(),
                position.offset(),
                position.lastFetchedEpoch(),
                position.logStart(),
                position.settledTo(),
                clock,
                true,
                Math.max(0, position.writtenEnd()),
                position.fetchesAhead());
    }
}
