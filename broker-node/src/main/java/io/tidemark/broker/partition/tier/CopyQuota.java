package io.tidemark.broker.partition.tier;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/** Limits the bytes that a broker uploads per second (KIP-956). An upload begins once the earlier ones are paid for. */
final class CopyQuota {
    private record Waiter(long bytes, CompletableFuture<Void> admitted) {}

    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    /** Negative while earlier uploads are not paid for. */
    private double creditBytes;

    private long throttledMs;

    CompletableFuture<Void> admit(long bytes) {
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        waiters.add(new Waiter(bytes, admitted));
        admitWaiters();
        return admitted;
    }

    /** At most the credit of one second is saved up. */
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
