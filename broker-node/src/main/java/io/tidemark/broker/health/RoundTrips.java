package io.tidemark.broker.health;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Maps;
import io.tidemark.broker.core.replica.RackDistances;
import io.tidemark.node.MetricName;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps the last ten round trips from this broker to each other rack. The shortest is the distance, which neither a slow
 * disk nor a busy moment can raise (RK8). Times are milliseconds. Thread-safe.
 */
public final class RoundTrips implements MetricSource {
    /** The default timeouts allow round trips up to this length. */
    private static final long SUPPORTED_MS = 100;
    /** A link of exactly that length measures a little longer. */
    private static final long MARGIN_MS = 10;
    /** The default session has room for this many of them. */
    private static final int IN_A_SESSION = 25;

    private static final int KEPT = 10;

    private final Map<String, EvictingQueue<Long>> samples = new TreeMap<>();
    private final RackDistances distances;
    private final long sessionMs;

    /** @param distances receives each new result */
    public RoundTrips(RackDistances distances, long sessionMs) {
        this.distances = distances;
        this.sessionMs = sessionMs;
    }

    public synchronized void add(String rack, long ms) {
        samples.computeIfAbsent(rack, first -> EvictingQueue.create(KEPT)).add(ms);
        publish();
    }

    /** Forgets all other racks. */
    public synchronized void keep(Set<String> racks) {
        if (samples.keySet().retainAll(racks)) {
            publish();
        }
    }

    private void publish() {
        distances.set(Maps.transformValues(samples, Collections::min));
    }

    /** Names each rack that is too far for the timeouts. A longer session shows that the operator has raised them. */
    public List<String> warnings() {
        long limitMs = Math.max(SUPPORTED_MS, sessionMs / IN_A_SESSION) + MARGIN_MS;
        return new TreeMap<>(distances.roundTripsMs())
                .entrySet().stream()
                        .filter(rack -> rack.getValue() > limitMs)
                        .map(rack -> "a round trip to the rack " + rack.getKey() + " takes " + rack.getValue()
                                + " ms, which can depose a controller or fence a broker; set"
                                + " quorum.election.timeout.min.ms=" + 3 * rack.getValue()
                                + " and quorum.election.timeout.max.ms=" + 6 * rack.getValue()
                                + " on the controllers, and broker.session.timeout.ms="
                                + IN_A_SESSION * rack.getValue() + " on all nodes")
                        .toList();
    }

    @Override
    public void collect(MetricSink sink) {
        distances
                .roundTripsMs()
                .forEach((rack, ms) -> sink.gauge(
                        MetricName.of("tidemark", "Rack", "RoundTripMs").with("to", rack), ms));
    }
}
