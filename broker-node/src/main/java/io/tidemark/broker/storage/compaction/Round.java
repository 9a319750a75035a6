package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.BatchReader;
import io.tidemark.broker.storage.log.Gap;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.NewSegment;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.log.RoundResult;
import io.tidemark.broker.storage.log.SealedFile;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Compacts one log once, in slices. All methods block; one thread at a time.
 *
 * <pre>
 *   MARKING  --dirty part read, or table full-----&gt; PROBING the first segment
 *   PROBING  --no batch changes-------------------&gt; PROBING the next segment; the file stays (G1.44)
 *   PROBING  --a batch changes--------------------&gt; WRITING this segment, behind the one before if both fit in a file
 *   WRITING  --end of the segment-----------------&gt; PROBING the next segment
 *   PROBING  --no segment is left-----------------&gt; DONE
 * </pre>
 *
 * Small neighbours are written without a probe, to put them together. A segment with known damage is left alone.
 */
public final class Round implements AutoCloseable {
    static final int SMALL_BYTES = 4 << 20;

    private enum Phase {
        MARKING,
        PROBING,
        WRITING,
        DONE
    }

    private final SealedLog log;
    private final List<SealedSegment> segments;
    private final DiskRoom room;
    private final KeyTable keys;
    private final Sieve sieve;

    /** Null unless the round settles the log. */
    private final Purge purge;

    private boolean skippedDamage;
    private Phase phase = Phase.MARKING;
    private int current;

    /** Reads the current segment; null between two segments. */
    private BatchReader reader;

    /** The file that is being written, and its writer; both null if there is none. */
    private NewSegment out;

    private Gatherer gatherer;

    /** The gaps that the reader steps over. The new segment covers them like removed records. */
    private List<Gap> deletedDamage = List.of();

    /** The size that the file may reach, by the room on the disk when it was begun. */
    private long spareBytes;

    private long ioBytes;
    private long freedBytes;

    /**
     * @param backlog of that log, with at least one segment
     * @param tableBytes most memory for keys
     * @param secrets must be unpredictable for clients
     */
    public Round(SealedLog log, Backlog backlog, DiskRoom room, long tableBytes, RandomGenerator secrets)
            throws IOException {
        this.log = log;
        this.segments = log.segments().subList(0, backlog.segments());
        this.room = room;
        while (current < segments.size() - 1 && segment().end() <= log.firstDirty()) {
            current++;
        }
        this.keys =
                new KeyTable(tableBytes, Math.max(log.firstDirty(), segment().base()), secrets);
        Optional<ProducerStates> producers = log.producersBefore(segment());
        if (producers.isEmpty()) {
            current = 0;
        }
        this.purge = log.settling() == null ? null : new Purge(log.settling(), log.settings());
        this.sieve = new Sieve(
                log.firstDirty(),
                keys,
                purge,
                producers.orElseGet(ProducerStates::new),
                segments.getLast().end());
    }

    /**
     * Reads and writes about {@code sliceBytes}, or less if a new segment is ready.
     *
     * @return a finished segment, which the caller swaps in or discards before the next call; else null
     */
    public NewSegment work(int sliceBytes) throws IOException {
        long until = ioBytes + sliceBytes;
        NewSegment finished = null;
        while (finished == null && phase != Phase.DONE && ioBytes < until) {
            switch (phase) {
                case MARKING -> mark();
                case PROBING -> finished = probe();
                default -> finished = write();
            }
        }
        return finished;
    }

    private void mark() throws IOException {
        BatchHeader batch = nextUnlessDamaged();
        if (batch == null) {
            moveTo(current + 1, Phase.MARKING);
        }
        if (batch == null ? current == segments.size() : !sieve.mark(batch, reader)) {
            sieve.marked(log::knowsProducer);
            moveTo(0, Phase.PROBING);
        }
    }

    private NewSegment probe() throws IOException {
        if (!isSwept(current)) {
            phase = Phase.DONE;
            return finish();
        }
        if (reader == null
                && isSmall(current)
                && (out != null && fits()
                        || isSmall(current + 1) && expireTogether(segments, current + 1, log.settings()))) {
            phase = Phase.WRITING;
            return null;
        }
        BatchHeader batch = nextUnlessDamaged();
        if (batch == null) {
            NewSegment before = finish();
            moveTo(current + 1, Phase.PROBING);
            return before;
        }
        if (!deletedDamage.isEmpty() || sieve.changes(batch, reader)) {
            moveTo(current, Phase.WRITING);
        }
        return null;
    }

    private NewSegment write() throws IOException {
        if (reader == null) {
            if (out != null && !fits()) {
                return finish();
            }
            begin(segment());
        }
        BatchHeader batch = nextBatch();
        if (batch == null) {
            moveTo(current + 1, Phase.PROBING);
        } else {
            int before = out.size();
            sieve.sweep(batch, reader, gatherer);
            ioBytes += out.size() - before;
            if (out.size() + gatherer.waitingBytes() > spareBytes) {
                throw new IOException(
                        "the disk has no room for a new segment besides half of its reserve (log.dir.reserve.bytes); free some space");
            }
        }
        return null;
    }

    private void begin(SealedSegment original) throws IOException {
        if (out == null) {
            spareBytes = room.spareBytes();
            out = log.rewrite(original);
            gatherer = new Gatherer(out::append, original.base(), log.settings().maxMessageBytes());
        }
        out.replaces(original);
        freedBytes += original.size();
    }

    /** Ends the file that is being written before the current segment; returns null if there is none. */
    private NewSegment finish() throws IOException {
        NewSegment finished = out;
        if (finished != null) {
            gatherer.coverTo(segments.get(current - 1).end());
            finished.finish();
            if (purge != null) {
                finished.takes(Settlement.purged(purge.purgedTo()));
            }
            freedBytes -= finished.size();
            out = null;
            gatherer = null;
        }
        return finished;
    }

    private boolean isSwept(int number) {
        return number < segments.size() && segments.get(number).base() < sieve.end();
    }

    private boolean isSmall(int number) {
        return isSwept(number)
                && !segments.get(number).damaged()
                && segments.get(number).size()
                        <= Math.min(SMALL_BYTES, log.settings().segments().bytes() / 4);
    }

    /** True if the current segment may go into the file that is being written. */
    private boolean fits() throws IOException {
        return !out.isFull()
                && out.size() + gatherer.waitingBytes() + segment().size()
                        <= Math.min(log.settings().segments().bytes(), spareBytes)
                && expireTogether(segments, current, log.settings());
    }

    /** Retention deletes whole files: old records that joined newer ones in every round would never expire. */
    static boolean expireTogether(List<? extends SealedFile> files, int later, LogSettings settings)
            throws IOException {
        long retentionMs = settings.retention().ms();
        long spanMs = Math.max(1, Math.min(retentionMs, settings.segments().ms()));
        return retentionMs < 0
                || files.get(later - 1).agesFromMs() / spanMs
                        == files.get(later).agesFromMs() / spanMs;
    }

    private SealedSegment segment() {
        return segments.get(current);
    }

    private BatchHeader nextUnlessDamaged() throws IOException {
        boolean damaged = log.awaitsRepair(segment());
        skippedDamage |= damaged;
        return damaged ? null : nextBatch();
    }

    private BatchHeader nextBatch() throws IOException {
        if (reader == null) {
            sieve.enter(
                    segment().base(), log.aborted(segment().base(), segment().end()));
            reader = log.read(segment());
            deletedDamage = log.deletedDamage(segment());
        }
        for (int i = 0; i < deletedDamage.size(); i++) {
            Gap gap = deletedDamage.get(i);
            if (gap.offsets().from() == reader.nextOffset()) {
                reader.moveTo(gap.offsets().to(), gap.end());
            }
        }
        BatchHeader batch = reader.next();
        ioBytes += batch == null ? 0 : batch.sizeInBytes();
        return batch;
    }

    private void moveTo(int segment, Phase next) throws IOException {
        BatchReader open = reader;
        reader = null;
        current = segment;
        phase = next;
        if (open != null) {
            open.close();
        }
    }

    public boolean done() {
        return phase == Phase.DONE;
    }

    /** The offset below which this round removes records; final once a segment has been returned, or the round is done. */
    public long end() {
        return sieve.end();
    }

    /** The offset at or above which the log must end to be complete with the segments of this round (G1.37). */
    public long completeFrom() {
        return sieve.completeFrom(log.decidedTo());
    }

    /** The bytes read and written so far. */
    long ioBytes() {
        return ioBytes;
    }

    /** The offset of the batch that is read next; -1 between two segments. */
    long readsAt() {
        return reader == null ? -1 : reader.nextOffset();
    }

    CompactionStatus.Running progress() {
        long first = segments.get(0).base();
        long at = reader != null
                ? reader.nextOffset()
                : current < segments.size() ? segment().base() : end();
        return new CompactionStatus.Running(phase == Phase.MARKING, (int)
                Math.min(100, 100.0 * (at - first) / Math.max(1, end() - first)));
    }

    /** Called once the round is done. */
    public RoundResult result() {
        if (purge == null) {
            return new RoundResult(end(), false, null, sieve.unreadable());
        }
        boolean settled = log.settling().obstacle() < 0 && !skippedDamage && sieve.unreadable() < 0;
        return new RoundResult(end(), settled, purge.left(bytesBefore() - freedBytes, end()), sieve.unreadable());
    }

    private long bytesBefore() {
        return segments.stream()
                .filter(segment -> segment.base() < end())
                .mapToLong(SealedSegment::size)
                .sum();
    }

    /** Describes the round once it is done. */
    CompactionStatus.Done summary(long atMs, long tookMs) {
        long before = bytesBefore();
        return new CompactionStatus.Done(
                atMs,
                tookMs,
                segments.get(0).base(),
                end(),
                before,
                before - freedBytes,
                sieve.keyless(),
                keys.utilization());
    }

    /** Ends the round, and deletes the file that it was writing. */
    @Override
    public void close() throws IOException {
        moveTo(current, Phase.DONE);
        if (out != null) {
            out.discard();
            out = null;
        }
    }
}
