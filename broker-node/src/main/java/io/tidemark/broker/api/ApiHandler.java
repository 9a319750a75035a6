package io.tidemark.broker.api;

import io.tidemark.broker.net.Call;

/**
 * Handles the requests of one Kafka API. Called on the event loop of the connection, where it must not block, or
 * {@link Call#onWorker}.
 */
@FunctionalInterface
public interface ApiHandler {
    /** Responds to the call, now or later. */
    void handle(Call call);
}
