package io.tidemark.server;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.FetchedFrom;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.MonoClock;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a restarted broker replicate for a while before it asks to be unfenced. The JVM compiles the code for network,
 * logs and syncs meanwhile, and no acknowledgement waits for it, because a fenced broker is in no ISR.
 */
record WarmUp(int brokerId, Partitions partitions, Supplier<ClusterImage> image, BooleanSupplier stopping) {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
    private static final long LOOK_MS = 100;
    private static final long PATIENCE_MS = 700;

    /**
     * A look that finds fewer new bytes counts as idle. That is 100 KB/s. Under so light a load few writes meet code that is
     * not compiled, and every restart would take seconds longer for them.
     */
    private static final long BUSY_BYTES = 10_000;

    /** Idleness is counted in looks and not in time: a loop that runs its code for the first time answers late. */
    private static final int IDLE_LOOKS = 7;

    /** Blocks for {@code longestMs} at most. Returns earlier if few records arrive, or if a partition needs this broker. */
    void run(long longestMs) throws InterruptedException {
        MonoTime start = MonoClock.SYSTEM.now();
        MonoTime now = start;
        int idleLooks = 0;
        long bytes = 0;
        boolean busy = false;
        while (now.since(start) < longestMs && idleLooks < IDLE_LOOKS && !stopping.getAsBoolean() && !needed()) {
            TimeUnit.MILLISECONDS.sleep(LOOK_MS);
            long before = bytes;
            bytes = load();
            now = MonoClock.SYSTEM.now();
            idleLooks = bytes - before < BUSY_BYTES ? idleLooks + 1 : 0;
            busy |= idleLooks == 0;
        }
        if (busy) {
            LOG.info("replicated for {} ms before asking to be unfenced (broker.warm.up.max.ms)", now.since(start));
        }
    }

    private boolean needed() {
        ClusterImage now = image.get();
        return now.partitionsOf(brokerId).stream()
                .map(now::partition)
                .anyMatch(state -> !state.isEnoughByChoice(state.isr()));
    }

    private long load() {
        return OnLoops.askThoseThatTurn(partitions.loops(), WarmUp::loadOf, PATIENCE_MS).stream()
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .sum();
    }

    /**
     * Returns a number that grows by the bytes that the loop fetches, except for committed offsets. The warm-up serves
     * producers, and one consumer that commits after each poll can write more than 100 KB/s by itself.
     */
    private static long loadOf(PartitionLoop loop) {
        long fetched = loop.fetchers().fetchedFrom().stream()
                .mapToLong(FetchedFrom::bytes)
                .sum();
        long commits = loop.hosts().stream()
                .filter(host -> host.name().topic().equals(Topic.GROUP_METADATA_TOPIC_NAME))
                .mapToLong(PartitionHost::sizeInBytes)
                .sum();
        return fetched - commits;
    }
}
