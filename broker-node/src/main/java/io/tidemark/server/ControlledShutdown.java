package io.tidemark.server;

import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.metadata.ClusterImage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the controllers move the leaders of a stopping broker to other brokers, before it closes anything. */
final class ControlledShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(ControlledShutdown.class);
    private static final long BEAT_MS = 50;

    private final BrokerConfig config;
    private final QuorumLink link;
    private final Heartbeats heartbeats;
    private final Supplier<ClusterImage> image;

    /**
     * @param heartbeats say from now on that this broker wants to shut down
     * @param image returns the image that this broker acts on
     */
    ControlledShutdown(BrokerConfig config, QuorumLink link, Heartbeats heartbeats, Supplier<ClusterImage> image) {
        this.config = config;
        this.link = link;
        this.heartbeats = heartbeats;
        this.image = image;
    }

    /**
     * Returns when the controllers let this broker go, when a majority of them is not running, or after
     * {@code controlled.shutdown.max.wait.ms}.
     *
     * @param left receives the number of partitions that this broker still leads
     */
    void run(IntConsumer left) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(config.controlledShutdownMaxWaitMs());
        do {
            left.accept(ledHere());
            link.heartbeatNow();
        } while (!heartbeats.awaitShutdownGranted(BEAT_MS) && !link.majorityAbsent() && System.nanoTime() < deadline);
        if (heartbeats.awaitShutdownGranted(0)) {
            return;
        }
        if (link.majorityAbsent()) {
            LOG.info("shutting down without moving leaders to other brokers: a majority of the controllers is not"
                    + " running");
        } else {
            LOG.warn(
                    "the controllers did not complete the controlled shutdown within {} ms"
                            + " (controlled.shutdown.max.wait.ms): shutting down without it",
                    config.controlledShutdownMaxWaitMs());
        }
    }

    private int ledHere() {
        ClusterImage now = image.get();
        return (int) now.partitionsOf(config.nodeId()).stream()
                .filter(id -> now.partition(id).leader() == config.nodeId())
                .count();
    }
}
