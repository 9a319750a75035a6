package io.tidemark.broker.partition;

import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.broker.storage.journal.JournalTrack;
import io.tidemark.broker.storage.journal.JournalWrite;
import java.util.ArrayDeque;

/**
 * Connects one event loop with the journal of one disk. The writes of a turn wake the journal once, and a frame wakes the loop
 * once. Called on that loop only, except {@link #frameEnded}.
 */
public final class JournalLink implements JournalWrite.Listener {
    private static final long NEVER = Long.MAX_VALUE;

    final Journal journal;

    /** Flushes the logs that have entries in the journal, which frees its files. */
    final BackgroundSyncs checkpoints;

    private final LoopServices loop;

    /** The writes that the journal has not answered, in its order, and their logs. */
    private final ArrayDeque<JournalWrite> writes = new ArrayDeque<>();

    private final ArrayDeque<LogSyncs> logs = new ArrayDeque<>();
    private final Runnable collect = () -> collect(null);
    private boolean added;
    private long lastWriteMs = Long.MIN_VALUE / 2;
    private long tickAtMs = NEVER;

    /** @param loops the number of the broker's event loops; likewise {@code disks} */
    public JournalLink(Journal journal, LoopServices loop, int loops, int disks) {
        this.journal = journal;
        this.loop = loop;
        this.checkpoints = new BackgroundSyncs(
                new BackgroundSyncs.Settings(journal.settings().checkpoint().ms(), loops, disks));
    }

    void add(LogSyncs log, JournalTrack track, JournalWrite write) {
        writes.add(write);
        logs.add(log);
        journal.add(track, write, this);
        added = true;
    }

    /** Withholds the answers to the writes of that log. */
    void forget(LogSyncs log) {
        for (int left = logs.size(); left > 0; left--) {
            LogSyncs owner = logs.remove();
            JournalWrite write = writes.remove();
            if (owner != log) {
                logs.add(owner);
                writes.add(write);
            }
        }
    }

    /** Called when a log syncs its own segment, and acknowledgements wait for that. */
    void ownSync(long nowMs) {
        if (journal.ownSync(nowMs) && tickAtMs == NEVER) {
            tickAtMs = nowMs + journal.tickMs();
        }
    }

    /** Called once in each turn, when all staged batches are written. */
    public void beginDue(long nowMs) {
        if (added) {
            added = false;
            lastWriteMs = nowMs;
            // The time moves only when it has come, so that a busy loop does not set its timer in each turn.
            tickAtMs = Math.min(tickAtMs, nowMs + Journal.SEAL_AFTER_MS);
            journal.begin(nowMs);
        }
        if (nowMs >= tickAtMs) {
            journal.tick(nowMs);
            long sealAtMs = lastWriteMs + Journal.SEAL_AFTER_MS;
            tickAtMs = sealAtMs > nowMs ? sealAtMs : nowMs + journal.tickMs();
        }
        checkpoints.beginDue(nowMs);
    }

    /** True if writes wait for {@link #beginDue}. */
    public boolean hasWrites() {
        return added;
    }

    /** Returns when {@link #beginDue} has work; {@link Long#MAX_VALUE} if time alone brings none. */
    public long nextDeadlineMs() {
        return Math.min(tickAtMs, checkpoints.nextDeadlineMs());
    }

    @Override
    public void frameEnded(Throwable problem) {
        loop.post(problem == null ? collect : () -> collect(problem));
    }

    private void collect(Throwable problem) {
        while (!writes.isEmpty() && (problem != null || writes.element().outcome() != JournalWrite.Outcome.WAITING)) {
            logs.remove().journaled(writes.remove().outcome(), problem);
        }
    }
}
