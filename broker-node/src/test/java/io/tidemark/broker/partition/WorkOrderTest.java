package io.tidemark.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.model.MonoTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A partition continues, or refuses its work, after work on another thread has ended or failed. */
@Tag("core")
class WorkOrderTest {
    private final List<String> heard = new ArrayList<>();
    private final PartitionLoop loop = new PartitionLoop(
            0,
            1,
            () -> new MonoTime(0),
            new PartitionPorts(Runnable::run, Runnable::run, null, null, new NotedFailures()),
            LoopSettings.BARE);
    private final WorkOrder work = new WorkOrder(loop::post, Runnable::run);

    @BeforeEach
    void owner() {
        work.owner(new WorkOrder.Owner() {
            @Override
            public void write() {}

            @Override
            public void take(ReplicaEvent event) {
                if (event != null) {
                    heard.add(event.toString());
                }
            }

            @Override
            public void ended() {}

            @Override
            public void failed(Throwable problem) {
                heard.add(problem.toString());
                work.stop();
            }

            @Override
            public void resumed() {
                heard.add("resumed");
            }
        });
    }

    private void turn() {
        loop.wire(new Partitions(List.of(loop)), new NoFetchers());
        loop.runOnce(new MonoTime(0));
    }

    /** The partition once stayed paused forever, without a log line. */
    @Test
    void errorOnAnotherThreadFailsThePartition() {
        work.pause(
                () -> {
                    throw new StackOverflowError("too deep");
                },
                () -> new ReplicaEvent.Written(1));
        work.run(() -> heard.add("ran"), () -> heard.add("refused"));
        turn();
        assertThat(heard).containsExactly("java.lang.StackOverflowError: too deep", "refused");
        assertThat(work.paused()).isFalse();
    }

    @Test
    void blockingWorkStartsEvenIfTheSyncBeforeItFails() {
        work.flush(Runnable::run, () -> {}, problem -> {
            throw new IllegalStateException("a broken rule");
        });
        work.pause(() -> heard.add("elsewhere"), () -> null);
        assertThat(heard).isEmpty();
        turn();
        assertThat(heard).containsExactly("java.lang.IllegalStateException: a broken rule", "elsewhere");
    }

    @Test
    void blockingWorkWaitsForTheFlushThatIsInProgressWhenItIsAdded() {
        work.flush(Runnable::run, () -> {}, problem -> {
            work.flush(Runnable::run, () -> heard.add("second flush"), second -> heard.add("second is done"));
            work.pause(() -> heard.add("elsewhere"), () -> null);
        });
        turn();
        turn();
        assertThat(heard).containsExactly("second flush", "second is done", "elsewhere", "resumed");
    }
}
