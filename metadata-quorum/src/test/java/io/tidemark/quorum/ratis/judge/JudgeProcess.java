package io.tidemark.quorum.ratis.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.fuzz.TestSeed;
import io.tidemark.quorum.files.Folders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the judge for a test, in a JVM of its own: {@link WatchedFiles} must be there from the start. */
final class JudgeProcess {
    private JudgeProcess() {}

    /** Runs each saved schedule of that kind with so many seeds. */
    static void assertSavedHold(String kind, int seeds) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("--count", Integer.toString(seeds)));
        int schedules = 0;
        for (Path file : Folders.list(Path.of(QuorumSimMain.SAVED))) {
            if (Plan.parse(Files.readAllLines(file)).kind().equals(kind)) {
                arguments.addAll(
                        List.of("--schedule", file.getFileName().toString().replace(".txt", "")));
                schedules++;
            }
        }
        assertThat(schedules).isPositive();
        assertHold(schedules * seeds, arguments);
    }

    /** Runs schedules that the commit has drawn, so that each commit tries new ones. */
    static void assertNewHold(String kind, int count) throws IOException, InterruptedException {
        long first = Math.floorMod(TestSeed.of("the judge of the quorum"), 1_000_000_000_000L);
        assertHold(count, List.of("--with", kind, "--from", Long.toString(first), "--count", Integer.toString(count)));
    }

    private static void assertHold(int count, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                WatchedFiles.OPTION,
                "-cp",
                System.getProperty("java.class.path"),
                QuorumSimMain.class.getName(),
                "--module",
                "."));
        command.addAll(arguments);
        Process judge = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            String output = new String(judge.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(judge.waitFor()).as(output).isZero();
            assertThat(output).contains(count + " schedules in ");
        } finally {
            judge.destroyForcibly();
        }
    }
}
