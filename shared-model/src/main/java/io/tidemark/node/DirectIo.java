package io.tidemark.node;

import java.nio.file.OpenOption;

/** Holds the option that opens a file for reads and writes that bypass the page cache. */
public final class DirectIo {
    public static final OpenOption OPTION = option();

    private DirectIo() {}

    /** The compiler warns about each use of this class of the JDK, and no annotation silences that. */
    private static OpenOption option() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java lacks the module jdk.unsupported; use a whole JDK or JRE", e);
        }
    }
}
