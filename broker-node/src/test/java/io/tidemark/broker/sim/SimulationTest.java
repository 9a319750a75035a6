package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.cut.CutQuestion;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a few seeds, to find gross errors quickly. {@link PlainSeedsTest} and scripts/dev/sim.sh run more of them. */
@Tag("cluster")
class SimulationTest {
    static final int LAST_EVENTS = 60;

    private static ErrorLog errors;

    @BeforeAll
    static void listen() {
        errors = new ErrorLog();
    }

    @AfterAll
    static void stopListening() {
        errors.close();
    }

    /** Runs that seed and fails if a check found a violation. */
    static Simulation.Outcome keepsItsPromises(ErrorLog errors, long seed) {
        Simulation.Outcome outcome = errors.watch(seed).run(LAST_EVENTS);
        assertThat(outcome.breach())
                .as("seed %d; scripts/dev/sim.sh --seed %d%n%s", seed, seed, String.join("\n", outcome.last()))
                .isNull();
        assertThat(outcome.events()).as("a seed is about something").isGreaterThan(3_000);
        return outcome;
    }

    @Test
    void clustersKeepTheirPromises() {
        for (long seed = 5_002; seed <= 5_005; seed++) {
            keepsItsPromises(errors, seed);
        }
    }

    /** R7.73, B27: the checks "best log leads" and "set aside" judge these elections. */
    @Test
    void brokerThatWasStoppedInOrderKeepsWhatTheOthersLose() {
        assertThat(keepsItsPromises(errors, Simulation.LOST_ISR_FROM).uncleanElections())
                .isPositive();
    }

    @Test
    void sameSeedGivesTheSameRun() {
        Simulation.Outcome one = errors.watch(5_001).run(0);
        Simulation.Outcome two = errors.watch(5_001).run(0);
        assertThat(two.digest()).isEqualTo(one.digest());
        assertThat(two.events()).isEqualTo(one.events());
    }

    @Test
    void clusterWithoutFaultsHasNoUncleanElection() {
        Simulation simulation = new Simulation(6_001, false);
        errors.watch(simulation);
        Simulation.Outcome outcome = simulation.run(LAST_EVENTS);
        assertThat(outcome.breach()).isNull();
        assertThat(outcome.faults()).isZero();
        assertThat(outcome.uncleanElections()).isZero();
        assertThat(outcome.acknowledged()).isGreaterThan(300);
    }

    /** W5: a restarted leader named no partitions, so an atomic backup had them as empty. */
    @Test
    void brokerWithoutMetadataTakesNoPartInACut() {
        Simulation sim = new Simulation(Mix.BACKUPS_FROM);
        sim.machine(1).start();
        Process broker = sim.machine(1).process();
        while (!broker.listening()) {
            assertThat(sim.queue().step(1_000_000)).isTrue();
        }
        assertThat(broker.cuts().local.answer(new CutQuestion(1, CutQuestion.Step.REHEARSE)))
                .isCompletedExceptionally();
    }
}
