package io.tidemark.node;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Creates named daemon threads, which do not keep a process alive that should end. */
public final class Threads {
    private Threads() {}

    /** All threads of the factory have this name. */
    public static ThreadFactory daemon(String name) {
        return task -> daemon(task, name);
    }

    /** Threads are named {@code name-1}, {@code name-2} and so on. */
    public static ThreadFactory numberedDaemons(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> daemon(task, name + "-" + count.incrementAndGet());
    }

    /** Does blocking work for all items at once, each on a thread with this name. Returns the results in their order. */
    public static <T, R> List<R> inParallel(Collection<T> items, String name, Function<T, R> work) {
        List<CompletableFuture<R>> results = items.stream()
                .map(item -> CompletableFuture.supplyAsync(
                        () -> work.apply(item), task -> daemon(task, name).start()))
                .toList();
        return results.stream().map(CompletableFuture::join).toList();
    }

    private static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
