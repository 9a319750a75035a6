package io.tidemark.broker.net;

import com.sun.management.ThreadMXBean;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.Counted;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;

/**
 * Counts what the thread of an event loop does from the end of one turn to the end of the next, and keeps the largest
 * counts. That includes parsing and encoding between the turns.
 */
final class LoopProbe {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /**
     * @param allocatedBytes stands for the rows that were parsed, handled or encoded, since each becomes objects
     * @param writes the number of writes to logs
     * @param writtenBytes the size of the batches in those writes
     * @param refusedReads the partitions in which a fetch has looked in vain
     */
    record Work(long allocatedBytes, long writes, long writtenBytes, long refusedReads) {
        private Work since(Work earlier) {
            return new Work(
                    allocatedBytes - earlier.allocatedBytes,
                    writes - earlier.writes,
                    writtenBytes - earlier.writtenBytes,
                    refusedReads - earlier.refusedReads);
        }

        private Work max(Work other) {
            return new Work(
                    Math.max(allocatedBytes, other.allocatedBytes),
                    Math.max(writes, other.writes),
                    Math.max(writtenBytes, other.writtenBytes),
                    Math.max(refusedReads, other.refusedReads));
        }
    }

    private final PartitionLoop loop;
    private final CompletableFuture<Work> result = new CompletableFuture<>();
    private volatile boolean ending;
    private Work last;
    private Work most = new Work(0, 0, 0, 0);

    private LoopProbe(PartitionLoop loop) {
        this.loop = loop;
        last = total();
        lookAfterNextTurn();
    }

    static LoopProbe start(PartitionLoop loop) {
        return CompletableFuture.supplyAsync(() -> new LoopProbe(loop), loop::post)
                .join();
    }

    /** Returns the largest counts of a turn since the start. */
    Work end() {
        ending = true;
        return result.join();
    }

    /** A timer that is due runs in the next turn. Unlike a posted task, it does not keep the loop spinning. */
    private void lookAfterNextTurn() {
        loop.at(loop.now().ms(), () -> loop.atTurnEnd(this::look));
    }

    private void look() {
        Work total = total();
        most = most.max(total.since(last));
        last = total;
        if (ending) {
            result.complete(most);
        } else {
            lookAfterNextTurn();
        }
    }

    private Work total() {
        return new Work(
                THREADS.getCurrentThreadAllocatedBytes(),
                loop.tally().of(Counted.WRITES),
                loop.tally().of(Counted.BYTES_IN),
                loop.tally().of(Counted.FAILED_FETCHES));
    }
}
