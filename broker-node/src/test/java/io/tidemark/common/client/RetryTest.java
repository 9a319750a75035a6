package io.tidemark.common.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the retry loop on a clock that only attempts and pauses move. Each pause takes 100 ms. */
@Tag("core")
class RetryTest {
    private final List<Long> pausedAfterMs = new ArrayList<>();
    private long nowMs = 5_000;
    private int attempts;

    private void pause(long waitedMs) {
        pausedAfterMs.add(waitedMs);
        nowMs += 100;
    }

    private Retry within(long limitMs) {
        return Retry.within(() -> nowMs, limitMs, this::pause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # limit counts from | limit | each attempt takes | the attempt that succeeds | attempts | pauses begin at
            call                | 250   | 0                  | 1                         | 1        | []
            call                | 250   | 0                  | 3                         | 3        | [0, 100]
            call                | 250   | 0                  | 4                         | 4        | [0, 100, 200]
            call                | 250   | 0                  | 9                         | 4        | [0, 100, 200]
            call                | 200   | 0                  | 9                         | 3        | [0, 100]
            call                | 250   | 30                 | 9                         | 3        | [30, 160]
            call                | 250   | 900                | 9                         | 1        | []
            call                | 0     | 0                  | 9                         | 1        | []
            call                | -50   | 0                  | 1                         | 1        | []
            failure             | 250   | 900                | 9                         | 2        | [0]
            failure             | 250   | 30                 | 9                         | 3        | [0, 130]
            failure             | 0     | 30                 | 9                         | 1        | []
            """)
    void attemptsEndAtTheFirstSuccessOrAtTheLimit(
            String from, long limitMs, long attemptMs, int succeeding, int expectedAttempts, String pauses)
            throws IOException {
        Retry retry =
                from.equals("call") ? within(limitMs) : Retry.afterFirstFailure(() -> nowMs, limitMs, this::pause);

        int last = retry.poll(
                () -> {
                    nowMs += attemptMs;
                    return ++attempts;
                },
                number -> number == succeeding);

        assertThat(last).isEqualTo(attempts).isEqualTo(expectedAttempts);
        assertThat(pausedAfterMs).hasToString(pauses);
    }

    @Test
    void eachCallHasTheWholeLimit() throws IOException {
        Retry retry = within(200);
        Retry.Attempt<Integer> everyThird = () -> {
            NotYet.expect(++attempts % 3 == 0, "too early");
            return attempts;
        };
        assertThat(retry.get(RetriableException.class, everyThird)).isEqualTo(3);
        assertThat(retry.get(RetriableException.class, everyThird)).isEqualTo(6);
    }

    @Test
    void lastFailureIsThrownWhenTheTimeIsOver() {
        assertThatThrownBy(() -> within(200).run(RetriableException.class, () -> {
                    throw new TimeoutException("attempt " + ++attempts);
                }))
                .isInstanceOf(TimeoutException.class)
                .hasMessage("attempt 3");
    }

    @Test
    void otherFailuresAreNotRepeated() {
        for (RuntimeException failure : List.of(
                new TimeoutException("retriable, but not chosen"),
                new InvalidRequestException("final"),
                new IllegalStateException("a bug"))) {
            assertThatThrownBy(() -> within(200).run(NotYet.class, () -> {
                        throw failure;
                    }))
                    .isSameAs(failure);
        }
        assertThat(pausedAfterMs).isEmpty();
    }

    @Test
    void interruptedPauseEndsTheCall() {
        Retry retry = Retry.within(() -> nowMs, 200, waitedMs -> {
            throw new InterruptedIOException("interrupted");
        });
        assertThatThrownBy(() -> retry.poll(() -> ++attempts, number -> false))
                .isInstanceOf(InterruptedIOException.class);
        assertThat(attempts).isOne();
    }
}
