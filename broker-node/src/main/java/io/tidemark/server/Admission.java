package io.tidemark.server;

import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.Listener;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.node.ClusterProtections;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a broker that would be more open than its cluster (U4.14), or that the default of {@code listeners} would cut
 * off. It runs before the registration, which replaces the evidence.
 */
final class Admission {
    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);
    private static final long ASK_AGAIN_MS = 100;

    private Admission() {}

    /** Blocks, and throws IOException with the refusal. A usual restart reads no metadata here. */
    static void require(BrokerContext broker, Storage storage, QuorumLink link)
            throws IOException, InterruptedException {
        BrokerConfig config = broker.config();
        boolean isNew = storage.known().last().index() < 0;
        boolean noted = !isNew && storage.drives().haveNotedProtections();
        boolean byDefault = !config.shown().given().containsKey("listeners");
        if (noted && !byDefault) {
            return;
        }
        ClusterImage image = image(broker, link);
        Optional<String> refusal =
                noted ? Optional.empty() : ClusterProtections.ofBroker(image, broker.id(), isNew, config.protections());
        refusal = refusal.or(() -> byDefault ? unreachable(config, image) : Optional.empty());
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
    }

    /** Resolves no name, because a machine's own name often has a loopback address only on that machine. */
    static Optional<String> unreachable(BrokerConfig config, ClusterImage image) {
        return Stream.concat(
                        config.listeners().advertised().stream().map(Listener::host),
                        image.brokers().values().stream()
                                .flatMap(other -> Endpoint.listeners(other.endpoints()).stream())
                                .map(Endpoint::host))
                .filter(host -> !host.matches("localhost|127\\.[\\d.]+|::1"))
                .findFirst()
                .map(host -> "listeners is not set, so only this machine could reach this broker, but its cluster"
                        + " advertises the host " + host + ". Set listeners=PLAINTEXT://:9092 to listen on every"
                        + " interface without a login, or listeners=PLAINTEXT://127.0.0.1:9092 for this machine alone");
    }

    private static ClusterImage image(BrokerContext broker, QuorumLink link) throws IOException, InterruptedException {
        while (!broker.stopping().getAsBoolean()) {
            try {
                return link.image().toCompletableFuture().get();
            } catch (ExecutionException e) {
                LOG.info("waiting for the metadata: {}", e.getCause().getMessage());
                TimeUnit.MILLISECONDS.sleep(ASK_AGAIN_MS);
            }
        }
        throw new IOException("shut down before a controller answered");
    }
}
