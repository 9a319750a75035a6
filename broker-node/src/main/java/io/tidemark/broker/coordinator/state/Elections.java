package io.tidemark.broker.coordinator.state;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies Kafka's coordinator of elections and resignations, and decides which load of a partition counts. The
 * coordinator applies the result of a load to the partition's present state, whichever election began the load. So only
 * the load of the last election may report its result, and it does so under the lock of the elections. A load that
 * fails reports nothing: clients keep getting COORDINATOR_LOAD_IN_PROGRESS, and the election is repeated. Thread-safe.
 */
final class Elections {
    private static final Logger LOG = LoggerFactory.getLogger(Elections.class);
    private static final long FIRST_RETRY_MS = 200;
    private static final long LONGEST_RETRY_MS = 30_000;

    /** One load of a partition. */
    static final class Attempt {
        final int partition;
        final int epoch;

        private long retryMs = FIRST_RETRY_MS;
        /** The reason why the groups are not served; null if none is known. */
        private String problem;

        private boolean loaded;

        private Attempt(int partition, int epoch) {
            this.partition = partition;
            this.epoch = epoch;
        }

        private Attempt next() {
            Attempt next = new Attempt(partition, epoch);
            next.retryMs = Math.min(LONGEST_RETRY_MS, 2 * retryMs);
            next.problem = problem;
            return next;
        }
    }

    private final String subject;
    private final BiConsumer<Integer, Integer> onElection;
    private final IntConsumer onResignation;
    /** The attempt that counts, for each partition that this broker leads. */
    private final Map<Integer, Attempt> current = new TreeMap<>();
    /** The elections whose load the coordinator has not started yet. It starts one for each, in order. */
    private final Map<Integer, Queue<Attempt>> announced = new HashMap<>();

    private final Map<Integer, Attempt> lastStarted = new HashMap<>();

    /**
     * @param subject begins a message about a partition, whose number follows
     * @param onElection passes a partition and its leader epoch to the coordinator
     */
    Elections(String subject, BiConsumer<Integer, Integer> onElection, IntConsumer onResignation) {
        this.subject = subject;
        this.onElection = onElection;
        this.onResignation = onResignation;
    }

    /** An earlier election for the partition must have been ended by {@link #resign}. */
    synchronized void elect(int partition, int leaderEpoch) {
        announce(new Attempt(partition, leaderEpoch));
    }

    private void announce(Attempt attempt) {
        current.put(attempt.partition, attempt);
        announced.computeIfAbsent(attempt.partition, key -> new ArrayDeque<>()).add(attempt);
        onElection.accept(attempt.partition, attempt.epoch);
    }

    synchronized void resign(int partition) {
        current.remove(partition);
        onResignation.accept(partition);
    }

    /** Called when the coordinator starts a load. It does so without an election if it is out of step with the log. */
    synchronized Attempt started(int partition) {
        Attempt attempt = announced.get(partition).poll();
        if (attempt == null) {
            Attempt before = lastStarted.get(partition);
            attempt = before.next();
            current.replace(partition, before, attempt);
        }
        lastStarted.put(partition, attempt);
        return attempt;
    }

    synchronized boolean counts(Attempt attempt) {
        return current.get(attempt.partition) == attempt;
    }

    /** Runs {@code report} unless the attempt is superseded. */
    synchronized void succeeded(Attempt attempt, Runnable report) {
        if (counts(attempt)) {
            attempt.problem = null;
            attempt.loaded = true;
            report.run();
        }
    }

    /** Returns the newest attempt of each partition, if it has loaded the partition. */
    synchronized List<Attempt> loaded() {
        return current.values().stream().filter(attempt -> attempt.loaded).toList();
    }

    /** Notes why a load that goes on makes no progress. */
    synchronized void stalled(Attempt attempt, String problem) {
        attempt.problem = problem;
    }

    synchronized void failed(Attempt attempt, Throwable cause) {
        if (!counts(attempt)) {
            return;
        }
        attempt.loaded = false;
        // A partition learns of a new leader epoch a moment before the coordinator does.
        boolean expected = cause instanceof NotLeaderOrFollowerException && attempt.retryMs == FIRST_RETRY_MS;
        String problem = "their load failed and is retried: " + cause;
        if (!expected && !problem.equals(attempt.problem)) {
            attempt.problem = problem;
            LOG.error("{}", line(attempt), cause);
        }
        CompletableFuture.delayedExecutor(attempt.retryMs, TimeUnit.MILLISECONDS)
                .execute(() -> retry(attempt));
    }

    /** Called when the coordinator drops a loaded partition. Without a resignation, it has failed to activate it. */
    synchronized void unloaded(int partition) {
        Attempt attempt = lastStarted.get(partition);
        if (counts(attempt)) {
            failed(attempt, new IllegalStateException("the coordinator has dropped them; its log says why"));
        }
    }

    private synchronized void retry(Attempt failed) {
        if (counts(failed)) {
            resign(failed.partition);
            announce(failed.next());
        }
    }

    /** Returns a line for each partition whose groups are not served. */
    synchronized List<String> problems() {
        return current.values().stream()
                .filter(attempt -> attempt.problem != null)
                .map(this::line)
                .toList();
    }

    private String line(Attempt attempt) {
        return subject + "-" + attempt.partition + " are not served: "
                + attempt.problem.replaceAll("\\R", " ")
                + ". If this lasts, move the leadership of the partition to another broker";
    }

    /** Ends all retries. Must be called before the coordinator shuts down. */
    synchronized void close() {
        current.clear();
    }
}
