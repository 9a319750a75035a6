package io.tidemark.server;

import io.tidemark.broker.health.SlowMachine;
import io.tidemark.broker.latency.ProcessClocks;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import java.util.concurrent.TimeUnit;

/**
 * The last {@link Part} of a broker, and so the first to close. At the start it waits until the controllers unfence the
 * broker. At a stop it runs the controlled shutdown, and ends the delivery of metadata images.
 */
record InService(
        BrokerContext broker,
        BrokerThreads threads,
        QuorumWiring quorum,
        Partitions partitions,
        Heartbeats heartbeats,
        SlowMachine machine,
        ProcessClocks process)
        implements Part {
    @Override
    public void register(Registry registry) {
        registry.health().serves(broker, quorum.lease());
    }

    @Override
    public void start() throws InterruptedException {
        if (heartbeats.warming()) {
            new WarmUp(broker.id(), partitions, broker.image(), broker.stopping())
                    .run(broker.config().replication().warmUpMaxMs());
            heartbeats.warmedUp();
        }
        heartbeats.awaitUnfenced();
        threads.punctually(SlowMachine.BEAT_MS, () -> {
            machine.beat();
            process.beat(TimeUnit.MILLISECONDS.toNanos(SlowMachine.BEAT_MS), System.nanoTime());
        });
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        BrokerState self = image.broker(broker.id());
        if (self != null && self.epoch() == broker.epoch().getAsLong() && !self.fenced()) {
            heartbeats.unfenced();
        }
    }

    @Override
    public void closeInOrder(Shutdown shutdown) throws InterruptedException {
        if (shutdown.registered() && quorum.feed().hasPublished()) {
            new ControlledShutdown(broker.config(), quorum.link(), heartbeats, broker.image()).run(shutdown.left());
        }
        close();
    }

    @Override
    public void close() {
        quorum.feed().end();
    }
}
