package io.tidemark.tool.cli.common;

import io.tidemark.model.codec.Json;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The standard streams and environment variables of one command. Commands use these in place of {@code System}, so that
 * tests can run them within one JVM.
 *
 * @param interactive true if a person types the input and reads the errors
 * @param showsProgress true if the errors go to a terminal
 */
public record Terminal(
        InputStream in,
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        boolean interactive,
        boolean showsProgress) {
    /** The top command, from which every subcommand gets the terminal. */
    public interface Owner {
        Terminal terminal();
    }

    /** Returns the terminal on which the command runs. */
    public static Terminal of(CommandSpec command) {
        return ((Owner) command.root().userObject()).terminal();
    }

    /** Prints a command's result in one of its two forms. */
    public void print(boolean json, Object asJson, List<String> asText) {
        if (json) {
            out.println(Json.of(asJson));
        } else {
            asText.forEach(line -> out.println(Text.printable(line)));
        }
    }

    /** Prints a line that is no part of the result. */
    public void note(String line) {
        out.flush();
        err.println(Text.printable(line));
    }

    /** Returns the variable; null if it is empty or not set. */
    public String variable(String name) {
        String value = environment.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    /** Leaves out the variables, which may hold secrets. */
    @Override
    public String toString() {
        return "a terminal";
    }
}
