package io.tidemark.broker.partition;

import io.tidemark.broker.core.sync.LogHeat;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.partition.work.WorkOrder;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.journal.Journal;
import io.tidemark.broker.storage.journal.JournalSettings;
import io.tidemark.broker.storage.journal.JournalTrack;
import io.tidemark.broker.storage.journal.JournalWrite;
import io.tidemark.broker.storage.log.SegmentLog;
import java.util.function.BiConsumer;

/**
 * Chooses the writes of one partition that the journal makes durable, and hands them over (J12). {@link LogSyncs} syncs the
 * segment for all others. Called on the partition loop only.
 */
final class JournalUse implements BiConsumer<JournalTrack, JournalWrite> {
    private final OpenPartition partition;
    private final LogSyncs syncs;
    private final LogHeat heat = new LogHeat();

    /** The directory of {@link #link}. */
    private LogDirectory directory;

    private JournalLink link;

    /** The track that knows how to ask this partition for a flush. */
    private JournalTrack introduced;

    /** The writes that the journal has not answered yet. */
    private int underWay;

    /** The time since which the oldest of them has waited at least. */
    private long progressMs;

    /** Ends the pause in which the partition waits for these writes; null if it does not wait. */
    private WorkOrder.Next afterAnswers;

    JournalUse(OpenPartition partition, LogSyncs syncs) {
        this.partition = partition;
        this.syncs = syncs;
    }

    /** Returns null if the log's directory has no journal. */
    private JournalLink link() {
        if (directory != partition.directory()) {
            directory = partition.directory();
            link = partition.loop().journal(directory);
        }
        return link;
    }

    /** Counts a write that is about to be made. Returns false if the log is to sync its own segment for it. */
    boolean suits(int bytes, int batches) {
        if (link() == null) {
            return false;
        }
        Journal journal = link.journal;
        JournalSettings.OwnSyncs limits = journal.settings().ownSyncs();
        long nowMs = partition.loop().now().ms();
        journal.logWrote(bytes);
        if (heat.wrote(bytes, batches, nowMs)) {
            heat.judge(nowMs, journal.logBytes(), journal.frameMicros(), limits.hotBytes(), limits.hotBatchBytes());
        }
        // The copy of a replica must not fill the journal. Its small writes need it, or many logs would never catch up.
        boolean copies =
                bytes >= limits.copyBytes() && partition.replica().role().fetchMayWait();
        return !heat.hot() && !copies && bytes <= journal.mostWriteBytes();
    }

    /** Hands over all writes that wait. Returns false if the journal cannot take them now. */
    boolean handOver() {
        SegmentLog log = partition.log();
        return link() != null
                && log.journal().waitingBytes() <= link.journal.mostWriteBytes()
                && log.journal().handOver(log.recoveryPoint(), log.logEndOffset(), this);
    }

    @Override
    public void accept(JournalTrack track, JournalWrite write) {
        if (track != introduced) {
            introduced = track;
            LoopServices loop = partition.loop();
            track.whenInTheWay(() -> loop.post(syncs::freeJournal));
        }
        if (underWay++ == 0) {
            progressMs = partition.loop().now().ms();
        }
        partition.syncCause = Cause.JOURNAL;
        link.add(syncs, track, write);
    }

    /** Called when the log syncs its own segment, although acknowledgements wait. */
    void passedOver() {
        partition.syncCause = Cause.SYNC;
        if (link() != null) {
            link.ownSync(partition.loop().now().ms());
        }
    }

    void answered(JournalWrite.Outcome outcome) {
        long nowMs = partition.loop().now().ms();
        partition.waited(Cause.JOURNAL, nowMs - progressMs);
        progressMs = nowMs;
        underWay--;
        if (outcome != JournalWrite.Outcome.DURABLE) {
            partition.log().journal().refused();
        }
        if (underWay == 0 && afterAnswers != null) {
            WorkOrder.Next then = afterAnswers;
            afterAnswers = null;
            partition.work().release(then);
        }
    }

    /** Called when the flushed log leaves its directory, whose journal may hang or fail afterwards. */
    void leave() {
        if (underWay > 0) {
            link.forget(syncs);
            underWay = 0;
        }
    }

    /** Pauses the partition until the journal has answered all its writes. Returns false if it has done so already. */
    boolean pauseUntilAnswered(WorkOrder.Next then) {
        if (underWay > 0) {
            afterAnswers = then;
            partition.work().hold();
        }
        return underWay > 0;
    }

    /** Returns the time since the journal has last made a write durable; {@link Long#MAX_VALUE} if the log does not use it. */
    long msSinceProgress(long nowMs) {
        return introduced == null ? Long.MAX_VALUE : nowMs - progressMs;
    }

    /** True if the log has so much in the journal that it should be flushed now. */
    boolean needsCheckpoint() {
        return checkpoints() != null
                && partition
                        .log()
                        .needsCheckpoint(link.journal.settings().checkpoint().bytes());
    }

    /** Returns the schedule for the log's flush; null unless the journal has taken writes that no flush has synced. */
    BackgroundSyncs checkpoints() {
        SegmentLog log = partition.log();
        return introduced == null || link() == null || log.journal().handedTo() <= log.recoveryPoint()
                ? null
                : link.checkpoints;
    }
}
