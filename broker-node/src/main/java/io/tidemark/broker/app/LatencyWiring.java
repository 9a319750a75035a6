package io.tidemark.broker.app;

import io.tidemark.broker.latency.RequestTimes;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.config.NetworkConfig;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;

/** The {@link Part} that keeps the times of requests, and offers them as metrics and as explanations. */
final class LatencyWiring implements Part {
    private static final long TICK_MS = 1_000;

    private final BrokerContext broker;
    private final RequestTimes times;

    LatencyWiring(BrokerContext broker, NetworkWiring network) {
        this.broker = broker;
        this.times = network.server().times();
    }

    @Override
    public void register(Registry registry) {
        registry.jobs().every(TICK_MS, "add up the times of requests", () -> times.tick(System.nanoTime()));
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        times.history()
                .slowMs(BrokerKeys.legalValue(image, broker.id(), NetworkConfig.SLOW_MS)
                        .map(Integer::parseInt)
                        .orElse(broker.config().network().slowMs()));
    }
}
