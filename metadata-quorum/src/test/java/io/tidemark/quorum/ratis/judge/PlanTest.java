package io.tidemark.quorum.ratis.judge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("core")
class PlanTest {
    @ParameterizedTest
    @ValueSource(strings = {"played", "real"})
    void seedFixesThePlanAndItsFileHoldsIt(String kind) {
        Plan plan = Plan.draw(kind, 7);

        assertThat(plan).isEqualTo(Plan.draw(kind, 7)).isNotEqualTo(Plan.draw(kind, 8));
        assertThat(Plan.parse(("# why\r\n\r\n" + plan.text()).lines().toList())).isEqualTo(plan);
    }

    @Test
    void shrinkingKeepsOnlyTheStepsThatMatter() {
        List<String> needed = List.of("write 3", "write 17", "write 36");
        Plan plan = new Plan(
                "played",
                IntStream.range(0, 37).mapToObj(step -> "write " + step).toList());

        assertThat(plan.shrink(smaller -> smaller.steps().containsAll(needed)).steps())
                .isEqualTo(needed);
    }
}
