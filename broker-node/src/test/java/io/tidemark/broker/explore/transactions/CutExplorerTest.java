package io.tidemark.broker.explore.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Explores cuts beside transactions to the end (W4, W5). The faults that are planted in the rules run by sim.sh. */
@Tag("long")
@Tag("simulation")
class CutExplorerTest {
    private static TransactionExplorer.Outcome explore(String bounds) {
        return new TransactionExplorer(bounds).run(1_000_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cuts=1 client=new faults=H",
                "cuts=1 client=old second=0 faults=CELTH most=1 S=2",
                "cuts=2 client=old second=0 faults="
            })
    void atomicCutTearsNothingInAnyOrderOfEvents(String bounds) {
        TransactionExplorer.Outcome outcome = explore(bounds);

        assertThat(outcome.breach()).as(String.join("\n", outcome.story())).isNull();
        assertThat(outcome.exhausted()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "flaw=no_hold faults=,        not torn",
        "flaw=ends_first faults=,     not ahead",
        "flaw=early_note faults=E,    not ahead",
        "flaw=old_image faults=E,     not ahead",
        "flaw=old_image faults=C S=2, not torn"
    })
    void flawOfACutIsFound(String bounds, String promise) {
        assertThat(explore("cuts=1 client=old second=0 " + bounds).breach()).startsWith(promise);
    }
}
