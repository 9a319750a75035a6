package io.tidemark.server;

import io.tidemark.broker.controllers.link.EntryAt;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.Complaints;
import io.tidemark.node.OtherClusterException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the metadata that this broker has received with the history of the active controller ({@link KnownMetadata}).
 * Thread-safe.
 */
final class HistoryCheck {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCheck.class);
    private static final long ASK_AGAIN_MS = 100;
    private static final long COMPARE_AGAIN_MS = 1_000;

    private final Path directory;
    private final KnownMetadata known;
    private final QuorumLink link;
    private final Executor blocking;
    private final BooleanSupplier stopping;
    private final Consumer<String> fatal;
    private final Complaints complaints = new Complaints();
    /** True while a comparison of the metadata history is running or waits for its next attempt. */
    private final AtomicBoolean comparing = new AtomicBoolean();
    /**
     * The controllers may not know the topic of a log. The broker deletes that log only if the topic was certainly
     * deleted, and otherwise sets it aside.
     */
    private volatile Removal unknownTopics = Removal.SET_ASIDE;

    HistoryCheck(
            Path directory,
            KnownMetadata known,
            QuorumLink link,
            Executor blocking,
            BooleanSupplier stopping,
            Consumer<String> fatal) {
        this.directory = directory;
        this.known = known;
        this.link = link;
        this.blocking = blocking;
        this.stopping = stopping;
        this.fatal = fatal;
    }

    Removal unknownTopics() {
        return unknownTopics;
    }

    /**
     * Checks the metadata history before the registration, since a broker with data of another history must not
     * register. Retries until the active controller answers.
     *
     * @param awaitsMigration true if this process must live on while the metadata needs a migration, because it runs a
     *     controller too. Any other broker is refused
     */
    void requireSame(boolean awaitsMigration) throws IOException, InterruptedException {
        while (!stopping.getAsBoolean()) {
            try {
                QuorumQuery.MembersAnswer told =
                        link.members().toCompletableFuture().get();
                if (MetadataLevel.needsMigration(told.level())) {
                    awaitMigration(MetadataLevel.migrationAdvice(told.level()), awaitsMigration);
                    continue;
                }
                String problem = known.problemWith(told.recovery(), -1);
                if (problem == null) {
                    problem = compare();
                }
                if (problem != null) {
                    throw new IOException(problem);
                }
                return;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof OtherClusterException other) {
                    throw new IOException(directory + ": " + other.getMessage(), other);
                }
                LOG.info("waiting for an active controller: {}", e.getCause().getMessage());
                TimeUnit.MILLISECONDS.sleep(ASK_AGAIN_MS);
            }
        }
        throw new IOException("shut down before a controller answered");
    }

    private void awaitMigration(String advice, boolean waits) throws IOException, InterruptedException {
        if (!waits) {
            throw new IOException(advice);
        }
        complaints.log(advice);
        TimeUnit.MILLISECONDS.sleep(ASK_AGAIN_MS);
    }

    /**
     * Compares the last metadata entry that this broker has received with the active controller's entry at that index.
     * Returns the reason if this broker must not continue, otherwise null. Blocks.
     */
    String compare() throws ExecutionException, InterruptedException, IOException {
        KnownMetadata.LastEntry last = known.last();
        if (last.index() < 0) {
            return null;
        }
        EntryAt there = link.entryAt(last.index()).toCompletableFuture().get();
        KnownMetadata.SameEntry same = last.compare(there);
        unknownTopics = same == KnownMetadata.SameEntry.YES ? Removal.DELETE : Removal.SET_ASIDE;
        if (same != KnownMetadata.SameEntry.NO) {
            return null;
        }
        known.refused(last);
        return known.otherEntry(last.index(), there.state());
    }

    /** Compares on another thread, and ends the process if the history is another. */
    void compareSoon() {
        if (comparing.compareAndSet(false, true)) {
            blocking.execute(this::compareAgain);
        }
    }

    /**
     * Runs when the active controller has changed, when no controller has answered for a while, and periodically: the
     * controllers may have been restored from older data while this broker runs, or may belong to another cluster.
     */
    private void compareAgain() {
        try {
            String problem = compare();
            comparing.set(false);
            if (problem != null && !stopping.getAsBoolean()) {
                fatal.accept(problem);
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof OtherClusterException) {
                fatal.accept(directory + ": " + e.getCause().getMessage());
                return;
            }
            // Heartbeats have already logged that no controller answers.
            LOG.debug("cannot compare the metadata history with the controllers', retrying", e);
            if (!stopping.getAsBoolean()) {
                CompletableFuture.delayedExecutor(COMPARE_AGAIN_MS, TimeUnit.MILLISECONDS, blocking)
                        .execute(this::compareAgain);
            }
        } catch (IOException e) {
            fatal.accept("cannot write the last known metadata position: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
