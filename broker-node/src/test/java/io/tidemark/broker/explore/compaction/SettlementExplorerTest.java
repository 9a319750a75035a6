package io.tidemark.broker.explore.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.explore.compaction.SettlementExplorer.Result;
import io.tidemark.broker.explore.compaction.SettlementExplorer.Without;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * No reachable state of a small compacted partition brings a deleted or aborted value back (G1.36). The search must
 * find a breach as soon as one rule is left out.
 */
@Tag("long")
@Tag("simulation")
class SettlementExplorerTest {
    @ParameterizedTest
    @CsvSource({"vd, 2, 3", "vd, 3, 2", "tac, 2, 2", "ta, 3, 2"})
    void nothingDeletedOrAbortedReturns(String kinds, int records, int replicas) {
        Result result = new SettlementExplorer(kinds, records, Without.NOTHING).search(replicas);
        assertThat(result.breach()).as("%s", result.way()).isNull();
        assertThat(result.states()).isGreaterThan(1_000);
    }

    @ParameterizedTest
    @CsvSource({
        "OWN_SETTLED_OFFSET, vd, 2, 2, an old value returns",
        "STARTING_OVER, vd, 2, 2, an old value returns",
        "STARTING_OVER, ta, 2, 2, a transaction stays open",
        "COMPLETENESS_OF_A_COPY, vd, 2, 2, a value is lost",
        "STARTING_OVER_AT_A_CUT, vd, 2, 2, a value is lost",
        "REFUSING_A_REPAIR, vd, 2, 2, an old value returns",
        "LOWERING_AT_A_REPAIR, vd, 2, 2, an old value returns",
        "CLEARING_THE_FLAG, tc, 2, 2, a value is lost"
    })
    void eachRuleIsNeeded(Without rule, String kinds, int records, int replicas, String breach) {
        assertThat(new SettlementExplorer(kinds, records, rule).search(replicas).breach())
                .isEqualTo(breach);
    }
}
