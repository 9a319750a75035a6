package io.tidemark.ecosystem;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** A small program that uses one library, and checks its results. */
interface Program {
    void run(Cluster cluster, Path work, Results results) throws Exception;

    /**
     * Runs a program and ends the process. The exit status is 0 if every promise held.
     *
     * @param arguments see {@link Ecosystem}
     */
    static void runAndExit(Program program, String[] arguments) {
        List<String> script = Arrays.asList(arguments).subList(5, arguments.length);
        int status = 0;
        try (Results results = new Results(Path.of(arguments[1]));
                Cluster cluster = new Cluster(arguments[3], script)) {
            program.run(cluster, Path.of(arguments[2]), results);
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            System.out.println("FAILED: " + e.getMessage());
            status = 1;
        }
        // Some libraries leave threads behind.
        System.exit(status);
    }
}
