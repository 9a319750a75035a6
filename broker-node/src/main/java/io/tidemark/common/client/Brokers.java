package io.tidemark.common.client;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Sends requests to brokers that the caller chooses. Backups and restores move batches unchanged, which Kafka's
 * consumer and producer cannot do. One thread sends some requests, calls {@link #poll}, and looks at the futures.
 */
public interface Brokers {
    /**
     * Queues a request. Those for one broker leave in order, and none is repeated. Only {@link #poll} completes the
     * future. It fails if the broker cannot be reached or does not answer in time; the request may have arrived anyway.
     */
    CompletableFuture<AbstractResponse> send(int broker, AbstractRequest.Builder<?> request);

    /**
     * Sends and receives until a future completes, or for that long. Throws KafkaException if a broker refuses the
     * login or lacks the request's version, since no retry helps then.
     */
    void poll(long longestMs);
}
