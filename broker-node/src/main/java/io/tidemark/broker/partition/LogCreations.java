package io.tidemark.broker.partition;

import io.tidemark.broker.partition.work.WorkOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Orders and paces the creation of the files of one loop's new logs (R5.26). Logs that a partition waits for come first, and
 * the others follow in the background. Called on the partition loop only.
 *
 * <p>A creation is mostly work for the processor, so thousands at once would starve the loop. A large topic therefore starts
 * slowly, and speeds up only while the loop is prompt. All loops use the same threads, which also roll segments and store
 * epochs, so the limits hold for the broker and each loop has its share of them.
 */
public final class LogCreations {
    /** The most threads at a time. Syncs that run at once share the commits of the file system's journal. */
    static final int MOST = 16;

    /** With more logs waiting than this, one thread may run, and one more for every {@link #STEP} of the credit. */
    static final int MANY = 100;

    static final int STEP = 16;

    /**
     * A thread creates so many logs in a row while {@link #MANY} are waiting. They then share the checkpoint that must name
     * them before their first records.
     */
    static final int GROUP = 16;

    /** The loop is late if the end of a creation has waited for it longer than this. */
    static final int LATE_MS = 10;

    /** The partitions that wait for their files, in the order in which they get them. */
    enum Waiter {
        /** A follower that waits for long would leave the ISR. */
        FOLLOWER,
        /** A leader only delays its own first record. */
        LEADER,
        /** A partition without a role has not begun to serve, or is being removed. */
        WITHOUT_ROLE
    }

    /** The creation of one log's files. */
    final class Creation {
        private final WorkOrder.Blocking work;
        private final Consumer<Throwable> then;
        private boolean begun;
        private Throwable problem;

        private Creation(WorkOrder.Blocking work, Consumer<Throwable> then) {
            this.work = work;
            this.then = then;
        }

        /** Moves this creation ahead, because its partition waits for it. */
        void hurry(Waiter waiter) {
            if (!begun) {
                queues.get(waiter.ordinal()).add(this);
            }
        }
    }

    private final ArrayDeque<Creation> all = new ArrayDeque<>();

    /** One queue for each {@link Waiter}, and then {@link #all}. So a creation that was hurried is in several. */
    private final List<ArrayDeque<Creation>> queues =
            List.of(new ArrayDeque<>(), new ArrayDeque<>(), new ArrayDeque<>(), all);

    private final int loops;
    private final Executor threads;
    private final Consumer<LongConsumer> loop;
    private int waiting;
    private int running;

    /** Each group that ends adds one. Once it allows two threads, a late loop halves it, but not below that. */
    private int credit;

    /** @param loop runs a task on the loop, and passes it the milliseconds for which it has waited there */
    public LogCreations(int loops, Executor threads, Consumer<LongConsumer> loop) {
        this.loops = loops;
        this.threads = threads;
        this.loop = loop;
    }

    /** @param then receives on the loop what the work has thrown, or null */
    Creation add(WorkOrder.Blocking work, Consumer<Throwable> then) {
        Creation creation = new Creation(work, then);
        all.add(creation);
        waiting++;
        return creation;
    }

    /** True if a log may have to wait for several rounds of others. */
    boolean crowded() {
        return waiting > shareOf(MOST);
    }

    /** Called once in each turn. */
    public void beginDue() {
        boolean many = waiting > shareOf(MANY);
        int limit = shareOf(many ? Math.min(MOST, 1 + credit * loops / STEP) : MOST);
        while (running < limit && waiting > 0) {
            running++;
            List<Creation> group = take(waiting > shareOf(MANY) ? GROUP : 1);
            threads.execute(() -> {
                group.forEach(creation -> creation.problem = WorkOrder.problemOf(creation.work));
                loop.accept(waitedMs -> ended(group, waitedMs));
            });
        }
    }

    private List<Creation> take(int most) {
        List<Creation> group = new ArrayList<>();
        for (ArrayDeque<Creation> queue : queues) {
            while (!queue.isEmpty() && (group.size() < most || queue.element().begun)) {
                Creation next = queue.remove();
                if (!next.begun) {
                    next.begun = true;
                    group.add(next);
                }
            }
        }
        waiting -= group.size();
        return group;
    }

    private void ended(List<Creation> group, long waitedMs) {
        running--;
        if (running == 0 && waiting == 0) {
            credit = 0;
        } else if (waitedMs > LATE_MS && credit >= STEP) {
            credit = Math.max(STEP, credit / 2);
        } else {
            credit++;
        }
        group.forEach(creation -> creation.then.accept(creation.problem));
    }

    private int shareOf(int limit) {
        return Math.max(1, limit / loops);
    }
}
