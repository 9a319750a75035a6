package io.tidemark.broker.sim;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * A number that a {@link Schedule} fixes for its cluster. Each has a usual value, which a saved schedule leaves out. A
 * switch is 1 if it is on.
 */
enum Setting {
    BROKERS(3, chance -> chance.oneIn(4) ? 4 : 3),
    /** The broker whose machine may lose power, disks and files. */
    VICTIM(1, chance -> chance.between(1, 3)),
    /** The brokers take turns in this many racks; 0 for brokers without a rack. */
    RACKS(0, chance -> chance.of(List.of(0, 0, 2, 3))),
    LOOPS(1, chance -> chance.of(List.of(1, 1, 2, 3))),
    PARTITIONS(2, chance -> chance.between(1, 3)),
    /** The producers of each partition. The first is idempotent, the second is not, and the third has acks=0 or 1. */
    PRODUCERS(1, chance -> chance.between(1, 3)),
    THINK_MS(400, chance -> chance.between(100, 700)),
    LAG_LIMIT_MS(3_000, chance -> chance.between(10, 60) * 100),
    SLOWEST_SYNC_MS(5, chance -> chance.between(1, 30)),
    /** Brokers acknowledge only durable records. Three of four seeds that may leave keys unset have this, as by default. */
    FSYNC(0, chance -> chance.oneIn(4) ? 1 : 0),
    SEGMENT_BYTES(1_024, chance -> chance.between(2, 16) << 7),
    FLUSH_BYTES(8 << 10, chance -> chance.between(2, 24) << 10),
    RETENTION_BYTES(-1, chance -> chance.oneIn(4) ? chance.between(4, 32) << 8 : -1),
    DELETE_RETENTION_MS(1_000, chance -> chance.oneIn(3) ? 0 : chance.between(1, 3_000)),

    // The rest are internal limits. Their rare values reach in seconds what a real cluster reaches in months.

    HOT_BYTES(1 << 20, 4_096),
    /** Brokers store a new leader epoch only before its first batch, as in a large failover (R2.41). */
    LATE_EPOCHS(0, 1),
    /** A partition remembers two elections instead of eight. */
    SHORT_HISTORY(0, 1),
    /** The size of the cleaner's table of keys in three of four rounds. */
    KEY_TABLE_BYTES(1 << 20, 400),
    FETCH_SESSIONS(100, 2),
    /** The most that a follower fetches of one partition at a time. */
    REPLICA_FETCH_BYTES(32 << 10, 300),
    /** A third of all markers arrive after their coordinator has given up waiting. */
    LATE_MARKERS(0, 1),
    /** The time within which a record is synced in the background; 0 for never. */
    UNSYNCED_MAX_MS(5_000, chance -> chance.of(List.of(5_000, 5_000, 500, 0))),
    /**
     * A loss excuses no last value that a backup lacks. No seed draws this switch: it suits only a schedule in which
     * each loss leaves a whole log behind, as the election of a laggard does.
     */
    EXACT_BACKUPS(0, chance -> 0),
    /** The min ISR of the clients' topics. No seed draws another, because a min ISR of 1 can lose records. */
    MIN_ISR(2, chance -> 2),
    /** Turns the {@link SwapChecks} on. No seed draws this switch: it suits only brokers with one sound disk. */
    READS_IN_SWAPS(0, chance -> 0),
    /** The loops of a broker move to one thread and apart again, about once in this time; 0 for never. */
    REGROUP_MS(0, chance -> chance.of(List.of(0, 300, 3_000))),
    /** The newest writes that a loop keeps in memory for readers; 0 for none. */
    RECENT_BYTES(0, chance -> chance.of(List.of(0, 2 << 10, 64 << 10))),

    // Only the mode of sites draws the rest (Sites).
    REPLICAS(3, chance -> 3),
    MIN_RACKS(1, chance -> 1),
    /** The waiver's time; -1 for never. */
    WAIVE_MS(-1, chance -> -1),
    /** The round trip between brokers of different racks. */
    DISTANCE_MS(0, chance -> 0),
    /** The leaders should be in the rack of this broker; 0 for anywhere. */
    PREFERRED(0, chance -> 0),
    /** All machines in the rack of the victim may lose data, and no waiver leaves the commits to them. */
    WHOLE_SITE(0, chance -> 0),
    /** The broker of the victim's rack that may move to another one, and loses nothing; 0 for none. */
    MOVER(0, chance -> 0),

    /** The clients' topic has {@code flush.messages=1}. No seed draws this switch: the trials of durability cover it. */
    TOPIC_SYNCED(0, chance -> 0),

    // The rest leave keys to the defaults of the product (leaveUnset).
    /** Nobody sets a min ISR, nor a number of replicas unless the topics want racks ({@link UnsetCopies}). */
    UNSET_COPIES(0, chance -> 0),
    /** So many brokers join after the topics were created. */
    LATE_BROKERS(0, chance -> 0),
    /** The time between the starts of two such brokers. */
    JOIN_MS(1_000, chance -> 1_000),
    /** What stands for the seven days of a retention that nobody has set ({@link UnsetTimesWork}); -1 if the times are set. */
    UNSET_RETENTION_MS(-1, chance -> -1);

    final int usual;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final ToIntFunction<Chance> draw;

    Setting(int usual, ToIntFunction<Chance> draw) {
        this.usual = usual;
        this.draw = draw;
    }

    Setting(int usual, int rare) {
        this(usual, chance -> chance.oneIn(6) ? rare : usual);
    }

    /** Draws all settings, and adapts them to the features. Returns those that differ from their usual values. */
    static Map<Setting, Integer> draw(Schedule.Mode mode, Set<Feature> features, boolean mayBeUnset, Chance chance) {
        Map<Setting, Integer> drawn = new EnumMap<>(Setting.class);
        // A further draw in this loop would change the sites of every seed.
        for (Setting setting : EnumSet.range(BROKERS, MOVER)) {
            drawn.put(setting, setting.draw.applyAsInt(chance.fork()));
        }
        if (features.contains(Feature.BALANCER)) {
            // The balancer needs a spare broker.
            drawn.put(BROKERS, 4);
        }
        if (mode == Schedule.Mode.SITES) {
            Sites.draw(drawn, features, chance.fork());
        }
        if (features.contains(Feature.MIRROR)) {
            // The mirrored topics have clients of their own.
            drawn.putAll(Map.of(PARTITIONS, 1, PRODUCERS, 1, THINK_MS, 2_000));
        } else if (features.contains(Feature.TIER) || features.contains(Feature.BACKUPS)) {
            // Each tiny segment is uploaded, checked and read again.
            drawn.merge(PARTITIONS, 2, Math::min);
            drawn.merge(THINK_MS, 350 * drawn.get(PRODUCERS), Math::max);
        }
        if (mayBeUnset) {
            leaveUnset(drawn, mode, features, chance.fork());
            // The mode of loss needs brokers from which a loss of power takes committed records.
            if (mode != Schedule.Mode.LOSS && !chance.fork().oneIn(3)) {
                drawn.put(FSYNC, 1);
            }
        }
        drawn.entrySet().removeIf(entry -> entry.getValue() == entry.getKey().usual);
        return drawn;
    }

    private static void leaveUnset(
            Map<Setting, Integer> drawn, Schedule.Mode mode, Set<Feature> features, Chance chance) {
        if (chance.oneIn(3)) {
            return;
        }
        drawn.put(UNSET_COPIES, 1);
        boolean twoSites = drawn.get(RACKS) == 2 && drawn.get(MOVER) == 0;
        if (mode == Schedule.Mode.SITES ? twoSites && drawn.get(REPLICAS) == 4 : twoSites && chance.oneIn(2)) {
            drawn.putAll(Map.of(REPLICAS, 4, MIN_RACKS, 2, WAIVE_MS, Sites.KEYS_UNSET_MS, PREFERRED, 0));
            drawn.merge(BROKERS, features.contains(Feature.BALANCER) ? 5 : 4, Math::max);
        } else if (mode == Schedule.Mode.STRICT && chance.oneIn(3)) {
            drawn.put(LATE_BROKERS, drawn.get(BROKERS) - chance.between(1, 2));
            drawn.put(JOIN_MS, chance.between(3, 25) * 100);
        }
        // A single replica has only its own machine's word on the arrival of its records.
        if (UnsetTimesWork.suits(features) && drawn.get(BROKERS) - drawn.getOrDefault(LATE_BROKERS, 0) > 1) {
            drawn.put(UNSET_RETENTION_MS, chance.between(10, 80) * 100);
        }
    }
}
