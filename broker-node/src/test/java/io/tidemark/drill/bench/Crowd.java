package io.tidemark.drill.bench;

import io.tidemark.drill.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;

/**
 * Runs producers that commit transactions of one record back to back, each on a thread and in a partition of its own.
 * After an error a producer aborts and continues; if it cannot, {@link #await} and {@link #close} throw an exception.
 */
final class Crowd implements AutoCloseable {
    private static final int LIMIT_S = 120;

    private final List<Member> members;
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private volatile boolean stopping;

    private static final class Member {
        private final AtomicLong commits = new AtomicLong();
        private final AtomicLong longestPauseNanos = new AtomicLong();
        private volatile String id;
    }

    /** Starts the producers; the topic must have a partition for each. */
    Crowd(Map<String, Object> settings, String topic, int producers) {
        members = IntStream.range(0, producers).mapToObj(i -> new Member()).toList();
        for (int i = 0; i < producers; i++) {
            int partition = i;
            threads.add(onThread(() -> run(members.get(partition), settings, topic, partition)));
        }
    }

    /** Runs the work on a new thread: the common pool has too few for work that blocks. */
    static CompletableFuture<Void> onThread(Runnable work) {
        return CompletableFuture.runAsync(work, command -> new Thread(command).start());
    }

    private void run(Member member, Map<String, Object> settings, String topic, int partition) {
        try (Committer committer = new Committer(settings)) {
            member.id = committer.id();
            long last = System.nanoTime();
            while (!stopping) {
                try {
                    committer.writeSmall(topic, partition, 1);
                    committer.commit();
                } catch (KafkaException e) {
                    committer.abort();
                    continue;
                }
                long now = System.nanoTime();
                member.longestPauseNanos.accumulateAndGet(now - last, Math::max);
                member.commits.incrementAndGet();
                last = now;
            }
        }
    }

    /** Waits until every producer has committed this many more transactions. */
    void await(int more) {
        long[] before =
                members.stream().mapToLong(member -> member.commits.get()).toArray();
        Waiting.until(more + " commits of each producer", LIMIT_S, () -> {
            threads.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return IntStream.range(0, before.length)
                    .allMatch(i -> members.get(i).commits.get() >= before[i] + more);
        });
    }

    long commits() {
        return members.stream().mapToLong(member -> member.commits.get()).sum();
    }

    /** Returns the transactional id of the first producer, once it has committed. */
    String firstId() {
        return members.get(0).id;
    }

    /** Returns the longest time between two commits of any producer since the last call, in ms. */
    double takeLongestPauseMs() {
        long longest = 0;
        for (Member member : members) {
            longest = Math.max(longest, member.longestPauseNanos.getAndSet(0));
        }
        return longest / 1e6;
    }

    @Override
    public void close() {
        stopping = true;
        threads.forEach(CompletableFuture::join);
    }
}
