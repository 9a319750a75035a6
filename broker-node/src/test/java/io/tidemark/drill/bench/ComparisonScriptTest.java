package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.docs.ScratchTree;
import io.tidemark.server.ProcessCluster.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shortest comparison of two real clusters. Its figures mean nothing. */
@Tag("long")
class ComparisonScriptTest {
    @Test
    void comparisonNamesBothSidesPrintsRatiosAndLeavesNoFile(@TempDir Path tree) throws Exception {
        ScratchTree shell = new ScratchTree(tree);
        Path script = Files.createDirectory(tree.resolve("scripts/dev")).resolve("bench.sh");
        Files.copy(ScratchTree.ROOT.resolve("scripts/dev/bench.sh"), script);
        Files.createSymbolicLink(
                Files.createDirectories(tree.resolve("broker-node")).resolve("src"),
                ScratchTree.ROOT.resolve("broker-node/src"));

        Run run = shell.run(
                "scripts/dev/bench.sh --against-loops 1 --only replay-paced --seconds 8 --warm-up-seconds 0 --data clusters");

        assertThat(run.status()).as(run.output()).isZero();
        assertThat(run.output())
                .contains("own: this build, loops: 4", "other: this build, loops: 1")
                .containsPattern("without the compilers +[0-9.]+ +[0-9.]+ +[0-9.]+ \\([0-9.]+ to [0-9.]+\\)");
        assertThat(tree.resolve("clusters")).isEmptyDirectory();
    }
}
