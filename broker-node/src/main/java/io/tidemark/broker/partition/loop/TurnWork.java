package io.tidemark.broker.partition.loop;

import io.tidemark.broker.partition.Turn;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the work that waits for the next turn of one loop, and runs it step by step as the {@link Crew} says. Any thread may add to
 * {@link #posted}; all else is called on that loop only.
 */
final class TurnWork {
    private static final Logger LOG = LoggerFactory.getLogger(TurnWork.class);

    /** The most posted tasks to run in one turn, so that timers and writes are not delayed for too long. */
    private static final int POSTED_PER_TURN = 10_000;

    final Queue<Runnable> posted = new ConcurrentLinkedQueue<>();
    final LoopTimers timers = new LoopTimers();
    private final ArrayDeque<Runnable> turnEnd = new ArrayDeque<>();
    private Set<Turn> staged = new LinkedHashSet<>();

    void stagedIn(Turn partition) {
        staged.add(partition);
    }

    void atTurnEnd(Runnable task) {
        turnEnd.add(task);
    }

    boolean hasStaged() {
        return !staged.isEmpty();
    }

    /** True if the loop needs another turn at once. */
    boolean waits() {
        return !posted.isEmpty() || !staged.isEmpty() || !turnEnd.isEmpty();
    }

    /** Runs the tasks that have been posted so far, however many they are. */
    void runAllPosted() {
        for (int left = posted.size(); left > 0; left--) {
            guarded(posted.remove());
        }
    }

    /** Ends after a slice of writes, because thousands of paused partitions may resume together (X22). */
    void runPosted(Crew crew) {
        int mostStaged = staged.size() + crew.shareOf(Slices.ROWS);
        for (int i = 0; i < crew.shareOf(POSTED_PER_TURN) && staged.size() < mostStaged; i++) {
            Runnable task = posted.poll();
            if (task == null) {
                return;
            }
            guarded(task);
        }
    }

    /** Reads the crew's time anew after each timer, because a timer's task may refresh it. */
    void runTimers(Crew crew) {
        for (Runnable task = timers.take(crew.now.ms()); task != null; task = timers.take(crew.now.ms())) {
            guarded(task);
        }
    }

    void writeStaged() {
        if (staged.isEmpty()) {
            return;
        }
        Set<Turn> toWrite = staged;
        staged = new LinkedHashSet<>();
        for (Turn partition : toWrite) {
            partition.writeStaged();
        }
    }

    void runTurnEnd() {
        for (int i = turnEnd.size(); i > 0; i--) {
            guarded(turnEnd.poll());
        }
    }

    /** Logs what {@code task} throws: a bug in one request must not stop the other partitions of the loop. */
    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("a task of an event loop failed", e);
        }
    }
}
