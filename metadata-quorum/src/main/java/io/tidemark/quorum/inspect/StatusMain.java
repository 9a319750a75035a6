package io.tidemark.quorum.inspect;

import io.tidemark.node.ProcessStart;

/** Starts {@link io.tidemark.quorum.status.StatusMain} for programs that use its name of the first release. */
public final class StatusMain {
    private StatusMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        io.tidemark.quorum.status.StatusMain.main(arguments);
    }
}
