package io.tidemark.tool.backup.restore;

import io.tidemark.common.client.Brokers;
import io.tidemark.common.client.Retry;
import io.tidemark.model.metadata.BackupOrder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.RetriableException;

/**
 * The cluster that a restore fills, together with the clock and the limits of that work.
 *
 * @param readers reads blocks from the store, with {@link #READERS} threads
 * @param patienceMs the restore fails if the cluster refuses everything for this long
 * @param rowBytes the usual size of a request
 */
public record Destination(
        Orders orders, Brokers brokers, Executor readers, LongSupplier clockMs, long patienceMs, int rowBytes) {
    public static final int READERS = 8;
    static final long RETRY_MS = 100;

    /**
     * Sends the commands of a restore ({@link BackupOrder}) to any broker. Both calls block, and throw the
     * KafkaException of a refusal.
     */
    public interface Orders {
        void give(BackupOrder order) throws IOException;

        /** Returns the topics of all unfinished restores. The answer may lag behind an order. */
        List<BackupOrder.Target> targets() throws IOException;
    }

    /** Repeats the step while it throws RetriableException, as it does when a broker or a controller has failed. */
    public void retry(Retry.Step step) throws IOException {
        Retry.afterFirstFailure(clockMs, patienceMs, waitedMs -> brokers.poll(RETRY_MS))
                .run(RetriableException.class, step);
    }

    public void give(BackupOrder order) throws IOException {
        retry(() -> orders.give(order));
    }
}
