package io.tidemark.broker.drill.run;

import io.tidemark.node.ProcessStart;

/** Starts {@link io.tidemark.drill.run.DrillMain} for programs that use its name of the first release. */
public final class DrillMain {
    private DrillMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        io.tidemark.drill.run.DrillMain.main(arguments);
    }
}
