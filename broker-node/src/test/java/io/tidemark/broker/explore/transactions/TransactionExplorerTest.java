package io.tidemark.broker.explore.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs small explorations to their end. The larger ones and the faults planted in the rules run by sim.sh. */
@Tag("long")
@Tag("simulation")
class TransactionExplorerTest {
    private static TransactionExplorer.Outcome explore(String bounds) {
        return new TransactionExplorer(bounds).run(1_000_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "client=old faults=CEULTWR most=1",
                "client=old epoch=32766 faults=T",
                "client=new faults=ULTWR most=1",
                "client=new second=0 faults=CE most=1",
                "client=new epoch=32766 faults=TR most=1"
            })
    void promisesHoldInEveryOrderOfEventsWithOneFault(String bounds) {
        TransactionExplorer.Outcome outcome = explore(bounds);
        assertThat(outcome.breach()).as(String.join("\n", outcome.story())).isNull();
        assertThat(outcome.exhausted()).isTrue();
        assertThat(outcome.atRest()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({
        "flaw=no_registration second=0 faults=,        true errors",
        "flaw=no_inquiry second=0 faults=U,            none hangs",
        "flaw=marker_not_replicated second=0 faults=E, outcome stands"
    })
    void flawOfALeaderIsFound(String bounds, String promise) {
        TransactionExplorer.Outcome outcome = explore(bounds);
        assertThat(outcome.breach()).startsWith(promise);
        assertThat(outcome.story()).isNotEmpty();
    }

    @Test
    void cycleWithoutAWayToRestIsFound() {
        DueMoves moves = new DueMoves();
        for (List<Integer> targets : List.of(List.of(1, 3), List.of(0), List.of(4), List.<Integer>of(), List.of(2))) {
            targets.forEach(moves::add);
            moves.endState();
        }
        assertThat(moves.firstRestless()).isEqualTo(2);
    }
}
