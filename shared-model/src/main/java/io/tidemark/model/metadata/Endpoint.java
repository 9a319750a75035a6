package io.tidemark.model.metadata;

import java.util.List;

/** The advertised address of a broker's listener, or of its health port. */
public record Endpoint(String listener, String host, int port) {
    /** Marks the health port. No listener has this name, because their names are in upper case. */
    public static final String HEALTH = "health";

    /** Returns the endpoints that speak Kafka's protocol. */
    public static List<Endpoint> listeners(List<Endpoint> all) {
        return all.stream()
                .filter(endpoint -> !endpoint.listener.equals(HEALTH))
                .toList();
    }
}
