package io.tidemark.broker.drill.bench;

import io.tidemark.node.ProcessStart;
import java.io.IOException;

/** Starts {@link io.tidemark.drill.bench.ReportMain} for programs that use its name of the first release. */
public final class ReportMain {
    private ReportMain() {}

    public static void main(String[] arguments) throws IOException {
        ProcessStart.begin();
        io.tidemark.drill.bench.ReportMain.main(arguments);
    }
}
