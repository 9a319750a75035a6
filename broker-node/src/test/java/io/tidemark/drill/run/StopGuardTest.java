package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.DrillReader;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rehearses drills for a cluster that bears the loss of one node at a time. */
@Tag("core")
class StopGuardTest {
    private final StopGuard guard =
            new StopGuard(nodes -> nodes.size() > 1 ? Optional.of(nodes + " are too many") : Optional.empty());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{at: 1s, do: roll, node: [1, 2, 3]}",
                "{at: 1s, do: restart, node: 1}, {at: 1s, do: kill, node: 2}",
                "{at: 1s, do: kill, node: 1, for: 2s}, {after: 2s, do: kill, node: 2}",
                "{at: 1s, do: pause, node: 1}, {at: 2s, do: resume, node: 1}, {at: 3s, do: stop, node: 2}"
            })
    void oneNodeAfterTheOtherIsAllowed(String steps) {
        assertThatNoException().isThrownBy(() -> rehearse(steps));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{at: 1s, do: kill, node: [1, 2]}",
                "{at: 1s, do: pause, node: 1}, {at: 9s, do: roll, node: 2}",
                "{at: 1s, do: kill, node: 1, for: 2s}, {at: 2s, do: kill, node: 2}"
            })
    void faultsThatOverlapAreRefused(String steps) {
        assertThatThrownBy(() -> rehearse(steps)).hasMessageContainingAll("[1, 2] are too many", "--force");
    }

    private void rehearse(String steps) {
        Drill drill = DrillReader.read("file", """
                name: example
                promise: It holds.
                cluster: {topics: [{name: t}]}
                workload: {producers: [{name: p, acks: all}]}
                steps: [%s]
                length: 1s
                """.formatted(steps));
        guard.rehearse(
                drill.steps(),
                (step, gone) -> step.nodeWords().stream().map(Integer::valueOf).collect(Collectors.toSet()));
    }
}
