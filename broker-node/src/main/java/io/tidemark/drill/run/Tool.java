package io.tidemark.drill.run;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.common.json.Mappers;
import io.tidemark.drill.DrillException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a command and returns its output. */
public final class Tool {
    private static final int LIMIT_S = 180;
    private static final Pattern LAUNCHER = Pattern.compile("setsid|env|[A-Z0-9_]+=.*");

    private Tool() {}

    /** How a command ended. */
    record Ended(int status, String out, String err) {}

    /** Returns the standard output; throws DrillException with the command's messages if it fails. */
    public static String output(List<String> words) {
        Ended ended = run(words);
        if (ended.status != 0) {
            throw new DrillException(named(words) + " failed: " + (ended.err + ended.out).strip());
        }
        return ended.out;
    }

    /** Leaves out the launcher and its variables, which would bury the command. */
    private static String named(List<String> words) {
        return words.stream().dropWhile(LAUNCHER.asMatchPredicate()).collect(Collectors.joining(" "));
    }

    /** Throws DrillException only if the command cannot be run or takes more than 180 s. */
    static Ended run(List<String> words) {
        try {
            // Files, not pipes: the nodes that a script starts inherit the output, and would keep a pipe open.
            Path out = Files.createTempFile("drill", ".out");
            Path err = Files.createTempFile("drill", ".err");
            try {
                Process process = new ProcessBuilder(words)
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile())
                        .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                        .start();
                if (!process.waitFor(LIMIT_S, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                    throw new DrillException(named(words) + " did not end within " + LIMIT_S + " s: "
                            + Files.readString(err).strip());
                }
                return new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
            } finally {
                Files.delete(out);
                Files.delete(err);
            }
        } catch (IOException e) {
            throw new DrillException("cannot run " + words + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DrillException("interrupted", e);
        }
    }

    /**
     * Returns the words of a command of {@code tidemark}.
     *
     * @param script another script of the same folder, and the options that name the cluster
     */
    public static List<String> tidemark(List<String> script, String... words) {
        List<String> all = DrillCluster.with(
                List.of(Path.of(script.get(0)).resolveSibling("tidemark").toString()), words);
        all.addAll(script.subList(1, script.size()));
        return all;
    }

    /**
     * Returns words that run a command in a session of its own. Linux shares the processor between sessions first, so a
     * command among the many threads of a soak's clients would get only a small part of their share.
     */
    static List<String> apart(List<String> words) {
        return DrillCluster.with(List.of("setsid"), words.toArray(String[]::new));
    }

    /** Finds a program in a folder, or else on the PATH. */
    static Optional<Path> find(String program, String folder) {
        return Stream.concat(
                        Stream.of(folder),
                        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)))
                .map(bin -> Path.of(bin, program))
                .filter(file -> file.isAbsolute() && Files.isExecutable(file))
                .findFirst();
    }

    /** Parses the output of a command; throws DrillException if it is not JSON. */
    public static JsonNode json(String output) {
        try {
            return Mappers.strict().readTree(output);
        } catch (JsonProcessingException e) {
            throw new DrillException("a script printed no JSON: " + output, e);
        }
    }
}
