package io.tidemark.broker.partition.tier;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** A semaphore that does not block, and serves its callers in order. */
final class Permits {
    private record Waiter(long count, CompletableFuture<Void> granted) {}

    private final Executor home;
    private long most;
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private long taken;

    Permits(Executor home, long most) {
        this.home = home;
        this.most = most;
    }

    /** True if a further caller would wait. */
    boolean exhausted() {
        return !waiters.isEmpty() || taken >= most;
    }

    /** A caller that wants more permits than exist waits until it is alone. */
    CompletableFuture<Void> take(long count) {
        CompletableFuture<Void> granted = new CompletableFuture<>();
        waiters.add(new Waiter(count, granted));
        grant();
        return granted;
    }

    /** Takes one permit ahead of all callers that wait. */
    CompletableFuture<Void> takeNext() {
        CompletableFuture<Void> granted = new CompletableFuture<>();
        waiters.addFirst(new Waiter(1, granted));
        grant();
        return granted;
    }

    void release(long count) {
        taken -= count;
        grant();
    }

    /** Holds permits while a task runs. */
    <T> CompletableFuture<T> with(long count, Supplier<CompletableFuture<T>> task) {
        return take(count).thenCompose(granted -> task.get()).whenComplete((value, failure) -> release(count));
    }

    void limit(long permits) {
        most = permits;
        grant();
    }

    int waiting() {
        return waiters.size();
    }

    private void grant() {
        while (!waiters.isEmpty() && (taken == 0 || waiters.peek().count <= most - taken)) {
            Waiter next = waiters.remove();
            taken += next.count;
            home.execute(() -> next.granted.complete(null));
        }
    }
}
