package io.tidemark.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks how many logs an event loop begins to create in each turn, so that a large topic does not starve it. */
@Tag("core")
class LogCreationsTest {
    private final LogCreations creations = new LogCreations();

    /** Creates so many logs, each within a turn, and returns how many have begun in each turn. */
    private List<Integer> turns(int logs) {
        List<Integer> begun = new ArrayList<>();
        List<Integer> all = IntStream.range(0, logs).boxed().toList();
        all.forEach(log -> creations.add(() -> begun.add(log)));
        List<Integer> turns = new ArrayList<>();
        while (begun.size() < logs) {
            int before = begun.size();
            creations.beginDue();
            assertThat(begun).hasSizeGreaterThan(before);
            turns.add(begun.size() - before);
            IntStream.range(before, begun.size()).forEach(log -> creations.ended());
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

    @Test
    void runningCreationsHoldFurtherOnesBack() {
        AtomicInteger begun = new AtomicInteger();
        IntStream.range(0, 50).forEach(log -> creations.add(begun::incrementAndGet));
        creations.beginDue();
        creations.ended();
        creations.beginDue();

        assertThat(begun).hasValue(LogCreations.MOST + 1);
    }
}
