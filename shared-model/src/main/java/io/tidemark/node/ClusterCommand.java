package io.tidemark.node;

import io.tidemark.config.OwnCommand;
import java.util.Map;

/**
 * Names a command of {@code cluster.sh} in a message, in a form that the operator can paste. The script tells its tools
 * and nodes how it was called, with the options that name the cluster.
 */
public final class ClusterCommand {
    private static final String VARIABLE = "TIDEMARK_COMMAND";

    private ClusterCommand() {}

    /** @param arguments the command of the script and its arguments, such as {@code start 2} */
    public static String of(String arguments) {
        return of(arguments, System.getenv());
    }

    /** True if a script other than {@code cluster.sh} has started this process. */
    static boolean hasNoInventory() {
        return System.getenv(VARIABLE) == null && System.getenv(OwnCommand.VARIABLE) != null;
    }

    static String of(String arguments, Map<String, String> environment) {
        return environment.getOrDefault(VARIABLE, "tidemark cluster") + " " + arguments;
    }
}
