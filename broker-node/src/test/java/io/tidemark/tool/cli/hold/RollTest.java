package io.tidemark.tool.cli.hold;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class RollTest implements Roll.Cluster {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final List<String> steps = new ArrayList<>();
    private String failing = "";
    private int current;

    private void roll() throws IOException {
        new Roll(this, new PrintStream(out, true, UTF_8), steps::size).run(List.of(102, 101, 1));
    }

    @Test
    void eachNodeIsHealthyBeforeTheNextOneStops() throws IOException {
        roll();

        assertThat(steps)
                .hasSize(15)
                .startsWith("safe 102", "held 102", "stop 102", "start 102", "healthy 102", "safe 101");
        assertThat(out.toString(UTF_8))
                .startsWith("restarting, in this order: 102 101 1\n")
                .endsWith("1      broker      restarted, healthy after 5 s\nrolled 3 nodes in 15 s\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            safe 101    | refused: node 101 is not safe to stop         | not restarted
            held 101    | this command has lost its hold on the cluster | not restarted
            stop 101    | node 101 was not stopped in order             | not restarted
            start 101   | node 101 is stopped and did not start         | not restarted
            healthy 101 | after the restart of node 101                 | restarted in 5 s, not healthy
            """)
    void nothingFollowsAFailedStep(String step, String problem, String outcome) {
        failing = step;

        assertThatThrownBy(this::roll).hasMessageContaining(problem);
        assertThat(steps).last().isEqualTo(step);
        assertThat(out.toString(UTF_8))
                .endsWith("101    controller  " + outcome + "\n1      broker      not restarted\n");
    }

    private boolean take(String step, int node) {
        current = node;
        steps.add(step + " " + node);
        return !steps.getLast().equals(failing);
    }

    @Override
    public boolean safeToStop(int node) {
        return take("safe", node);
    }

    @Override
    public boolean stillHeld() {
        return take("held", current);
    }

    @Override
    public boolean stop(int node) {
        return take("stop", node);
    }

    @Override
    public boolean start(int node) {
        return take("start", node);
    }

    @Override
    public boolean becomesHealthy() {
        return take("healthy", current);
    }

    @Override
    public String roleOf(int node) {
        return node > 100 ? "controller" : "broker";
    }
}
