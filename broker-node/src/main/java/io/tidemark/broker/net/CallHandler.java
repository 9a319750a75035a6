package io.tidemark.broker.net;

/**
 * Handles the requests of each connection in the order of their arrival: on its event loop, where it must not block, or
 * {@link Call#onWorker}.
 */
@FunctionalInterface
public interface CallHandler {
    /**
     * Responds to the call now or later. An exception thrown here is logged, and the client receives the error code
     * that Kafka's classes derive from it.
     */
    void handle(Call call);
}
