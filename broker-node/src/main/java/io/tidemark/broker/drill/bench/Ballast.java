package io.tidemark.broker.drill.bench;

import io.tidemark.node.ProcessStart;
import java.io.IOException;

/** Starts {@link io.tidemark.drill.bench.Ballast} for programs that use its name of the first release. */
public final class Ballast {
    private Ballast() {}

    public static void main(String[] arguments) throws IOException {
        ProcessStart.begin();
        io.tidemark.drill.bench.Ballast.main(arguments);
    }
}
