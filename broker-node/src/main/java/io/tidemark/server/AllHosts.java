package io.tidemark.server;

import io.tidemark.broker.disks.Drive;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Reaches all partitions of this broker, each on its partition loop. Methods that return a result block, and must not
 * be called on a partition loop.
 */
final class AllHosts {
    private static final long TELL_MS = 500;

    private final Partitions partitions;

    private final Predicate<PartitionHost> reached;

    AllHosts(Partitions partitions) {
        this(partitions, host -> true);
    }

    private AllHosts(Partitions partitions, Predicate<PartitionHost> reached) {
        this.partitions = partitions;
        this.reached = reached;
    }

    /** Returns a view that posts only to the partitions of that drive. */
    AllHosts on(Drive drive) {
        return new AllHosts(partitions, host -> host.directory() == drive.directory());
    }

    /** Queues the work for each partition and returns at once. */
    void post(Consumer<PartitionHost> work) {
        for (PartitionLoop loop : partitions.loops()) {
            loop.post(() -> loop.hosts().stream().filter(reached).toList().forEach(work));
        }
    }

    /** Like {@link #post(Consumer)}, for upkeep that can wait: a loop serves its connections between slices of it (X22). */
    void postInSlices(Consumer<PartitionHost> work) {
        for (PartitionLoop loop : partitions.loops()) {
            loop.post(() -> loop.slices().forEachHost(host -> {
                if (reached.test(host)) {
                    work.accept(host);
                }
            }));
        }
    }

    /** Like {@link #post(Consumer)}, for the partitions of one topic; nothing happens if that is null. */
    void post(TopicState topic, Consumer<PartitionHost> work) {
        if (topic == null) {
            return;
        }
        for (PartitionLoop loop : partitions.loops()) {
            loop.post(() -> {
                for (int partition = 0; partition < topic.partitions().size(); partition++) {
                    PartitionHost host = loop.host(new PartitionId(topic.id(), partition));
                    if (host != null && reached.test(host)) {
                        work.accept(host);
                    }
                }
            });
        }
    }

    Map<PartitionId, Long> highWatermarks(LogDirectory directory) {
        Map<PartitionId, Long> marks = new HashMap<>();
        OnLoops.ask(partitions.loops(), loop -> highWatermarksOf(loop, directory))
                .forEach(marks::putAll);
        return marks;
    }

    private static Map<PartitionId, Long> highWatermarksOf(PartitionLoop loop, LogDirectory directory) {
        Map<PartitionId, Long> marks = new HashMap<>();
        loop.hosts().stream()
                .filter(host -> host.directory() == directory)
                .forEach(host -> marks.put(host.id(), host.highWatermark()));
        return marks;
    }

    /**
     * Closes all logs. Returns true if all logs were closed, or removed if their removal had begun. Returns false if no
     * log was closed or removed for {@code patienceMs}.
     *
     * @param left receives the number of remaining logs, twice a second
     */
    boolean close(long patienceMs, IntConsumer left) {
        List<CompletableFuture<Boolean>> closed = new ArrayList<>();
        OnLoops.ask(partitions.loops(), AllHosts::closeAll).forEach(closed::addAll);
        CountDownLatch open = new CountDownLatch(closed.size());
        closed.forEach(done -> done.whenComplete((whole, failure) -> open.countDown()));
        return awaitProgress(open, patienceMs, left) && closed.stream().allMatch(CompletableFuture::join);
    }

    private static List<CompletableFuture<Boolean>> closeAll(PartitionLoop loop) {
        List<CompletableFuture<Boolean>> closed = new ArrayList<>();
        // A log whose removal has begun is waited for too: if it is not removed, the shutdown is not clean.
        loop.leaving().forEach(host -> closed.add(orOffline(host, host.whenGone())));
        for (PartitionHost host : List.copyOf(loop.hosts())) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            closed.add(orOffline(host, done));
            host.close(done);
        }
        return closed;
    }

    /** A failed directory gets no marker of a clean shutdown anyway, and must not cost the others theirs. */
    private static CompletableFuture<Boolean> orOffline(PartitionHost host, CompletableFuture<Boolean> closed) {
        return closed.thenApply(whole -> whole || host.directory().failed());
    }

    /** Waits until the count is zero. Returns false if it has not decreased for {@code patienceMs}. */
    static boolean awaitProgress(CountDownLatch open, long patienceMs, IntConsumer left) {
        long before = open.getCount();
        long progressNs = System.nanoTime();
        try {
            while (!open.await(Math.min(TELL_MS, patienceMs), TimeUnit.MILLISECONDS)) {
                long now = open.getCount();
                left.accept((int) now);
                if (now < before) {
                    before = now;
                    progressNs = System.nanoTime();
                } else if (System.nanoTime() - progressNs >= TimeUnit.MILLISECONDS.toNanos(patienceMs)) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
