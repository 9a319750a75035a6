package io.tidemark.quorum.core;

import io.tidemark.model.metadata.RackSettings;
import io.tidemark.quorum.core.balance.Load;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Chooses the replicas of new partitions among a set of brokers, by the counts that the balancer compares (R7.82).
 *
 * <p>The leader is the unfenced broker that leads the fewest partitions of the topic. Each follower comes from a rack
 * with the fewest replicas of the partition, is unfenced if possible, and follows the fewest partitions of the topic.
 * Among equals, the broker with the fewest leaders or replicas in the whole cluster wins, and then chance. A broker is
 * passed over if it is so far ahead of another that the balancer would move the new leader or replica there.
 */
final class PlacementPool {
    /** One broker with its counts, which include what the command has placed so far. All pools share the instance. */
    static final class Broker {
        final int id;
        /** The racks are numbered from 0. */
        final int rack;
        /** Empty if it has no rack. */
        final String rackName;

        final boolean fenced;
        final boolean retiring;
        /** True if it has no directory with its reserve. */
        boolean refusesRecords;

        int replicas;
        int leaders;
        int topicLeaders;
        int topicFollowers;

        Broker(int id, int rack, String rackName, boolean fenced, boolean retiring) {
            this.id = id;
            this.rack = rack;
            this.rackName = rackName;
            this.fenced = fenced;
            this.retiring = retiring;
        }

        /** The lower, the more likely a replica stays there and works. */
        private int unfitness() {
            return (fenced ? 2 : 0) + (retiring || refusesRecords ? 1 : 0);
        }
    }

    private static final Comparator<Broker> BY_REPLICAS = (a, b) -> Integer.compare(a.replicas, b.replicas);
    private static final Comparator<Broker> AS_FOLLOWER = (a, b) -> a.topicFollowers != b.topicFollowers
            ? Integer.compare(a.topicFollowers, b.topicFollowers)
            : Integer.compare(a.replicas, b.replicas);
    private static final Comparator<Broker> IN_TURN = (a, b) -> Integer.compare(a.topicLeaders, b.topicLeaders);
    private static final Comparator<Broker> AS_LEADER =
            IN_TURN.thenComparingInt(broker -> broker.leaders).thenComparing(BY_REPLICAS);

    private final List<Broker> brokers;
    private final Seeded chance;
    private final boolean avoidsGaps;
    private final int unfenced;
    private final int racks;
    private int untilShuffle;

    /** @param avoidsGaps false to spread each topic evenly, however far ahead a broker is */
    PlacementPool(List<Broker> brokers, boolean avoidsGaps, Seeded chance) {
        this.brokers = new ArrayList<>(brokers);
        this.avoidsGaps = avoidsGaps;
        this.chance = chance;
        this.unfenced = (int) brokers.stream().filter(broker -> !broker.fenced).count();
        this.racks =
                (int) brokers.stream().map(broker -> broker.rack).distinct().count();
    }

    int size() {
        return brokers.size();
    }

    int unfenced() {
        return unfenced;
    }

    int racks() {
        return racks;
    }

    /** Returns how many replicas of a partition share a rack, if they are spread as evenly as these brokers allow. */
    int mostInOneRack(int replicationFactor) {
        List<Broker> chosen = complete(new ArrayList<>(), replicationFactor, BY_REPLICAS, Double.POSITIVE_INFINITY);
        return chosen.stream().mapToInt(broker -> inRack(chosen, broker)).max().orElse(0);
    }

    /**
     * Returns the replicas of a partition, the leader first. Requires that many brokers, one of them unfenced.
     *
     * @param left the partitions of the topic that are still to be placed, this one included
     * @param preferred the racks whose replicas come first, in this order (RK9)
     */
    List<Broker> next(int replicationFactor, int left, List<String> preferred) {
        if (untilShuffle-- == 0) {
            chance.shuffle(brokers);
            untilShuffle = unfenced - 1;
        }
        double replicaLimit = limit(Load.REPLICAS, broker -> broker.replicas);
        List<Broker> leaders = fittest(List.of());
        ToIntFunction<Broker> rank = broker -> RackSettings.rank(preferred, broker.rackName);
        int bestRank = leaders.stream().mapToInt(rank).min().orElseThrow();
        leaders.removeIf(broker -> rank.applyAsInt(broker) > bestRank);
        if (replicaLimit < Double.POSITIVE_INFINITY) {
            List<Broker> lightest = complete(new ArrayList<>(), replicationFactor, BY_REPLICAS, replicaLimit);
            if (leaders.stream().anyMatch(broker -> canReplaceOne(broker, lightest, replicaLimit))) {
                leaders.removeIf(broker -> !canReplaceOne(broker, lightest, replicaLimit));
            }
        }
        // While every broker will get its turn, a random order keeps the same brokers from sharing all partitions.
        Broker leader = best(
                leaders,
                left >= unfenced ? IN_TURN : AS_LEADER,
                broker -> broker.leaders,
                limit(Load.LEADERS, broker -> broker.leaders));
        List<Broker> replicas =
                complete(new ArrayList<>(List.of(leader)), replicationFactor, AS_FOLLOWER, replicaLimit);
        // The second replica takes over from a failed leader, so that must not always be the same broker.
        List<Broker> followers = replicas.subList(1, replicas.size());
        chance.shuffle(followers);
        followers.sort(Comparator.comparingInt(Broker::unfitness));
        replicas.sort(Comparator.comparingInt(rank));
        return replicas;
    }

    /**
     * Returns the gap that the next replica must not open. There is none while all gaps are too narrow for the balancer
     * to begin; once it begins, it closes narrow ones too.
     */
    private double limit(Load load, ToIntFunction<Broker> count) {
        long sum = 0;
        int least = Integer.MAX_VALUE;
        int most = 0;
        for (Broker broker : brokers) {
            if (!broker.fenced) {
                int own = count.applyAsInt(broker);
                sum += own;
                least = Math.min(least, own);
                most = Math.max(most, own);
            }
        }
        double mean = (double) sum / unfenced;
        return avoidsGaps && most + 1 - least >= load.wideGap(mean) ? load.closedGap(mean) : Double.POSITIVE_INFINITY;
    }

    /** True if the broker can take the place of one of the replicas without costing a rack or reaching the limit. */
    private static boolean canReplaceOne(Broker broker, List<Broker> replicas, double limit) {
        for (Broker other : replicas) {
            if (broker.replicas + 1 - other.replicas < limit
                    && (broker.rack == other.rack || inRack(replicas, broker) < inRack(replicas, other))) {
                return true;
            }
        }
        return false;
    }

    private List<Broker> complete(List<Broker> chosen, int size, Comparator<Broker> order, double limit) {
        while (chosen.size() < size) {
            chosen.add(best(fittest(chosen), order, broker -> broker.replicas, limit));
        }
        return chosen;
    }

    /** Returns the other brokers of the racks with the fewest chosen ones; unfit ones only if need be. */
    private List<Broker> fittest(List<Broker> chosen) {
        List<Broker> fittest = new ArrayList<>(brokers.size());
        int least = Integer.MAX_VALUE;
        for (Broker broker : brokers) {
            int rank = 4 * inRack(chosen, broker) + broker.unfitness();
            if (rank <= least && !chosen.contains(broker)) {
                if (rank < least) {
                    fittest.clear();
                    least = rank;
                }
                fittest.add(broker);
            }
        }
        return fittest;
    }

    private static int inRack(List<Broker> chosen, Broker broker) {
        int count = 0;
        for (int i = 0; i < chosen.size(); i++) {
            count += chosen.get(i).rack == broker.rack ? 1 : 0;
        }
        return count;
    }

    /** Returns the first in that order, of the brokers that one more leaves less than the limit ahead of the lowest. */
    private static Broker best(
            List<Broker> among, Comparator<Broker> order, ToIntFunction<Broker> count, double limit) {
        int least = Integer.MAX_VALUE;
        for (Broker broker : among) {
            least = Math.min(least, count.applyAsInt(broker));
        }
        Broker best = null;
        for (Broker broker : among) {
            if (count.applyAsInt(broker) + 1 - least < limit && (best == null || order.compare(broker, best) < 0)) {
                best = broker;
            }
        }
        return best;
    }
}
