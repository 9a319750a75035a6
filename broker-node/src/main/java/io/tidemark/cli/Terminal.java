package io.tidemark.cli;

import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;

/**
 * The standard streams and environment variables of one command. Commands use these in place of {@code System}, so that
 * tests can run them within one JVM.
 *
 * @param interactive true if a person types the input and reads the errors
 * @param showsProgress true if the errors go to a terminal
 */
record Terminal(
        InputStream in,
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        boolean interactive,
        boolean showsProgress) {
    /** Prints a line that is no part of the result. */
    void note(String line) {
        out.flush();
        err.println(Text.printable(line));
    }

    /** Returns the variable; null if it is empty or not set. */
    String variable(String name) {
        String value = environment.get(name);
        return value == null || value.isEmpty() ? null : value;
    }
}
