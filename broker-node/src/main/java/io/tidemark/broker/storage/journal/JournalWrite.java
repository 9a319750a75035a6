package io.tidemark.broker.storage.journal;

import java.nio.ByteBuffer;

/** One write of whole batches to a segment, which the {@link Journal} is to make durable. */
public abstract class JournalWrite {
    public enum Outcome {
        WAITING,
        /** The batches are in a synced frame, or in the synced part of their segment. */
        DURABLE,
        /** The log must sync its own segment. */
        REFUSED
    }

    /** Receives the end of a frame. All writes of one event loop share a listener, which is called once for each frame. */
    public interface Listener {
        /**
         * Called on the journal's thread; must not block.
         *
         * @param problem null unless the frame has failed
         */
        void frameEnded(Throwable problem);
    }

    final long segmentBase;
    final long from;
    final long to;
    final int length;

    JournalTrack track;
    Listener listener;
    volatile Outcome outcome = Outcome.WAITING;

    /** The batches have the offsets from {@code from} to {@code to}, exclusive, and {@code length} bytes. */
    protected JournalWrite(long segmentBase, long from, long to, int length) {
        this.segmentBase = segmentBase;
        this.from = from;
        this.to = to;
        this.length = length;
    }

    /**
     * Blocking: fills the target, which has room for exactly these batches. Returns false if they cannot be read. Called on the
     * journal's thread, beside any work of the log.
     */
    protected abstract boolean copyTo(ByteBuffer target);

    public final long from() {
        return from;
    }

    public final Outcome outcome() {
        return outcome;
    }
}
