package io.tidemark.broker.drill;

import io.tidemark.node.ProcessStart;

/** Starts {@link io.tidemark.drill.QuickstartMain} for programs that use its name of the first release. */
public final class QuickstartMain {
    private QuickstartMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        io.tidemark.drill.QuickstartMain.main(arguments);
    }
}
