package io.tidemark.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Keeps the usual forms of a bound of speed out of the tests of {@code mvn verify}, which must pass on a busy machine.
 * A test may assert that something took at least some time.
 */
@Tag("core")
@Tag("repository")
class TimeBoundsTest {
    private static final Pattern IN_VERIFY = Pattern.compile("Tag\\(\"(core|cluster|machine)\"\\)");

    private static final Pattern BOUND = Pattern.compile("assertTimeout|CpuTime\\("
            + "|(nanoTime\\(\\) -|currentTimeMillis\\(\\) -|\\.elapsed\\()[^;{]*\\.isLessThan"
            + "|\\.(atMost|succeedsWithin)\\((\\d|Duration\\.of)"
            + "|\\.(get|orTimeout)\\([\\d_]+, TimeUnit");

    @Test
    void noTestOfVerifyComparesADurationWithAConstant() throws IOException {
        int checked = 0;
        List<String> bounds = new ArrayList<>();
        for (String module : List.of("shared-model", "metadata-quorum", "broker-node")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/test/java"))) {
                for (Path file : files.filter(path -> path.toString().endsWith("Test.java"))
                        .toList()) {
                    String text = Files.readString(file);
                    if (IN_VERIFY.matcher(text).find() && !file.endsWith("TimeBoundsTest.java")) {
                        checked++;
                        BOUND.matcher(text)
                                .results()
                                .map(MatchResult::group)
                                .forEach(bound -> bounds.add(file.getFileName() + ": " + bound));
                    }
                }
            }
        }
        assertThat(checked).isGreaterThan(100);
        assertThat(bounds)
                .as("count the work instead, or wait for a condition with TestWaits.PATIENCE")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | assertTimeout(LIMIT, this::produce)
            true  | threads.getCurrentThreadCpuTime()
            true  | assertThat(System.nanoTime() - start).as("soon").isLessThan(LIMIT)
            true  | await().atMost(Duration.ofSeconds(5))
            true  | answer.get(10, TimeUnit.SECONDS)
            false | assertThat(System.nanoTime() - start).isGreaterThan(LIMIT)
            false | assertThat(answer).succeedsWithin(PATIENCE)
            """)
    void ruleFindsBoundsOfSpeed(boolean found, String code) {
        assertThat(BOUND.matcher(code).find()).isEqualTo(found);
    }
}
