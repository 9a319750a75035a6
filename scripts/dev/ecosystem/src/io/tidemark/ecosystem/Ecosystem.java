package io.tidemark.ecosystem;

/**
 * Runs the program of one library against a running cluster. The exit status is 0 if every promise held.
 *
 * <p>Arguments: the program, a file for the results, a folder for its files, the cluster's brokers, the brokers of a second
 * cluster, and the script that kills and starts nodes, with its options.
 */
public final class Ecosystem {
    private Ecosystem() {}

    public static void main(String[] arguments) {
        Program.runAndExit(program(arguments[0], arguments[4]), arguments);
    }

    private static Program program(String name, String otherCluster) {
        return switch (name) {
            case "spring" -> new SpringKafka();
            case "spring-transactions" -> new SpringTransactions();
            case "streams" -> new Streams(false);
            case "streams-group" -> new Streams(true);
            case "connect" -> new Connect();
            case "mirror" -> new Mirror(otherCluster);
            case "registry" -> new Registry();
            default -> throw new IllegalArgumentException("there is no program " + name);
        };
    }
}
