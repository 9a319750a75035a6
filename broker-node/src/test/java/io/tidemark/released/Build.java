package io.tidemark.released;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A version of Tidemark that the test examines: these sources, or a release that is being recorded.
 *
 * @param root the root of its sources
 * @param environment makes its scripts use its classes
 */
record Build(Path root, Map<String, String> environment) {
    static final Path RELEASED = Path.of("src", "test", "resources", "released").toAbsolutePath();
    /** The recording of the last release. */
    static final Path RECORDED = RELEASED.resolve(Release.LAST);

    private static final int LIMIT_S = 180;

    record Result(int status, String out, String err) {}

    /** Returns the lines of a file without its comments. */
    static List<String> linesOf(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    /** Runs a command of bash in the folder {@code work}. A word that begins with scripts/ names a script of this build. */
    Result bash(String command, Path work) throws IOException, InterruptedException {
        Path out = Files.createTempFile(work, "step", ".out");
        Path err = Files.createTempFile(work, "step", ".err");
        String program =
                "source \"$RELEASED/steps.sh\"; " + command.replaceAll("(^| )scripts/", "$1\"\\$ROOT\"/scripts/");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", program)
                .directory(work.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().putAll(environment);
        builder.environment().put("ROOT", root.toString());
        builder.environment().put("RELEASED", RELEASED.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        if (!process.waitFor(LIMIT_S, TimeUnit.SECONDS)) {
            Stream.concat(process.descendants(), Stream.of(process.toHandle())).forEach(ProcessHandle::destroyForcibly);
            process.waitFor();
        }
        return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
    }
}
