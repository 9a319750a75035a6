package io.tidemark.drill;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.KafkaException;

/** Waits for the results of Kafka's clients. */
public final class Answers {
    private Answers() {}

    /** Returns the result; throws DrillException if the request fails or takes longer than {@code seconds}. */
    public static <T> T within(int seconds, Future<T> future) {
        try {
            return future.get(seconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DrillException("interrupted", e);
        } catch (ExecutionException | TimeoutException | KafkaException e) {
            throw new DrillException("the cluster does not answer: " + e.getMessage(), e);
        }
    }
}
