package io.tidemark.broker.sim;

import io.tidemark.model.metadata.MetadataLevel;
import java.util.EnumSet;
import java.util.Set;

/**
 * What is decided about one cluster before it runs: by its {@link Schedule} or, without one, by the range of its seed.
 *
 * @param schedule null if the cluster draws its faults while it runs
 */
record Plan(long seed, Schedule schedule, Set<Feature> features) {
    private static final long SECOND = 1_000_000;

    static Plan of(long seed) {
        Schedule schedule = ScheduleDraw.of(seed);
        return schedule == null ? new Plan(seed, null, Mix.features(seed)) : of(schedule);
    }

    static Plan of(Schedule schedule) {
        return new Plan(schedule.seed(), schedule, schedule.features());
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    int get(Setting setting) {
        return schedule == null ? setting.usual : schedule.get(setting);
    }

    /**
     * Returns the plan of the second cluster. Several disks take most of a seed's time, so only one of the two has
     * them.
     */
    Plan twin(Chance chance) {
        long other = Mix.MIRRORS_FROM + chance.between(0, 999_999_999);
        other += has(Feature.DISKS) && Mix.range(other) >= Mix.DISKS_FROM ? 1 : 0;
        Set<Feature> own = EnumSet.copyOf(schedule == null ? Mix.features(other) : features);
        own.removeAll(
                schedule == null
                        ? Set.of(Feature.BACKUPS, Feature.TIER)
                        : Set.of(Feature.BACKUPS, Feature.DISKS, Feature.FULL_DISKS, Feature.QUEUES));
        if (has(Feature.TIER)) {
            own.add(Feature.TIER);
        }
        return new Plan(other, schedule, own);
    }

    private boolean isIn(long first, long end) {
        return schedule == null && seed >= first && seed < end;
    }

    /** Returns the plot that is the only fault; null if there is none. */
    private Plot plot() {
        return schedule == null ? Plot.ofSeed(seed) : null;
    }

    /** Returns when the faults end, in microseconds. */
    long healAt() {
        if (schedule != null || seed >= Mix.BACKUPS_FROM) {
            return Schedule.FAULTS_UNTIL_MS * 1_000L;
        }
        return (seed >= Mix.FIRST_SEED ? 30 : plot() != null ? 17 : brief() ? 11 : 56) * SECOND;
    }

    /** True for the short runs, which leave the checks of fetches (I14) to the other seeds. */
    boolean brief() {
        return schedule != null
                || isIn(Simulation.TRANSACTIONS_FROM, Simulation.MIXED_FROM)
                || plot() != null
                || seed >= Mix.BACKUPS_FROM;
    }

    /** Some kinds of seeds run at the level of the previous release, as an upgraded cluster does at first. */
    int metadataLevel() {
        return isIn(Simulation.TRANSACTIONS_FROM, Mix.BACKUPS_FROM) ? MetadataLevel.LOWEST : MetadataLevel.LATEST;
    }

    /** True if one broker after the other stops in order, and all others lose power just when it has stopped. */
    boolean losesWholeIsr() {
        return isIn(Simulation.LOST_ISR_FROM, Simulation.LATE_EPOCHS_FROM);
    }

    boolean postponesEpochs() {
        return schedule == null ? seed % 1_000_000_000 >= Simulation.LATE_EPOCHS_FROM : get(Setting.LATE_EPOCHS) == 1;
    }

    /** True if the profile of the transactions decides whether the topics of the clients are compacted. */
    boolean compactsAsTransactionsSay() {
        return isIn(Simulation.TRANSACTIONS_FROM, Mix.FIRST_SEED);
    }

    TransactionProfile transactions(Chance chance) {
        if (has(Feature.MIRROR)) {
            return TransactionProfile.background();
        } else if (plot() != null) {
            return TransactionProfile.of(plot());
        }
        TransactionProfile drawn = TransactionProfile.of(chance.fork());
        return schedule == null ? drawn : drawn.withoutPlots();
    }

    /** Returns how long tombstones and markers stay. */
    long deleteRetentionMs() {
        if (schedule != null) {
            return get(Setting.DELETE_RETENTION_MS);
        }
        Chance chance = new Chance(seed * 0xA24BAED4963EE407L).fork();
        // These draws keep the runs of the earlier seeds, which planted faults name.
        if (seed < Mix.SETTLED_FROM && chance.oneIn(3)) {
            chance.delay(1, 2 * healAt());
        }
        return chance.oneIn(3) ? 0 : chance.between(1, 3_000);
    }

    Profile profile(Chance chance, boolean compacts) {
        if (schedule != null) {
            return Profile.of(schedule);
        }
        boolean smallSegments = compacts || has(Feature.FLIPPED_BITS) || has(Feature.TIER);
        Profile drawn = Profile.of(chance.fork(), smallSegments, deleteRetentionMs());
        if (seed >= Mix.FIRST_SEED) {
            return adaptedToFeatures(has(Feature.BALANCER) ? drawn.withSpareBroker() : drawn, chance.fork());
        } else if (plot() != null) {
            return drawn.smaller().quiet().withMinIsr(2);
        } else if (losesWholeIsr()) {
            return drawn.quiet();
        }
        return has(Feature.SLOW_MACHINES) ? drawn.calmer(seed % 2 == 1) : brief() ? drawn.smaller() : drawn;
    }

    /** Transactions replace most other clients in two of three seeds. */
    private Profile adaptedToFeatures(Profile drawn, Chance chance) {
        Profile calm = has(Feature.SLOW_MACHINES) && chance.oneIn(2) ? drawn.calmer(chance.oneIn(2)) : drawn;
        Profile profile = has(Feature.TRANSACTIONS) && !chance.oneIn(3) ? calm.smaller() : calm;
        if (has(Feature.MIRROR)) {
            return profile.underMirrors();
        }
        return has(Feature.TIER) ? profile.underTier() : has(Feature.BACKUPS) ? profile.withTwoPartitions() : profile;
    }
}
