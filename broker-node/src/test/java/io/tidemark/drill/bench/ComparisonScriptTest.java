package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.docs.ScratchTree;
import io.tidemark.server.ProcessCluster.Run;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shortest benchmarks on real clusters. Their figures mean nothing. */
@Tag("long")
class ComparisonScriptTest {
    @TempDir
    private Path tree;

    private ScratchTree shell;

    @BeforeEach
    void copyTheScript() throws Exception {
        shell = BenchmarkTree.in(tree);
    }

    @Test
    void interfacesOfEachKindAreMeasured() throws Exception {
        Run run = shell.run("scripts/dev/bench.sh --only interfaces --sizes 10 --alone --data clusters"
                + " --rows 'start topic|group lag$|stream|show --at|/metrics$|console topics$|listTopics'");

        assertThat(run.status()).as(run.output()).isZero();
        for (String kind : List.of("start", "command", "stream", "history", "page", "console", "admin")) {
            assertThat(run.output()).containsPattern("(?m)^( +[0-9.]+){5} +" + kind + " ");
        }
        assertThat(tree.resolve("clusters")).isEmptyDirectory();
    }

    @Test
    void comparisonNamesBothSidesPrintsRatiosAndLeavesNoFile() throws Exception {
        Run run = shell.run(
                "scripts/dev/bench.sh --against-loops 1 --only replay-paced --seconds 8 --warm-up-seconds 0 --data clusters");

        assertThat(run.status()).as(run.output()).isZero();
        assertThat(run.output())
                .contains("own: this build, loops: 4", "other: this build, loops: 1")
                .containsPattern("without the compilers +[0-9.]+ +[0-9.]+ +[0-9.]+ \\([0-9.]+ to [0-9.]+\\)");
        assertThat(tree.resolve("clusters")).isEmptyDirectory();
    }
}
