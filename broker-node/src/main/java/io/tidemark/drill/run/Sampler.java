package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.judge.Change;
import io.tidemark.drill.judge.PartitionStateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * Samples the drill's partitions about ten times a second, as a client can: high watermark, leader and ISR. For Kafka
 * these samples are the only source; Tidemark's metadata log contains every change exactly.
 */
final class Sampler implements AutoCloseable {
    private static final long EVERY_MS = 100;

    private final Admins admins;
    private final List<TopicPartition> partitions;
    private final Map<TopicPartition, TreeMap<Long, Long>> marks = new HashMap<>();
    private final Map<TopicPartition, PartitionStateView> seen = new HashMap<>();
    private final List<Change> changes = new ArrayList<>();
    private final Map<TopicPartition, KafkaFuture<Long>> asked = new HashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;

    Sampler(String bootstrap, List<TopicPartition> partitions) {
        this.admins = new Admins(bootstrap);
        this.partitions = List.copyOf(partitions);
        partitions.forEach(partition -> marks.put(partition, new TreeMap<>()));
    }

    /** @param states true if leaders and ISRs are sampled too */
    void start(boolean states) {
        repeat(this::sampleHighWatermarks);
        if (states) {
            repeat(this::sampleStates);
        }
    }

    private void repeat(Runnable sample) {
        Thread thread = new Thread(
                () -> {
                    while (!stopping) {
                        sample.run();
                        Waiting.seconds(EVERY_MS / 1000.0);
                    }
                },
                "sampler");
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    /** Asks for each partition separately, so that a silent leader leaves no gap in the samples of other partitions. */
    private void sampleHighWatermarks() {
        asked.values().removeIf(KafkaFuture::isDone);
        for (TopicPartition partition : partitions) {
            asked.computeIfAbsent(
                    partition,
                    id -> admins.highWatermark(id).whenComplete((mark, failure) -> {
                        if (failure == null) {
                            noteMark(System.currentTimeMillis(), id, mark);
                        }
                    }));
        }
    }

    private void sampleStates() {
        try {
            admins.look(partitions.stream()
                            .map(TopicPartition::topic)
                            .distinct()
                            .toList())
                    .forEach((partition, view) -> noteView(partition, FaultInjector.state(view)));
        } catch (DrillException e) {
            // No broker answers now, so the last known states stay.
        }
    }

    private synchronized void noteView(TopicPartition partition, PartitionStateView view) {
        PartitionStateView before = seen.put(partition, view);
        if (before == null || before.differsFrom(view) || !before.elr().equals(view.elr())) {
            changes.add(new Change(-1, System.currentTimeMillis(), partition, before, view, "", view.words()));
        }
    }

    private synchronized void noteMark(long timeMs, TopicPartition partition, long mark) {
        marks.get(partition).put(timeMs, mark);
    }

    /** Returns the high watermarks by wall clock. */
    synchronized TreeMap<Long, Long> marks(TopicPartition partition) {
        return new TreeMap<>(marks.get(partition));
    }

    synchronized List<Change> changes() {
        return List.copyOf(changes);
    }

    @Override
    public void close() {
        stopping = true;
        try {
            for (Thread thread : threads) {
                thread.join(10_000);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        admins.close();
    }
}
