package io.tidemark.server;

import io.tidemark.broker.core.replica.RackDistances;
import io.tidemark.broker.health.RoundTrips;
import io.tidemark.config.HostPort;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.node.FindingKind;
import io.tidemark.node.MonoClock;
import io.tidemark.node.Threads;
import io.tidemark.node.check.NetworkTrials;
import io.tidemark.node.check.Reach;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Measures the distance from this broker to each other rack once a minute, by connecting to a broker there (RK8). It does so
 * only in a cluster that uses the settings about racks. An unreachable rack blocks, so each measurement has its own thread.
 */
final class RackWiring implements Part {
    private static final long LOOK_MS = 2_000;
    private static final long EVERY_MS = 60_000;

    private final BrokerContext broker;
    private final RoundTrips roundTrips;
    /** When the last measurement of each rack began, unless it has failed. */
    private final Map<String, MonoTime> measured = new ConcurrentHashMap<>();
    /** The image of the last look, and whether it uses the settings about racks. Used by the job only. */
    private ClusterImage judged;

    private boolean used;

    RackWiring(BrokerContext broker, RackDistances distances) {
        this.broker = broker;
        this.roundTrips = new RoundTrips(distances, broker.config().session().sessionTimeoutMs());
    }

    @Override
    public void register(Registry registry) {
        broker.config().rack().ifPresent(own -> {
            registry.health().add(roundTrips);
            registry.health().findings().warnings(FindingKind.RACK_TOO_FAR, roundTrips::warnings);
            registry.jobs().every(LOOK_MS, "measure the distances to other racks", () -> look(own));
        });
    }

    private void look(String own) {
        ClusterImage image = broker.image().get();
        Set<String> racks = areUsed(image) ? image.racks().names() : Set.of();
        roundTrips.keep(racks);
        measured.keySet().retainAll(racks);
        MonoTime now = MonoClock.SYSTEM.now();
        for (BrokerState other : image.brokers().values()) {
            String rack = image.racks().named(other.id());
            MonoTime last = measured.get(rack);
            if (racks.contains(rack)
                    && !rack.equals(image.racks().spelled(own))
                    && other.active()
                    && other.interBrokerEndpoint() != null
                    && (last == null || now.since(last) >= EVERY_MS)) {
                measured.put(rack, now);
                Threads.daemon("broker-" + broker.id() + "-distance")
                        .newThread(() -> measure(other, rack))
                        .start();
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // Each map is the same instance until one of its values changes.
    private boolean areUsed(ClusterImage image) {
        if (judged == null
                || judged.configs() != image.configs()
                || judged.brokers() != image.brokers()
                || judged.level() != image.level()) {
            used = RackSettings.areUsed(image);
        }
        judged = image;
        return used;
    }

    private void measure(BrokerState other, String rack) {
        Endpoint at = other.interBrokerEndpoint();
        Reach reach = NetworkTrials.reach(new HostPort(at.host(), at.port()));
        if (reach.problem().isEmpty()) {
            roundTrips.add(rack, Math.round(reach.roundTripMs()));
        } else {
            // That broker may just have died, so the next look tries again.
            measured.remove(rack);
        }
    }
}
