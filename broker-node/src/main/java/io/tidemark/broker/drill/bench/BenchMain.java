package io.tidemark.broker.drill.bench;

import io.tidemark.node.ProcessStart;

/** Starts {@link io.tidemark.drill.bench.BenchMain} for programs that use its name of the first release. */
public final class BenchMain {
    private BenchMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        io.tidemark.drill.bench.BenchMain.main(arguments);
    }
}
