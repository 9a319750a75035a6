package io.tidemark.broker.core.replica;

import java.util.List;
import java.util.Map;

/**
 * Chooses the replica that a consumer should read from (R4.40), as Kafka's rack-aware selector does: the leader if it
 * is in the consumer's rack; else the member of the committed ISR in that rack that has the offset and the highest log
 * end offset; else the leader.
 */
final class NearestReplica {
    private NearestReplica() {}

    static int of(
            String rack,
            long offset,
            int leader,
            List<Integer> isr,
            Map<Integer, FollowerProgress> followers,
            Map<Integer, BrokerView> brokers) {
        if (stands(brokers.get(leader), rack)) {
            return leader;
        }
        FollowerProgress best = null;
        for (int member : isr) {
            FollowerProgress follower = followers.get(member);
            BrokerView view = brokers.get(member);
            if (follower != null
                    && stands(view, rack)
                    && view.active()
                    && follower.end() >= offset
                    && follower.logStart() <= offset
                    && (best == null || isBetter(follower, best))) {
                best = follower;
            }
        }
        return best == null ? leader : best.id;
    }

    private static boolean stands(BrokerView view, String rack) {
        return view != null && view.rack().equals(rack);
    }

    private static boolean isBetter(FollowerProgress one, FollowerProgress other) {
        return one.end() != other.end() ? one.end() > other.end() : one.lastCaughtUpMs() > other.lastCaughtUpMs();
    }
}
