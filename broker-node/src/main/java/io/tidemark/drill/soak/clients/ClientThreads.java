package io.tidemark.drill.soak.clients;

import com.google.common.base.Throwables;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.node.Threads;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApplicationRecoverableException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/** Keeps some clients running, each on its own thread and in one {@link Stint} after the other, until they end together. */
final class ClientThreads {
    private static final int SHORTEST_S = 10;
    private static final int LONGEST_S = 50;

    /** An outage can cause these errors, because it outlasts a call, a session or a transaction. */
    private static final List<Class<? extends KafkaException>> EXCUSED = List.of(
            RetriableException.class,
            CommitFailedException.class,
            RebalanceInProgressException.class,
            ApplicationRecoverableException.class,
            TransactionAbortableException.class,
            InvalidTxnStateException.class);

    private final String bootstrap;
    private final long seed;
    private final Breaches breaches;
    private final Consumer<String> tell;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    /** The time of the last progress by System.nanoTime, for each name of a client. */
    private final Map<String, Long> progress = new ConcurrentHashMap<>();

    private final LongAdder interruptions = new LongAdder();
    private volatile boolean ending;

    ClientThreads(String bootstrap, long seed, Breaches breaches, Consumer<String> tell) {
        this.bootstrap = bootstrap;
        this.seed = seed;
        this.breaches = breaches;
        this.tell = tell;
    }

    /** Clients with the same name share their work, so the progress of one is enough. */
    void start(String name, Consumer<Stint> client) {
        String id = name + "-" + threads.size();
        progress.put(name, System.nanoTime());
        Thread thread = Threads.daemon(id).newThread(() -> repeat(name, id, client));
        threads.add(thread);
        thread.start();
    }

    private void repeat(String name, String id, Consumer<Stint> client) {
        SplittableRandom random = new SplittableRandom(31 * seed + id.hashCode());
        for (int number = 1; !ending; number++) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(random.nextInt(SHORTEST_S, LONGEST_S));
            Stint stint = new Stint(
                    bootstrap,
                    id + "." + number,
                    random.split(),
                    () -> !ending && System.nanoTime() < end,
                    () -> progress.put(name, System.nanoTime()));
            try {
                client.accept(stint);
            } catch (RuntimeException e) {
                String words = stint.id() + " ended with " + Throwables.getRootCause(e);
                if (isExcused(e)) {
                    interruptions.increment();
                    tell.accept(words);
                } else {
                    breaches.add(Breach.REFUSED, words);
                }
                stint.pace();
            }
        }
    }

    static boolean isExcused(Throwable error) {
        return Throwables.getCausalChain(error).stream()
                .filter(cause -> !(cause instanceof CorruptRecordException))
                .anyMatch(cause -> EXCUSED.stream().anyMatch(kind -> kind.isInstance(cause)));
    }

    /** Returns how many stints have ended with an excused error. */
    long interruptions() {
        return interruptions.sum();
    }

    /** Reports the clients that have made no progress for too long. */
    void checkProgress() {
        progress.forEach((name, last) -> {
            if (System.nanoTime() - last > TimeUnit.SECONDS.toNanos(Breach.PATIENCE_S)) {
                breaches.add(Breach.STALLED, "the client " + name + " makes no progress");
                progress.put(name, System.nanoTime());
            }
        });
    }

    /** Returns when all clients have ended, or have stalled. */
    void end() {
        ending = true;
        Waiting.atMost(Breach.PATIENCE_S, () -> threads.stream().noneMatch(Thread::isAlive));
        threads.stream()
                .filter(Thread::isAlive)
                .forEach(thread -> breaches.add(Breach.STALLED, "the client " + thread.getName() + " does not end"));
    }
}
