package io.tidemark.broker.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Something that a simulated cluster has besides plain producers and consumers. */
enum Feature {
    TRANSACTIONS,
    /** The topics of the clients are compacted. */
    COMPACTION,
    /** Machines become slow, and leaders look for slow replicas. */
    SLOW_MACHINES,
    /** Copies of running brokers are restored. */
    SNAPSHOTS,
    /** Bits flip in cold segments. */
    FLIPPED_BITS,
    /** The balancer and undo are on, and a {@link Caretaker} uses them. */
    BALANCER,
    /** Brokers have several disks, which {@link DiskFaults} treats badly. */
    DISKS,
    /** These disks are small and of unequal size, and fill up ({@link Fill}). */
    FULL_DISKS,
    BACKUPS,
    /** The cluster mirrors the model of Kafka, or its twin. */
    MIRROR,
    /** The source of the mirror is a second Tidemark. */
    TWIN,
    TIER,
    /** Share groups work on the topics of the clients ({@link QueueWork}). */
    QUEUES;

    /**
     * Draws two or three features, or seldom all that go together, and adds those that they need. Queues only read, and
     * show most beside other features, so a third of the seeds get them in addition.
     */
    static Set<Feature> draw(Schedule.Mode mode, Chance chance) {
        if (mode == Schedule.Mode.SITES && !chance.oneIn(3)) {
            // The commit rule needs a rare order of faults, and a cluster without features meets more faults a minute.
            return EnumSet.noneOf(Feature.class);
        }
        List<Feature> candidates = new ArrayList<>(EnumSet.complementOf(EnumSet.of(FULL_DISKS, TWIN, QUEUES)));
        if (mode != Schedule.Mode.LOSS) {
            // The manual says that a restored snapshot can take records back.
            candidates.remove(SNAPSHOTS);
        }
        Collections.shuffle(candidates, chance.random());
        Set<Feature> drawn = EnumSet.noneOf(Feature.class);
        int missing = chance.oneIn(25) ? candidates.size() : chance.between(2, 3);
        for (Feature candidate : candidates) {
            Set<Feature> more = EnumSet.of(candidate);
            more.addAll(candidate.companions(chance));
            more.addAll(drawn);
            if (missing > 0 && !drawn.contains(candidate) && goTogether(more)) {
                drawn = more;
                missing--;
            }
        }
        if (chance.oneIn(3)) {
            drawn.add(QUEUES);
        }
        return drawn;
    }

    private List<Feature> companions(Chance chance) {
        boolean half = chance.oneIn(2);
        return switch (this) {
            case DISKS -> half ? List.of(BALANCER, FULL_DISKS) : List.of(BALANCER);
            // Only a cluster with a caretaker restores topics.
            case BACKUPS -> half ? List.of(BALANCER) : List.of();
            // A switch is of interest only with open transactions.
            case MIRROR -> half ? List.of(TRANSACTIONS, TWIN) : List.of(TRANSACTIONS);
            default -> List.of();
        };
    }

    /** True if each feature has what it needs, and the simulation can run them all in one cluster. */
    static boolean goTogether(Set<Feature> all) {
        return (!all.contains(FULL_DISKS) || all.contains(DISKS))
                && (!all.contains(DISKS) || all.contains(BALANCER))
                && (!all.contains(TWIN) || all.contains(MIRROR))
                && (!all.contains(MIRROR) || all.contains(TRANSACTIONS))
                && (!all.contains(SNAPSHOTS) || !all.contains(BALANCER))
                && (!all.contains(FLIPPED_BITS) || Collections.disjoint(all, Set.of(TRANSACTIONS, SNAPSHOTS, DISKS)));
    }
}
