package io.tidemark.server;

import com.google.common.primitives.Longs;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.compaction.Cleaner;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.scrub.Scrubber;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.CleanerConfig;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.RepairOrder;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;

/** Runs the cleaner and the scrubber of one data directory on one thread, and has the partitions offer their logs regularly. */
final class CleanerThread implements Cleaner.Host {
    private static final int SLICE_BYTES = 64 << 10;
    /** A request passes several loops, so that delays of a millisecond already show in its latency. */
    private static final long LATE_NANOS = 300_000;

    /** Limits of the time between two checks of the back-off, which a request may change. */
    private static final long SHORTEST_TICK_MS = 100;

    private static final long LONGEST_TICK_MS = 1_000;
    /** The scrubber finds damage again this long after a restart. */
    private static final long FIRST_PLAN_MS = 30_000;

    private final int brokerId;
    /** The directories share the limits of the broker. */
    private final int shares;
    /** The keys of a round get less of the heap if they share it with the cache and the objects of the cold tier. */
    private final long mostTableBytes;

    private final CleanerConfig config;
    private final BrokerThreads threads;
    private final Partitions partitions;
    private final Supplier<ClusterImage> image;
    private final Consumer<String> fatal;
    private final Cleaner cleaner;
    private final Scrubber scrubber;
    private final AtomicBoolean late = new AtomicBoolean();
    private volatile long lookedNanos = System.nanoTime();
    private long plannedNanos = System.nanoTime();
    private long longestPlanMs = FIRST_PLAN_MS;

    /** @param fatal receives the reason if the cleaner cannot continue, and ends the process */
    CleanerThread(
            BrokerConfig config,
            BrokerThreads threads,
            Partitions partitions,
            DiskRoom room,
            Supplier<ClusterImage> image,
            Consumer<String> fatal) {
        this.brokerId = config.nodeId();
        this.shares = config.disks().directories().size();
        this.mostTableBytes =
                Runtime.getRuntime().maxMemory() / (config.tier().url().isPresent() ? 8 : 4);
        this.config = config.log().cleaner();
        this.threads = threads;
        this.partitions = partitions;
        this.image = image;
        this.fatal = fatal;
        this.cleaner = new Cleaner(this, room, new SecureRandom());
        this.scrubber = new Scrubber(this, cleaner::busy);
    }

    void start(AllHosts hosts, Supplier<TrustedTime> trusted) {
        long backoffMs = (long) setting(CleanerConfig.BACKOFF, config.backoffMs());
        if (msSinceLook() >= backoffMs) {
            lookedNanos = System.nanoTime();
            TrustedTime time = trusted.get();
            hosts.postInSlices(host -> host.compaction().offerTo(cleaner, time));
        } else {
            offerLogsOfCoordinators(hosts, trusted.get());
        }
        scrub(hosts);
        passOrders(hosts);
        after(
                TimeUnit.MILLISECONDS.toNanos(Math.max(SHORTEST_TICK_MS, Math.min(LONGEST_TICK_MS, backoffMs))),
                () -> start(hosts, trusted));
    }

    /** G1.64: what arrives during a back-off would take a new coordinator seconds to load. */
    private void offerLogsOfCoordinators(AllHosts hosts, TrustedTime time) {
        for (String topic : List.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME)) {
            hosts.post(image.get().anyTopic(topic), host -> host.compaction().offerIfLong(cleaner, time));
        }
    }

    private void scrub(AllHosts hosts) {
        long intervalMs = (long) setting(CleanerConfig.SCRUB, config.scrubIntervalMs());
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - plannedNanos);
        if (intervalMs <= 0) {
            plannedNanos = System.nanoTime();
        } else if (elapsedMs >= Math.min(longestPlanMs, Scrubber.planEveryMs(intervalMs))) {
            plannedNanos = System.nanoTime();
            longestPlanMs = Long.MAX_VALUE;
            hosts.postInSlices(host -> host.scrub().offerTo(scrubber));
            // An offer that comes later counts for the next plan.
            after(TimeUnit.MILLISECONDS.toNanos(SHORTEST_TICK_MS), () -> scrubber.plan(intervalMs, elapsedMs));
        }
    }

    private void passOrders(AllHosts hosts) {
        Map<String, RepairOrder> orders = new HashMap<>();
        image.get().configs(ConfigResource.CLUSTER_DEFAULT).forEach((key, value) -> {
            if (key.startsWith(RepairOrder.PREFIX)) {
                RepairOrder.parse(value)
                        .filter(order -> order.isCurrent(wallMs()))
                        .ifPresent(order -> orders.put(key, order));
            }
        });
        if (!orders.isEmpty()) {
            hosts.post(host ->
                    Optional.ofNullable(orders.get(RepairOrder.key(host.id()))).ifPresent(host.scrub()::carryOut));
        }
    }

    Scrubber scrubber() {
        return scrubber;
    }

    /** The time since the cleaner last searched for logs to compact. Any thread may call this. */
    long msSinceLook() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lookedNanos);
    }

    /** Ends the thread after its current slice, and gives up the round in progress. */
    void stop() {
        if (threads.stopCleaner()) {
            cleaner.close();
            scrubber.close();
        }
    }

    @Override
    public void after(long nanos, Runnable task) {
        threads.onCleaner(nanos, () -> {
            try {
                task.run();
            } catch (Throwable e) {
                // The cleaner handles the failures of rounds itself. Without it, compacted logs would fill the disk.
                fatal.accept("the log cleaner failed: " + e);
            }
        });
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    /** Measures how long a task waits for each loop; the next call has the result. */
    @Override
    public boolean loopsLate() {
        long postedNanos = System.nanoTime();
        for (PartitionLoop loop : partitions.loops()) {
            loop.post(() -> {
                if (System.nanoTime() - postedNanos > LATE_NANOS) {
                    late.set(true);
                }
            });
        }
        return late.getAndSet(false);
    }

    @Override
    public Cleaner.Limits limits() {
        long tableBytes = (long) setting(CleanerConfig.TABLE, config.tableBytes());
        double rate = setting(CleanerConfig.RATE, config.bytesPerSecond());
        // The keys get less if the metadata and the clients leave little of their budget (B46).
        long most =
                Longs.constrainToRange(partitions.producers().heap().room(true), mostTableBytes / 8, mostTableBytes);
        // A slice is the work of a second at most, so that a low limit can be raised again without a long wait.
        return new Cleaner.Limits(
                (int) Math.min(SLICE_BYTES, rate), Math.min(tableBytes, most) / shares, rate / shares);
    }

    /** Returns the value that a request has set, or else that of the file. */
    private double setting(String key, double ofFile) {
        return BrokerKeys.legalValue(image.get(), brokerId, key)
                .map(Double::parseDouble)
                .orElse(ofFile);
    }
}
