package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * One run of a user's command, with all processes that it starts. They have a process group of their own, which signals reach
 * as a whole, and which ends with the runner, even if that is killed.
 */
final class Program implements AutoCloseable {
    private static final int GRACE_S = 30;

    /** Waits for the end of its input, which only the runner holds open. */
    private static final String GUARD = "read -r; kill -s KILL -- -$0";

    private final Process process;
    private final Process guard;

    /** @param output gets its standard output and error, after what the file has */
    Program(String command, Map<String, String> variables, Path input, Path output) {
        ProcessBuilder builder = new ProcessBuilder(Tool.apart(List.of("bash", "-c", command)))
                .redirectInput(input.toFile())
                .redirectOutput(Redirect.appendTo(output.toFile()))
                .redirectErrorStream(true);
        builder.environment().putAll(variables);
        try {
            process = builder.start();
            guard = new ProcessBuilder(Tool.apart(List.of("bash", "-c", GUARD, Long.toString(process.pid()))))
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new DrillException("cannot start a program: " + e.getMessage(), e);
        }
    }

    /** Returns the exit status of the command; empty while it runs. */
    OptionalInt status() {
        return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    /** Like {@link #status}, after waiting up to that long for the end. */
    OptionalInt await(double seconds) {
        Waiting.atMost(seconds, () -> !process.isAlive());
        return status();
    }

    void signal(String name) {
        Tool.run(List.of("bash", "-c", "kill -s " + name + " -- -" + process.pid()));
    }

    /** Sends SIGTERM, and kills what is left after 30 s. Returns false if that was needed. */
    boolean stop() {
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        signal("TERM");
        signal("CONT");
        // A process that has ended, and that nobody has collected, counts as alive but has no command.
        boolean ended = Waiting.atMost(
                GRACE_S,
                () -> all.stream()
                        .noneMatch(one -> one.isAlive() && one.info().command().isPresent()));
        close();
        return ended;
    }

    /** Kills all processes. A repeated call has no effect. */
    @Override
    public void close() {
        try {
            guard.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        guard.onExit().join();
        await(GRACE_S);
    }
}
