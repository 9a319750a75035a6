package io.tidemark.broker.sim;

import static io.tidemark.broker.sim.SimulationTest.LAST_EVENTS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixed seeds for each feature, which take minutes; scripts/dev/sim.sh runs more of them. */
@Tag("long")
@Tag("simulation")
class ManySeedsTest {
    static final int SEEDS_A_BLOCK = 25;

    private static ErrorLog errors;

    @BeforeAll
    static void listen() {
        errors = new ErrorLog();
    }

    @AfterAll
    static void stopListening() {
        errors.close();
    }

    @Test
    void flippedBitsAreRepairedAndNeverServed() {
        int repaired = 0;
        for (long seed = Simulation.DECAY_FROM; seed < Simulation.DECAY_FROM + SEEDS_A_BLOCK; seed++) {
            Simulation simulation = new Simulation(seed);
            assertThat(simulation.run(0).breach()).as("seed %d", seed).isNull();
            repaired += simulation.flips - 10 * simulation.flippedBack;
        }
        assertThat(repaired).as("nine of ten flips are repaired, at least").isPositive();
    }

    /** B16, B24, B25. */
    @Test
    void slowReplicasLeaveAndNothingIsLost() {
        int followers = 0;
        int leaders = 0;
        for (long seed = Simulation.SLOW_FROM; seed < Simulation.SLOW_FROM + 2 * SEEDS_A_BLOCK; seed++) {
            Simulation simulation = errors.watch(seed);
            assertThat(simulation.run(0).breach())
                    .as("scripts/dev/sim.sh --seed %d", seed)
                    .isNull();
            followers += simulation.slowFollowers;
            leaders += simulation.slowLeaders;
        }
        assertThat(followers).isGreaterThan(20);
        assertThat(leaders).isGreaterThan(6);
    }

    @Test
    void compactedTopicsKeepTheLastRecordOfEachKey() {
        long removed = 0;
        for (long seed = Simulation.COMPACTED_FROM; seed < Simulation.COMPACTED_FROM + SEEDS_A_BLOCK; seed++) {
            Simulation simulation = errors.watch(seed);
            assertThat(simulation.run(0).breach())
                    .as("scripts/dev/sim.sh --seed %d", seed)
                    .isNull();
            removed += simulation.compactedAway;
        }
        assertThat(removed).as("records that compaction has removed").isGreaterThan(1_000);
    }

    /** G0.1, G1.30 to G1.35. */
    @Test
    void tombstonesAndMarkersGoAndNothingReturns() {
        long purged = 0;
        for (long seed = Mix.SETTLED_FROM; seed < Mix.SETTLED_FROM + SEEDS_A_BLOCK; seed++) {
            Simulation simulation = errors.watch(seed);
            assertThat(simulation.run(0).breach())
                    .as("scripts/dev/sim.sh --seed %d", seed)
                    .isNull();
            purged += simulation.purged;
        }
        assertThat(purged).as("tombstones and markers that are gone").isGreaterThan(100);
    }

    /** D2 to D11. */
    @Test
    void disksThatFailHangAndReturnLoseNothing() {
        Set<String> seen = new TreeSet<>();
        for (long seed = Mix.DISKS_FROM; seed < Mix.DISKS_FROM + SEEDS_A_BLOCK; seed++) {
            Simulation simulation = errors.watch(seed);
            assertThat(simulation.run(0).breach())
                    .as("scripts/dev/sim.sh --seed %d", seed)
                    .isNull();
            seen.addAll(simulation.checks().care.seen);
        }
        assertThat(seen)
                .contains(
                        "ReportDisks arrived",
                        "RegisterBroker arrived",
                        "ReportDisks renewed",
                        "RebuildReplicas renewed",
                        "between the renames");
    }

    /** R2.41, R5.24: with crashes alone, with transactions, and with moves between disks. */
    @ParameterizedTest
    @ValueSource(longs = {0, Simulation.TRANSACTIONS_FROM, Mix.DISKS_FROM})
    void postponedEpochsLoseNothing(long kind) {
        long first = kind + Simulation.LATE_EPOCHS_FROM;
        Set<String> seen = new TreeSet<>();
        for (long seed = first; seed < first + SEEDS_A_BLOCK / 4; seed++) {
            Simulation simulation = errors.watch(seed);
            assertThat(simulation.run(0).breach())
                    .as("scripts/dev/sim.sh --seed %d", seed)
                    .isNull();
            seen.addAll(simulation.checks().care.seen);
        }
        assertThat(seen).contains("an epoch is postponed");
    }

    /** R5.26. Work rarely meets a log without files, and any change shifts the seeds that do, so this takes a whole block. */
    @Test
    void logsThatServeBeforeTheyHaveFilesLoseNothing() {
        Set<String> seen = new TreeSet<>();
        long first = Schedule.Mode.STRICT.firstSeed;
        for (long seed = first; seed < first + SEEDS_A_BLOCK; seed++) {
            Simulation simulation = errors.watch(seed);
            assertThat(simulation.run(0).breach())
                    .as("scripts/dev/sim.sh --seed %d", seed)
                    .isNull();
            seen.addAll(simulation.checks().care.seen);
        }
        assertThat(seen).contains("a leader serves without files", "work waits for the files of a new log");
    }

    /** D13, D14. */
    @Test
    void copiesTakeNoDiskPastItsReserve() {
        Set<String> seen = new TreeSet<>();
        for (long seed = Mix.FILLING_FROM; seed < Mix.FILLING_FROM + SEEDS_A_BLOCK / 4; seed++) {
            Simulation simulation = errors.watch(seed);
            assertThat(simulation.run(0).breach())
                    .as("scripts/dev/sim.sh --seed %d", seed)
                    .isNull();
            seen.addAll(simulation.checks().care.seen);
        }
        assertThat(seen).contains("a disk lacks its reserve", "a copy waits for room", "ReportDisks arrived");
    }

    /** R7.84 to R7.88, R7.110 to R7.113. */
    @Test
    void balancerAndUndoLoseNothing() {
        Set<String> seen = new TreeSet<>();
        for (long seed = Mix.TENDED_FROM; seed < Mix.TENDED_FROM + SEEDS_A_BLOCK; seed++) {
            Simulation simulation = errors.watch(seed);
            assertThat(simulation.run(0).breach())
                    .as("scripts/dev/sim.sh --seed %d", seed)
                    .isNull();
            seen.addAll(simulation.checks().care.seen);
        }
        assertThat(seen)
                .contains(
                        "REPAIR",
                        "RETIRE",
                        "DISK",
                        "EVEN",
                        "cancelled",
                        "waited",
                        "TopicHidden",
                        "TopicRestored",
                        "TopicDeleted");
    }

    /** B26, B27, together with slow replicas, transactions and compaction. */
    @Test
    void restoredSnapshotsLoseNothingSilently() {
        int gaveWay = 0;
        int tooLate = 0;
        for (long seed = Mix.FIRST_SEED; seed < Mix.FIRST_SEED + 12; seed++) {
            Simulation simulation = errors.watch(seed);
            assertThat(simulation.run(0).breach())
                    .as("scripts/dev/sim.sh --seed %d", seed)
                    .isNull();
            gaveWay += simulation.checks().restores().gaveWay;
            tooLate += simulation.checks().restores().tooLate;
        }
        assertThat(gaveWay).as("leaders that gave way to a longer log").isPositive();
        assertThat(tooLate).as("partitions whose records were given up").isPositive();
    }

    /** Two topics under one name, copies that overtake each other, and several unclean elections in a row. */
    @ParameterizedTest
    @ValueSource(longs = {709, 846, 1_830, 2_433})
    void rareSituationsOnFillingDisksHold(long seed) {
        SimulationTest.keepsItsPromises(errors, Mix.FILLING_FROM + seed);
    }

    @Test
    void aSeedHappensTheSameWayTwice() {
        for (long seed = 5_001; seed < 5_006; seed++) {
            Simulation.Outcome one = errors.watch(seed).run(0);
            Simulation.Outcome two = errors.watch(seed).run(0);
            assertThat(two.digest()).as("trace of seed %d", seed).isEqualTo(one.digest());
            assertThat(two.events()).isEqualTo(one.events());
        }
    }

    /** B16: who acknowledges what is not synced loses it if the power of all fails, and only then. */
    @ParameterizedTest
    @CsvSource({
        "REPLICATED, PROCESS, false",
        "REPLICATED, PROCESS, true",
        "REPLICATED, POWER, false",
        "REPLICATED, POWER, true",
        "FSYNC, PROCESS, true",
        "FSYNC, POWER, false",
        "FSYNC, POWER, true",
        "TOPIC, POWER, true",
        "CHANGING, POWER, true"
    })
    void eachDurabilitySurvivesWhatItPromises(Trial.Durability durability, Machine.Crash crash, boolean together) {
        long lost = 0;
        long unclean = 0;
        for (long seed = 7_001; seed < 7_009; seed++) {
            Simulation simulation = new Simulation(seed, new Trial(durability, crash, together));
            errors.watch(simulation);
            Simulation.Outcome outcome = simulation.run(LAST_EVENTS);
            assertThat(outcome.breach())
                    .as("seed %d%n%s", seed, String.join("\n", outcome.last()))
                    .isNull();
            assertThat(outcome.faults()).isPositive();
            assertThat(outcome.acknowledgedByAll()).isPositive();
            lost += outcome.lostBatches();
            unclean += outcome.uncleanElections();
        }
        boolean unsynced = durability == Trial.Durability.REPLICATED || durability == Trial.Durability.CHANGING;
        if (unsynced && crash == Machine.Crash.POWER && together) {
            assertThat(lost).isPositive();
        } else {
            assertThat(lost).isZero();
            assertThat(unclean).isZero();
        }
    }
}
