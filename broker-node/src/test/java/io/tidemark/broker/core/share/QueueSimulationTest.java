package io.tidemark.broker.core.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks in random histories of {@link QueueSimulation} that delivery is safe, complete and fair (Q7.1 to Q7.7), and
 * that planted bugs are found. {@code -Dqueue.seeds=N} runs more histories.
 */
@Tag("long")
class QueueSimulationTest {
    private static final int SEEDS = Integer.getInteger("queue.seeds", 3_000);

    @Test
    void everyHistoryKeepsTheRules() {
        assertThat(QueueSimulation.firstViolation(SEEDS)).isNull();
    }

    /** One text of a source file, and what takes its place. */
    enum Planted {
        START_GOES_BACK("Q7.", "test", "SimulatedStore", "Math.max(start, write.start())", "write.start()"),
        LATE_WRITE_WINS(
                "Q7.",
                "test",
                "SimulatedStore",
                "Combiner(runs,",
                "Combiner(runs.stream().filter(old -> added.stream().noneMatch(run -> run.firstOffset()"
                        + " <= old.firstOffset() && old.lastOffset() <= run.lastOffset())).toList(),"),
        FIRST_START_IS_CHOSEN_TWICE("Q7.4", "main", "SharedPartition", "writes.confirmedStart() >= 0", "!needsStart()"),
        RELEASE_FORGETS_THE_DELIVERY(
                "Q7.2", "main", "Run", "next, deliveries,", "next, next.code() == 0 ? deliveries - 1 : deliveries,"),
        PAUSE_DOES_NOT_GROW("Q4.19", "main", "Retries", "MOST_DOUBLINGS = 8", "MOST_DOUBLINGS = 0"),
        END_OF_A_PAUSE_HAS_NO_TIMER("Q", "main", "Retries", "runs.pauseEndAfter(nowMs)", "Long.MAX_VALUE"),
        FAILED_WRITE_COUNTS("Q7.", "main", "StateWrites", "if (success)", "if (true)"),
        ARCHIVED_BEFORE_ITS_LETTER("Q7.4", "main", "PendingLetters", "Math.min(run.last(), below - 1)", "run.last()"),
        STALE_STATE_EPOCH_STAYS("Q3.9", "main", "ShareLeader", "load.stateEpoch() == stateEpoch", "true"),
        EARLIER_LOAD_ADMITS("Q3.9", "main", "MemberAdmission", "List.copyOf(covered)", "List.copyOf(pending)"),
        CALL_OUTLIVES_ITS_MEMBER("Q7.7", "main", "WaitingLine", "passes(member);", "stepsOut(member);"),
        READ_OUTLIVES_ITS_SESSION("Q7.7", "main", "ShareLeader", "!line.isReadFor(acquire.member())", "false"),
        MEMBER_IS_SERVED_TWICE("Q5.8", "main", "ShareLeader", "line.isReading() ||", ""),
        LINE_HAS_NO_ORDER("Q5.8", "main", "WaitingLine", "new LinkedHashMap<>", "new java.util.TreeMap<>");

        private final String rule;
        private final Path source;
        private final String text;
        private final String replacement;

        Planted(String rule, String folder, String name, String text, String replacement) {
            this.rule = rule;
            this.source = Path.of("src", folder, "java/io/tidemark/broker/core/share", name + ".java");
            this.text = text;
            this.replacement = replacement;
        }
    }

    @ParameterizedTest
    @EnumSource
    void plantedFaultIsFound(Planted fault, @TempDir Path folder) throws Exception {
        String source = Files.readString(fault.source);
        assertThat(source).containsOnlyOnce(fault.text);
        Path copy = Files.writeString(
                folder.resolve(fault.source.getFileName()), source.replace(fault.text, fault.replacement));
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                classPath,
                                copy.toString(),
                                "-d",
                                folder.toString()))
                .isZero();
        List<URL> places = new ArrayList<>(List.of(folder.toUri().toURL()));
        for (String place : classPath.split(File.pathSeparator)) {
            places.add(Path.of(place).toUri().toURL());
        }
        try (URLClassLoader planted =
                new URLClassLoader(places.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Object found = planted.loadClass(QueueSimulation.class.getName())
                    .getMethod("firstViolation", int.class)
                    .invoke(null, SEEDS);
            assertThat((String) found).contains(fault.rule);
        }
    }
}
