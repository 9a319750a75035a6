package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.drill.bench.Departures.Departure;
import io.tidemark.drill.bench.Disturbed.Stall;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks how the benchmarks find ISR shrinks and leader changes in a partition's history. */
@Tag("cluster")
class DeparturesTest {
    @Test
    void onlyShrinksAndNewLeadersCount() {
        String lines = """
                {"timestampMs":1,"text":"created","before":null,"after":{"leader":1,"isr":[1,2,3]}}
                {"timestampMs":2,"text":"left","before":{"leader":1,"isr":[1,2,3]},"after":{"leader":1,"isr":[1,2]}}
                {"timestampMs":3,"text":"back","before":{"leader":1,"isr":[1,2]},"after":{"leader":1,"isr":[1,2,3]}}
                {"timestampMs":4,"text":"configured"}
                {"timestampMs":5,"text":"leads","before":{"leader":1,"isr":[1,2,3]},"after":{"leader":2,"isr":[2,3]}}
                """;

        assertThat(Departures.parse(lines))
                .containsExactly(new Departure(2, false, "left"), new Departure(5, true, "leads"));
    }

    @Test
    void historyWithoutStatesIsNotTakenForACalmOne() {
        assertThatThrownBy(() -> Departures.parse("{\"text\":\"created\",\"before\":null,\"after\":null}"))
                .hasMessageContaining("no state of the partition");
    }

    @Test
    void followerHasLeftWhenItIsOutOfBothPartitions() {
        List<Stall> stalls = List.of(new Stall(0, 1_000), new Stall(2_000, 3_000), new Stall(4_000, 5_000));

        assertThat(Disturbed.leftIn(stalls, List.of(2_500L, 2_600L))).isEqualTo(2);
        assertThat(Disturbed.leftIn(stalls, List.of(2_500L, 3_100L))).isEqualTo(3);
        assertThat(Disturbed.leftIn(stalls, List.of(2_500L))).isEqualTo(4);
    }
}
