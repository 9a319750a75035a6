package io.tidemark.drill.bench;

import io.tidemark.docs.ScratchTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Prepares a scratch tree in which bench.sh can compile the benchmark and run it. */
final class BenchmarkTree {
    private BenchmarkTree() {}

    static ScratchTree in(Path tree) throws IOException {
        ScratchTree shell = new ScratchTree(tree);
        Path script = Files.createDirectory(tree.resolve("scripts/dev")).resolve("bench.sh");
        Files.copy(ScratchTree.ROOT.resolve("scripts/dev/bench.sh"), script);
        for (String module : List.of("broker-node", "metadata-quorum")) {
            Files.createSymbolicLink(
                    Files.createDirectories(tree.resolve(module)).resolve("src"),
                    ScratchTree.ROOT.resolve(module + "/src"));
        }
        return shell;
    }
}
