package io.tidemark.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how many logs an event loop begins to create in each turn, so that a large topic does not starve it. */
@Tag("core")
class LogCreationsTest {
    private final LogCreations creations = new LogCreations(1);

    private List<Integer> turns(int logs) {
        return turns(logs, log -> false);
    }

    /**
     * Creates so many logs, each within a turn, and returns how many have begun in each turn.
     *
     * @param late selects the logs whose end the loop notices late
     */
    private List<Integer> turns(int logs, IntPredicate late) {
        List<Integer> begun = new ArrayList<>();
        List<Integer> all = IntStream.range(0, logs).boxed().toList();
        all.forEach(log -> creations.add(() -> begun.add(log)));
        List<Integer> turns = new ArrayList<>();
        while (begun.size() < logs) {
            int before = begun.size();
            creations.beginDue();
            assertThat(begun).hasSizeGreaterThan(before);
            turns.add(begun.size() - before);
            IntStream.range(before, begun.size())
                    .forEach(log -> creations.ended(LogCreations.LATE_MS + (late.test(log) ? 1 : 0)));
        }
        assertThat(begun).isEqualTo(all);
        return turns;
    }

    @Test
    void smallTopicIsCreatedAtFullSpeed() {
        assertThat(turns(50)).containsExactly(16, 16, 16, 2);
    }

    @Test
    void everyLargeTopicStartsSlowly() {
        List<Integer> first = turns(1_000);

        assertThat(first.subList(0, first.size() - 1)).startsWith(1).isSorted().endsWith(LogCreations.MOST);
        assertThat(turns(1_000)).isEqualTo(first);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 8})
    void loopThatIsOftenLateCreatesTwoLogsAtATime(int everyNth) {
        List<Integer> turns = turns(1_000, log -> log % everyNth == 0);

        assertThat(turns.subList(LogCreations.STEP, 400)).containsOnly(2);
    }

    @Test
    void largeTopicSlowsDownWhileTheLoopIsLate() {
        List<Integer> turns = turns(2_000, log -> log >= 500 && log < 1_000);

        int most = LogCreations.MOST;
        assertThat(turns).containsSequence(most, 2, 2).containsSubsequence(most, 2, 3, 8, most - 1, most);
    }

    @Test
    void smallTopicDoesNotWaitForALateLoop() {
        assertThat(turns(50, log -> true)).containsExactly(16, 16, 16, 2);
    }

    @Test
    void runningCreationsHoldFurtherOnesBack() {
        AtomicInteger begun = new AtomicInteger();
        IntStream.range(0, 50).forEach(log -> creations.add(begun::incrementAndGet));
        creations.beginDue();
        creations.ended(0);
        creations.beginDue();

        assertThat(begun).hasValue(LogCreations.MOST + 1);
    }
}
