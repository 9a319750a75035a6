package io.tidemark.broker.partition;

import static io.tidemark.broker.partition.LogCreations.GROUP;
import static io.tidemark.broker.partition.LogCreations.MANY;
import static io.tidemark.broker.partition.LogCreations.MOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.LogCreations.Waiter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks in which order an event loop has logs created, and on how many threads, so that a large topic does not starve it. */
@Tag("core")
class LogCreationsTest {
    private final List<Runnable> threads = new ArrayList<>();
    private final List<Integer> created = new ArrayList<>();
    private IntPredicate late = log -> false;
    private int groups;

    private final LogCreations creations = new LogCreations(
            1, threads::add, task -> task.accept(LogCreations.LATE_MS + (late.test(groups++) ? 1 : 0)));

    private List<LogCreations.Creation> add(int logs) {
        return IntStream.range(0, logs)
                .mapToObj(log -> creations.add(() -> {}, problem -> created.add(log)))
                .toList();
    }

    /** Runs one turn, in which all creations end. Returns how many threads it has used. */
    private int turn() {
        creations.beginDue();
        int used = threads.size();
        threads.forEach(Runnable::run);
        threads.clear();
        return used;
    }

    /** Creates so many logs, and returns how many threads have worked in each turn. */
    private List<Integer> turns(int logs) {
        created.clear();
        add(logs);
        List<Integer> turns = new ArrayList<>();
        for (int used = turn(); used > 0; used = turn()) {
            turns.add(used);
        }
        assertThat(created).isEqualTo(IntStream.range(0, logs).boxed().toList());
        return turns;
    }

    @Test
    void smallTopicIsCreatedAtFullSpeed() {
        assertThat(turns(50)).containsExactly(16, 16, 16, 2);
    }

    @Test
    void everyLargeTopicStartsSlowly() {
        List<Integer> first = turns(10_000);

        assertThat(first.subList(0, first.size() - 1)).startsWith(1).isSorted().endsWith(MOST);
        assertThat(turns(10_000)).isEqualTo(first);
    }

    @Test
    void logsOfALargeTopicShareAThread() {
        add(MANY + 1);

        assertThat(turn()).isOne();
        assertThat(created).hasSize(GROUP);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 8})
    void loopThatIsOftenLateUsesTwoThreads(int everyNth) {
        late = group -> group % everyNth == 0;

        assertThat(turns(16_000).subList(LogCreations.STEP, 400)).containsOnly(2);
    }

    @Test
    void largeTopicSlowsDownWhileTheLoopIsLate() {
        late = group -> group >= 500 && group < 1_000;

        assertThat(turns(32_000)).containsSequence(MOST, 2, 2).containsSubsequence(MOST, 2, 3, 8, MOST - 1, MOST);
    }

    @Test
    void smallTopicDoesNotWaitForALateLoop() {
        late = group -> true;

        assertThat(turns(50)).containsExactly(16, 16, 16, 2);
    }

    @Test
    void runningCreationsHoldFurtherOnesBack() {
        add(50);
        creations.beginDue();
        threads.get(0).run();
        creations.beginDue();

        assertThat(threads).hasSize(MOST + 1);
    }

    @Test
    void followersComeFirstThenLeadersAndEachLogOnce() {
        List<LogCreations.Creation> all = add(1_000);
        all.get(700).hurry(Waiter.WITHOUT_ROLE);
        all.get(900).hurry(Waiter.LEADER);
        all.get(800).hurry(Waiter.FOLLOWER);
        all.get(900).hurry(Waiter.LEADER);
        all.get(1).hurry(Waiter.FOLLOWER);

        while (turn() > 0) {
            all.get(800).hurry(Waiter.FOLLOWER);
        }

        assertThat(created).startsWith(800, 1, 900, 700, 0, 2).hasSize(1_000).doesNotHaveDuplicates();
    }

    @Test
    void failureConcernsOnlyItsOwnLog() {
        IOException failure = new IOException("no room");
        List<Throwable> problems = new ArrayList<>();
        creations.add(
                () -> {
                    throw failure;
                },
                problems::add);
        creations.add(() -> {}, problems::add);
        add(MANY);

        turn();

        assertThat(problems).containsExactly(failure, null);
    }
}
