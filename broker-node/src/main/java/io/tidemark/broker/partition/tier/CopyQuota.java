package io.tidemark.broker.partition.tier;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the bytes that a broker uploads per second (KIP-956). An upload begins once the rate has allowed for all
 * earlier ones.
 */
final class CopyQuota {
    private record Waiter(long bytes, CompletableFuture<Void> admitted) {}

    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    /** The bytes that the rate has allowed and no upload has used; negative while uploads are ahead of the rate. */
    private double creditBytes;

    private long throttledMs;

    CompletableFuture<Void> admit(long bytes) {
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        waiters.add(new Waiter(bytes, admitted));
        admitWaiters();
        return admitted;
    }

    /** Adds the bytes that the rate allows for this time. At most those of one second are saved up. */
    void elapsed(long ms, long bytesPerSecond) {
        throttledMs += waiters.isEmpty() ? 0 : ms;
        creditBytes = Math.min((double) bytesPerSecond, creditBytes + ms / 1000.0 * bytesPerSecond);
        admitWaiters();
    }

    long throttledMs() {
        return throttledMs;
    }

    private void admitWaiters() {
        while (!waiters.isEmpty() && creditBytes >= 0) {
            Waiter next = waiters.remove();
            creditBytes -= next.bytes;
            next.admitted.complete(null);
        }
    }
}
