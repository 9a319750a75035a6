package io.tidemark.broker.storage.directory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Makes log start offsets durable (R3.27). One file has those of all partitions, so partitions that ask within {@link
 * #GATHER_MS} share a write. That happens often: one DeleteRecords request can name many partitions, and retention at a
 * leader raises the log start offsets of its followers.
 */
public final class LogStartStore {
    /** How long the first partition waits for others, milliseconds. */
    public static final long GATHER_MS = 10;

    private final DataDirectory directory;
    private List<Consumer<Throwable>> waiting = new ArrayList<>();

    LogStartStore(DataDirectory directory) {
        this.directory = directory;
    }

    /**
     * Requests that the log start offset of a log, which was raised already, is made durable. Returns true if no other
     * request is waiting: then the caller must run {@link #write} after {@link #GATHER_MS}. May be called on any
     * thread.
     *
     * @param stored receives what the write has thrown, or null; called on the writing thread
     */
    public synchronized boolean ask(Consumer<Throwable> stored) {
        waiting.add(stored);
        return waiting.size() == 1;
    }

    private synchronized List<Consumer<Throwable>> takeAll() {
        List<Consumer<Throwable>> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
    }

    /** Blocking: makes the offsets of all waiting requests durable. */
    public void write() {
        List<Consumer<Throwable>> taken = takeAll();
        try {
            directory.checkpointLogStarts(() -> taken.forEach(stored -> stored.accept(null)));
        } catch (Throwable problem) {
            taken.forEach(stored -> stored.accept(problem));
            if (problem instanceof Error error) {
                throw error;
            }
        }
    }
}
