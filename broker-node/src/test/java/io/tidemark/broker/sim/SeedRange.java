package io.tidemark.broker.sim;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ranges of seeds that draw their own faults, by the names that {@code sim.sh --with} takes. */
enum SeedRange {
    PLAIN(0),
    STOPS(Simulation.LOST_ISR_FROM),
    LATE_EPOCHS(Simulation.LATE_EPOCHS_FROM),
    COMPACTION(Simulation.COMPACTED_FROM),
    BIT_FLIPS(Simulation.DECAY_FROM),
    SLOW_MACHINES(Simulation.SLOW_FROM),
    TRANSACTIONS(Simulation.TRANSACTIONS_FROM),
    LONG_TRANSACTIONS(Simulation.MIXED_FROM),
    TRANSACTION_PLOTS(Plot.FIRST_SEED),
    MIXED(Mix.FIRST_SEED),
    TOMBSTONES(Mix.SETTLED_FROM),
    MOVES(Mix.TENDED_FROM),
    DISKS(Mix.DISKS_FROM),
    FULL_DISKS(Mix.FILLING_FROM),
    BACKUPS(Mix.BACKUPS_FROM),
    MIRRORS(Mix.MIRRORS_FROM),
    TIER(Mix.TIER_FROM),
    EVERYTHING(Mix.EVERYTHING_FROM);

    private final long first;

    SeedRange(long first) {
        this.first = first;
    }

    /** Returns the constant that a user means: in the singular or the plural, with hyphens or spaces. */
    static <E extends Enum<E>> E named(E[] constants, String name) {
        String wanted = singular(name.replace(' ', '-'));
        return Stream.of(constants)
                .filter(constant -> singular(word(constant)).equals(wanted))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--with " + name + " is unknown here; choose from "
                        + Stream.of(constants).map(SeedRange::word).collect(Collectors.joining(", "))
                        + (constants instanceof SeedRange[]
                                ? ", or add --strict or --loss for features such as queues"
                                : "")));
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String singular(String word) {
        return word.replaceFirst("s$", "");
    }

    /** Returns the seed that {@code --from} means: a place within this range, or a seed of it. */
    long seed(long from) {
        long end = ordinal() + 1 < values().length ? values()[ordinal() + 1].first : Schedule.Mode.STRICT.firstSeed;
        long seed = from >= first ? from : first + from;
        if (seed >= end) {
            throw new IllegalArgumentException("--from " + from + " lies outside the seeds of --with " + word(this)
                    + ", which are " + first + " to " + (end - 1));
        }
        return seed;
    }
}
