package io.tidemark.drill.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.yaml.FileMistake;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how the steps and measures for several disks are read from a drill's file. */
@Tag("core")
class DisksReaderTest {
    private static final String SOUND = """
            name: example
            promise: It holds.
            cluster: {directories: {1: 2}, topics: [{name: orders}]}
            workload: {producers: [{name: steady, acks: all}]}
            steps: [{at: 1s, node: 1, do: fail-disk, disk: 2}]
            length: 1s
            expect: {leader-move-ms: {most: 2000}}
            """;

    @Test
    void onlyTheNamedDiskBreaksAndOnlyTheNamedMeasureIsReported() {
        Drill drill = DrillReader.read("example.yaml", SOUND);
        assertThat(drill.breakingDisks(1)).containsExactly(2);
        assertThat(drill.breakingDisks(2)).isEmpty();
        assertThat(drill.expected(false)).containsKey(Measure.LEADER_MOVE_MS).doesNotContainKey(Measure.DISK_GAP);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            disk: 2            | disk: 3                 | gives that disk
            node: 1            | node: all brokers       | needs the id of a broker
            topics:            | disks: {1: 64}, topics: | small or break
            fail-disk          | crowd-disk, percent: 80 | gives small disks
            fail-disk, disk: 2 | slow-disk, delay: 1ms   | brokers with one directory
            """)
    void mistakeIsNamed(String right, String wrong, String message) {
        assertThatThrownBy(() -> DrillReader.read("example.yaml", SOUND.replace(right, wrong)))
                .isInstanceOf(FileMistake.class)
                .hasMessageContaining(message);
    }
}
