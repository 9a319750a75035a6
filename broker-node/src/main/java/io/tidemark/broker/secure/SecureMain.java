package io.tidemark.broker.secure;

import io.tidemark.node.ProcessStart;
import io.tidemark.tools.secure.SecureTool;

/** Starts the tool behind {@code scripts/secure.sh}. */
public final class SecureMain {
    private SecureMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        System.exit(SecureTool.run(System.out, System.err, arguments));
    }
}
