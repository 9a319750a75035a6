package io.tidemark.model.metadata;

import java.util.List;

/**
 * One registered broker. Immutable.
 *
 * @param epoch index of the entry that registered this incarnation (R1.8, R7.95)
 * @param incarnationId random id of the broker process
 * @param directoryIds ids of its data directories, from their meta.properties
 * @param bootEvidence kernel boot and mount under which the data directory was used, "" if unknown (B1)
 * @param endpoints its addresses; the first one is for other brokers and the controllers
 * @param rack "" if none
 * @param fenced true if the broker can lead no partition and clients must not use it
 * @param shutdownIndex index of the entry at which its controlled shutdown began, or -1 (R7.12)
 * @param minLevel lowest metadata level that it can read; {@code maxLevel} the highest
 */
public record BrokerState(
        int id,
        long epoch,
        String incarnationId,
        List<String> directoryIds,
        List<Endpoint> endpoints,
        String rack,
        String bootEvidence,
        int minLevel,
        int maxLevel,
        boolean fenced,
        long shutdownIndex,
        FileDefaults fileDefaults) {

    public BrokerState {
        directoryIds = List.copyOf(directoryIds);
        endpoints = List.copyOf(endpoints);
    }

    /** Describes a broker whose file is unknown. */
    public BrokerState(
            int id,
            long epoch,
            String incarnationId,
            List<String> directoryIds,
            List<Endpoint> endpoints,
            String rack,
            String bootEvidence,
            int minLevel,
            int maxLevel,
            boolean fenced,
            long shutdownIndex) {
        this(
                id,
                epoch,
                incarnationId,
                directoryIds,
                endpoints,
                rack,
                bootEvidence,
                minLevel,
                maxLevel,
                fenced,
                shutdownIndex,
                FileDefaults.UNKNOWN);
    }

    public boolean shuttingDown() {
        return shutdownIndex >= 0;
    }

    /** R1.9: true if the broker is neither fenced nor in controlled shutdown. */
    public boolean active() {
        return !fenced && !shuttingDown();
    }

    /** The endpoint of the listener with that name, or null. */
    public Endpoint endpoint(String listener) {
        for (Endpoint endpoint : endpoints) {
            if (endpoint.listener().equals(listener)) {
                return endpoint;
            }
        }
        return null;
    }

    /**
     * The address for other brokers and the active controller: the first endpoint (B5). Null if the broker has none.
     */
    public Endpoint interBrokerEndpoint() {
        return endpoints.isEmpty() ? null : endpoints.get(0);
    }

    BrokerState withFenced(boolean value) {
        return new BrokerState(
                id,
                epoch,
                incarnationId,
                directoryIds,
                endpoints,
                rack,
                bootEvidence,
                minLevel,
                maxLevel,
                value,
                shutdownIndex,
                fileDefaults);
    }

    BrokerState withShutdownIndex(long index) {
        return new BrokerState(
                id,
                epoch,
                incarnationId,
                directoryIds,
                endpoints,
                rack,
                bootEvidence,
                minLevel,
                maxLevel,
                fenced,
                index,
                fileDefaults);
    }
}
