package io.tidemark.model.config;

import io.tidemark.node.ProcessStart;

/** Starts {@link io.tidemark.node.FormatMain} for programs that use its name of the first release. */
public final class FormatMain {
    private FormatMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        io.tidemark.node.FormatMain.main(arguments);
    }
}
