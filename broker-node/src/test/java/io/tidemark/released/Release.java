package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.TestSoftware;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A release that tests can run: its sources from the history of this clone, and its jars.
 *
 * <p>The jars are built once and kept in {@code ~/.cache/tidemark/releases} (or below XDG_CACHE_HOME). Two properties
 * change that: {@code -Dreleases.jars=DIR} takes the jars in DIR/COMMIT as they are, and {@code -Dreleases.required=true}
 * fails a test in a clone without the release, instead of skipping it.
 */
public record Release(Path root, Path jars) {
    /** The commit of 0.4. */
    public static final String FOURTH = "2cbeb60c";
    /** The commit of 0.5. */
    public static final String LAST = "7a877617";

    /** The commits of 0.1, 0.2 and so on. For 0.6 it is the commit that has written its frozen data. */
    static final List<String> ALL = List.of("dc2f8874", "352810dc", "729a2039", FOURTH, LAST, "d99f17d3");

    private static final Path SOURCES = Path.of("..").toAbsolutePath().normalize();

    /** Unpacks the sources below {@code work}, and builds the jars unless they are kept. */
    public static Release require(String commit, Path work) throws IOException, InterruptedException {
        Path root = Files.createDirectories(work.resolve(commit));
        Path output = work.resolve(commit + ".out");
        if (bash(output, "git cat-file -e \"$0^{commit}\"", commit) != 0) {
            assertThat(Boolean.getBoolean("releases.required"))
                    .withFailMessage(
                            "%s is not a git clone with the release %s; a shallow clone needs: git fetch --unshallow%n%s",
                            SOURCES, commit, Files.readString(output))
                    .isFalse();
            TestSoftware.leaveOut("git and a clone with the release " + commit);
        }
        succeeds(output, "set -o pipefail; git archive \"$0\" | tar -x -C \"$1\"", commit, root.toString());
        String given = System.getProperty("releases.jars");
        Path jars = (given == null ? cache() : Path.of(given)).resolve(commit).toAbsolutePath();
        if (given == null) {
            succeeds(output, "scripts/dev/build-revision.sh \"$0\" \"$1\"", commit, jars.toString());
        }
        return new Release(root, jars);
    }

    public Path script(String name) {
        return root.resolve("scripts").resolve(name);
    }

    /** Makes the scripts use the jars. The nodes end before the work of the slow compiler pays off. */
    public Map<String, String> environment() {
        return Map.of("TIDEMARK_CLASSPATH", jars + "/*", "TIDEMARK_JVM_OPTS", "-XX:TieredStopAtLevel=1");
    }

    /** A user without a home that can be written keeps the jars until the next {@code mvn clean}. */
    private static Path cache() {
        String named = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path caches = named.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(named);
        Path folder = caches.resolve("tidemark/releases");
        folder.toFile().mkdirs();
        return Files.isDirectory(folder) && Files.isWritable(folder) ? folder : Path.of("target", "releases");
    }

    private static void succeeds(Path output, String program, String... arguments)
            throws IOException, InterruptedException {
        int status = bash(output, program, arguments);
        assertThat(status).as("%s%n%s", program, Files.readString(output)).isZero();
    }

    private static int bash(Path output, String program, String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", program)
                .directory(SOURCES.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.command().addAll(List.of(arguments));
        return builder.start().waitFor();
    }
}
