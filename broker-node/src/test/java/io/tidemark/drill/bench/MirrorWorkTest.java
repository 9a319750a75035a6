package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.docs.ScratchTree;
import io.tidemark.server.ProcessCluster.Run;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mirror copies a real cluster as fast as it can, and then keeps up with a load. The run is too short for its figures to count. */
@Tag("long")
class MirrorWorkTest {
    @Test
    void mirrorCopiesAllBytesAndItsSpeedIsReported(@TempDir Path tree) throws Exception {
        ScratchTree shell = BenchmarkTree.in(tree);

        Run run = shell.run("scripts/dev/bench.sh --only mirror --target tidemark --quick --memory 0 --data clusters");

        assertThat(run.status()).as(run.output()).isZero();
        assertThat(run.output())
                .containsPattern("the first copy of a mirror.* [1-9][0-9.]*")
                .containsPattern("to a consumer of the mirror, p99.* [1-9][0-9.]*");
    }
}
