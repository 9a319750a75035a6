package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.RackRule;
import java.util.Map;

/**
 * The round trips from this broker to the other racks, which all its replicas share (RK8). A replica in a far site is not
 * slow for being far. The broker measures them and stores them here; any thread may read them.
 */
public final class RackDistances {
    /** A fetch and its answer take one round trip, and a lost packet costs about two more. */
    private static final int ROUND_TRIPS = 3;

    private volatile Map<String, Long> roundTripsMs = Map.of();

    /** Replaces all round trips. They are in milliseconds, by rack. */
    public void set(Map<String, Long> measured) {
        roundTripsMs = Map.copyOf(measured);
    }

    public Map<String, Long> roundTripsMs() {
        return roundTripsMs;
    }

    /** Returns how much later than the others a replica may be. It is 0 unless the partition wants several racks. */
    long allowanceMs(RackRule rule, Integer replica) {
        return ROUND_TRIPS * roundTripMs(rule, replica);
    }

    /** Returns the round trip to a replica. It is 0 unless the partition wants several racks. */
    long roundTripMs(RackRule rule, Integer replica) {
        String rack = rule.applies() ? rule.racks().get(replica) : null;
        Long ms = rack == null ? null : roundTripsMs.get(rack);
        return ms == null ? 0 : ms;
    }
}
