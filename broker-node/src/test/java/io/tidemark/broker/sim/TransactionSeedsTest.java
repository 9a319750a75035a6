package io.tidemark.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a few seeds with transactions, and each plot alone. scripts/dev/sim.sh --transactions runs more. */
@Tag("long")
@Tag("simulation")
class TransactionSeedsTest {
    private static final int SEEDS = 24;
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
    void transactionsKeepTheirPromises() {
        long committed = 0;
        long aborted = 0;
        for (long seed = Simulation.TRANSACTIONS_FROM; seed < Simulation.TRANSACTIONS_FROM + SEEDS; seed++) {
            TransactionalWork work = holds(seed);
            committed += work.decided(true);
            aborted += work.decided(false);
        }
        assertThat(committed).isGreaterThan(10 * SEEDS);
        assertThat(aborted).isGreaterThan(3 * SEEDS);
    }

    @Test
    void sameSeedGivesTheSameRun() {
        Simulation.Outcome one = errors.watch(Simulation.TRANSACTIONS_FROM).run(0);
        Simulation.Outcome two = errors.watch(Simulation.TRANSACTIONS_FROM).run(0);
        assertThat(two.digest()).isEqualTo(one.digest());
    }

    /** A change of the brokers changes what a seed does, so a plot gets further seeds until it has reached all. */
    @ParameterizedTest
    @EnumSource(Plot.class)
    void plotReachesItsSituations(Plot plot) {
        Set<Situation> missing = new TreeSet<>(plot.aims());
        for (long seed = plot.firstSeed(); !missing.isEmpty() && seed < plot.firstSeed() + SEEDS; seed++) {
            missing.removeAll(holds(seed).situations().reached());
        }
        assertThat(missing).isEmpty();
    }

    /** TX15, TX16. */
    @Test
    void withoutFaultsNoProducerIsToldToWait() {
        TransactionalWork work = holds(Plot.BACK_TO_BACK.firstSeed());
        assertThat(work.situations().reached())
                .contains(Situation.TX15_REQUEST_WHILE_ENDING)
                .doesNotContain(Situation.TOLD_TO_WAIT);
    }

    /** TX21. The second includes the elections, which a broker that stops in order asks for. */
    @Test
    void noneOf200ProducersWaitsForASecondInARoll() {
        TransactionalWork work = holds(Plot.ROLL.firstSeed());

        assertThat(work.situations().reached()).contains(Situation.TX21_TRANSACTION_OUTLIVES_COORDINATOR);
        assertThat(work.longestWaitMicros()).isLessThan(1_000_000);
    }

    private static TransactionalWork holds(long seed) {
        Simulation simulation = errors.watch(seed);
        Simulation.Outcome outcome = simulation.run(SimulationTest.LAST_EVENTS);
        assertThat(outcome.breach())
                .as("scripts/dev/sim.sh --seed %d%n%s", seed, String.join("\n", outcome.last()))
                .isNull();
        return simulation.transactions();
    }
}
