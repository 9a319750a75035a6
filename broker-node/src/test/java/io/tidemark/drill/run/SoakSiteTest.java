package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.drill.DrillException;
import java.util.Iterator;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cluster")
class SoakSiteTest {
    private static final String REFUSAL = "the disk is formatted";

    @Test
    void aRefusalCountsAsSuccessOnlyAfterAnAttemptThatMayHaveWorked() {
        Iterator<String> answers =
                List.of(REFUSAL, REFUSAL, "no answer", "no answer", REFUSAL).iterator();
        Runnable command = SoakSite.repeatable(
                () -> {
                    throw new DrillException(answers.next());
                },
                "is formatted");

        assertThatThrownBy(command::run).hasMessage(REFUSAL);
        assertThatThrownBy(command::run).hasMessage(REFUSAL);
        assertThatThrownBy(command::run).hasMessage("no answer");
        assertThatThrownBy(command::run).hasMessage("no answer");
        assertThatCode(command::run).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({"9 9, 1", "9 10, 1", "9 4 4, 2", "9 4 0 0, 3"})
    void aFailingCommandIsRepeatedOnlyWhileItMakesProgress(String left, int attempts) {
        PrimitiveIterator.OfLong measures =
                Stream.of(left.split(" ")).mapToLong(Long::parseLong).iterator();
        AtomicInteger made = new AtomicInteger();

        assertThatThrownBy(() -> SoakSite.whileItProgresses(measures::nextLong, () -> {
                    throw new DrillException("attempt " + made.incrementAndGet());
                }))
                .hasMessage("attempt " + attempts);
    }
}
