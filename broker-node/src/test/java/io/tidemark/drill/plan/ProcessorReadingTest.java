package io.tidemark.drill.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.yaml.FileMistake;
import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.drill.plan.WorkloadPlan.ProcessorPlan;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class ProcessorReadingTest {
    private static final String SOUND = """
            name: example
            promise: It holds.
            cluster: {topics: [{name: in}, {name: a}, {name: b}]}
            workload:
              producers: [{name: steady, acks: all}]
              processors: [{name: copier, from: in, to: [a, b], abort-every: 3}]
            steps:
              - {at: 1s, do: kill, node: coordinator of copier}
              - {at: 1s, do: crash-processor, processor: copier}
            length: 1s
            """;

    @Test
    void transactionalIdHasThePrefixOfTheTopicsOnARunningCluster() {
        Layout running = new Layout(List.of(1, 2, 3), List.of(101), Map.of());

        Drill drill = DrillReader.read("file", SOUND, running, "drill-x-");

        ProcessorPlan plan = drill.workload().processors().get(0);
        assertThat(plan.name()).isEqualTo("drill-x-copier");
        assertThat(plan.from().name()).isEqualTo("drill-x-in");
        assertThat(plan.to()).extracting(TopicPlan::name).containsExactly("drill-x-a", "drill-x-b");
        assertThat(plan.abortEvery()).isEqualTo(3);
        assertThat(plan.awaitsOffsets()).isFalse();
        assertThat(drill.steps())
                .extracting(Step::words)
                .containsExactly("kill coordinator of drill-x-copier", "crash-processor processor drill-x-copier");
    }

    /** The wait would hide a coordinator that mixes up the offsets of two transactions, so no other drill has it. */
    @ParameterizedTest
    @CsvSource({"{kafka: 2.8}, true", "{kafka: 3.9}, false", "{kafka: 4.4}, false", "{}, false"})
    void processorAwaitsItsOffsetsOnlyIfTheSourceAppliesThemLate(String source, boolean awaits) {
        String text = SOUND.replace("steps:", "source: " + source + "\nsteps:\n  - {at: 0s, do: switch}");

        assertThat(DrillReader.read("file", text).workload().processors())
                .extracting(ProcessorPlan::awaitsOffsets)
                .containsExactly(awaits);
    }

    @Test
    void transactionsAreMeasuredOnlyWithAProcessor() {
        String without = SOUND.replaceAll("(?m)^.*copier.*\n", "").replace("steps:", "steps: []");

        assertThat(DrillReader.read("file", SOUND).expected(false)).containsEntry(Measure.TORN, Bound.exactly(0));
        assertThat(DrillReader.read("file", without).expected(false)).doesNotContainKey(Measure.TORN);
        assertThatThrownBy(() -> DrillReader.read("file", without + "expect: {torn: 0}"))
                .hasMessageContaining("only with a processor");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            from: in          | from: c         | 6 | no topic c
            from: in          | from: a         | 6 | cannot read a topic to which a processor writes
            'to: [a, b]'      | 'to: []'        | 6 | needs a topic
            'to: [a, b]'      | 'to: [a, a]'    | 6 | the same name twice
            of copier         | of other        | 8 | no processor other
            processor: copier | processor: else | 9 | no processor else
            """)
    void mistakeIsReportedWithItsLine(String part, String instead, int line, String message) {
        assertThatThrownBy(() -> DrillReader.read("file", SOUND.replace(part, instead)))
                .isInstanceOf(FileMistake.class)
                .hasMessageStartingWith("file, line " + line + ": ")
                .hasMessageContaining(message);
    }
}
