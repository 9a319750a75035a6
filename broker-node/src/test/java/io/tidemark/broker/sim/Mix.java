package io.tidemark.broker.sim;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The features of a seed without a {@link Schedule}. From {@link #FIRST_SEED} on, each is drawn independently of the
 * others, whereas the ranges below have fixed combinations.
 *
 * @param slow true if machines become slow, and leaders look for slow replicas
 * @param compacted true if the topics of the clients are compacted
 * @param snapshots true if copies of running brokers are restored
 * @param decays true if bits flip in cold segments
 */
record Mix(boolean slow, boolean transactions, boolean compacted, boolean snapshots, boolean decays) {
    static final long FIRST_SEED = 7_000_000_000L;

    /** From this seed on, all topics are compacted, and tombstones and markers go from the start. */
    static final long SETTLED_FROM = 8_000_000_000L;

    /** From this seed on, the balancer and undo are on, and a {@link Caretaker} uses them. */
    static final long TENDED_FROM = 9_000_000_000L;

    /** From this seed on, brokers also have several disks, which {@link DiskFaults} treats badly. */
    static final long DISKS_FROM = 10_000_000_000L;

    /** From this seed on, these disks are small and of unequal size, and fill up ({@link Fill}). */
    static final long FILLING_FROM = 11_000_000_000L;

    /** From this seed on, an operator backs up and restores ({@link BackupWork}) in the clusters of all these ranges. */
    static final long BACKUPS_FROM = 12_000_000_000L;

    /** From this seed on, a cluster of these ranges mirrors the model of Kafka, or a second cluster ({@link MirrorWork}). */
    static final long MIRRORS_FROM = 13_000_000_000L;
    /** From this seed on, a cluster of these ranges has a cold tier ({@link TierWork}); some have backups or mirrors too. */
    static final long TIER_FROM = 14_000_000_000L;

    /**
     * From this seed on, every cluster has transactions, the balancer, undo, several disks, backups and a cold tier. Two of
     * three have a mirror too; the third keeps the faster clients and the jumping clocks that mirrors exclude.
     */
    static final long EVERYTHING_FROM = 15_000_000_000L;

    /** The seeds with backups or mirrors take turns in these ranges. Only those with a caretaker restore topics. */
    private static final List<Long> UNDER_BACKUPS =
            List.of(TENDED_FROM, DISKS_FROM, FIRST_SEED, TENDED_FROM, FILLING_FROM, SETTLED_FROM, TENDED_FROM);

    /** Returns the seed itself or, for one with backups or mirrors, the first seed of the range whose features it draws. */
    static long range(long seed) {
        if (seed >= EVERYTHING_FROM) {
            return seed % 4 < 2 ? DISKS_FROM : FILLING_FROM;
        }
        return seed < BACKUPS_FROM ? seed : UNDER_BACKUPS.get((int) ((seed - BACKUPS_FROM) % UNDER_BACKUPS.size()));
    }

    /** The divisors here and below have no common factor with each other, or with the number of ranges. */
    private static boolean hasMirrors(long seed) {
        if (seed >= EVERYTHING_FROM) {
            return seed % 3 != 0;
        }
        return seed >= MIRRORS_FROM && (seed < TIER_FROM || seed % 9 == 0);
    }

    private static boolean hasBackups(long seed) {
        if (seed >= EVERYTHING_FROM) {
            return true;
        }
        return hasMirrors(seed) ? seed % 11 == 0 : seed >= BACKUPS_FROM && (seed < TIER_FROM || seed % 5 == 0);
    }

    private static Mix of(long seed) {
        if (seed < FIRST_SEED) {
            boolean transactions = seed >= Simulation.TRANSACTIONS_FROM;
            boolean slow = !transactions && seed >= Simulation.SLOW_FROM;
            boolean decays = seed >= Simulation.DECAY_FROM && seed < Simulation.SLOW_FROM;
            boolean compacted =
                    decays ? seed % 2 == 1 : seed >= Simulation.COMPACTED_FROM && seed < Simulation.DECAY_FROM;
            return new Mix(slow, transactions, compacted, false, decays);
        }
        Chance chance = new Chance(seed * 0xD1B54A32D192ED03L).fork();
        if (seed >= EVERYTHING_FROM) {
            return new Mix(chance.oneIn(4), true, chance.oneIn(2), false, false);
        }
        if (range(seed) >= TENDED_FROM) {
            return seed < DISKS_FROM && chance.oneIn(8)
                    ? new Mix(false, false, true, false, true)
                    : new Mix(chance.oneIn(6), chance.oneIn(2), chance.oneIn(2), false, false);
        }
        if (range(seed) < SETTLED_FROM) {
            return new Mix(chance.oneIn(2), chance.oneIn(2), chance.oneIn(2), chance.oneIn(2), false);
        }
        return chance.oneIn(4)
                ? new Mix(false, false, true, false, true)
                : new Mix(chance.oneIn(6), chance.oneIn(2), true, chance.oneIn(2), false);
    }

    /** Returns the features of a seed that has no {@link Schedule}. */
    static Set<Feature> features(long seed) {
        Mix mix = of(seed);
        boolean mirrored = hasMirrors(seed);
        Map<Feature, Boolean> all = new EnumMap<>(Feature.class);
        // The switches of a mirror need transactions to be of interest.
        all.put(Feature.TRANSACTIONS, mirrored ? !mix.decays : mix.transactions);
        all.put(Feature.COMPACTION, mix.compacted);
        all.put(Feature.SLOW_MACHINES, mix.slow);
        all.put(Feature.SNAPSHOTS, mix.snapshots);
        all.put(Feature.FLIPPED_BITS, mix.decays);
        all.put(Feature.BALANCER, range(seed) >= TENDED_FROM);
        all.put(Feature.DISKS, range(seed) >= DISKS_FROM);
        all.put(Feature.FULL_DISKS, range(seed) >= FILLING_FROM);
        all.put(Feature.BACKUPS, hasBackups(seed));
        all.put(Feature.MIRROR, mirrored);
        all.put(Feature.TWIN, mirrored && seed % 2 == 1);
        all.put(Feature.TIER, seed >= TIER_FROM);
        all.values().removeIf(has -> !has);
        return all.keySet();
    }
}
