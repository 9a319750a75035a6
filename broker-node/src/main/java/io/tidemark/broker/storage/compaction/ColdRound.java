package io.tidemark.broker.storage.compaction;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.log.Removables;
import io.tidemark.broker.storage.remote.Compacted;
import io.tidemark.broker.storage.remote.ObjectCursor;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.RemoteSizes;
import io.tidemark.broker.storage.remote.Rewrite;
import io.tidemark.broker.storage.remote.TierSpan;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Compacts the objects of a tiered log once, in the phases of {@link Round} (H21). It does no I/O: the caller loads each
 * range that it {@link #needs}, and commits the new objects that it gets before it goes on. One thread at a time.
 */
public final class ColdRound {
    /** The most new objects in one commit. The partition's uploads wait while these are written to the store. */
    public static final int OBJECTS_PER_COMMIT = 32;

    /** A commit takes no further object once it has this size. So the round holds this much beside one object. */
    private static final int BYTES_PER_COMMIT = 8 << 20;

    private enum Phase {
        MARKING,
        PROBING,
        WRITING,
        DONE
    }

    private final ColdLog log;
    private final List<RemoteObject> objects;
    private final RemoteSizes sizes;
    private final int objectsPerCommit;
    private final KeyTable keys;
    private final Purge purge;
    private final Sieve sieve;
    private Phase phase = Phase.MARKING;
    private int current;
    private ObjectCursor cursor;

    /** The object that is being written, and its writer; both null if there is none. */
    private Rewrite out;

    private Gatherer gatherer;

    /** The objects for the next commit, and their size. */
    private final List<Rewrite> finished = new ArrayList<>();

    private long finishedBytes;
    private long ioBytes;
    private long freedBytes;

    /**
     * @param log with at least one object
     * @param secrets must be unpredictable for clients
     */
    public ColdRound(ColdLog log, RemoteSizes sizes, long tableBytes, int objectsPerCommit, RandomGenerator secrets) {
        this.log = log;
        this.objects = log.objects();
        this.sizes = sizes;
        this.objectsPerCommit = objectsPerCommit;
        this.current = Math.min(TierSpan.indexFrom(objects, log.firstDirty()), objects.size() - 1);
        this.cursor = new ObjectCursor(object());
        this.keys = new KeyTable(tableBytes, Math.max(log.firstDirty(), object().first()), secrets);
        this.purge = new Purge(log.backlog().settling(), log.settings());
        this.sieve = new Sieve(
                log.firstDirty(),
                keys,
                purge,
                new ProducerStates(),
                objects.getLast().end());
    }

    /** See {@link ObjectCursor#needs}. */
    public ObjectCursor.Range needs() {
        return commitIsDue() ? null : cursor.needs();
    }

    private boolean commitIsDue() {
        return done() || finished.size() >= objectsPerCommit || finishedBytes >= BYTES_PER_COMMIT;
    }

    /** See {@link ObjectCursor#give}. */
    public void give(ByteBuffer range) throws IOException {
        cursor.give(range);
    }

    /** Leaves out the objects that retention has dropped since the round began. */
    public void startsAt(long remoteStart) throws IOException {
        while (!done() && object().end() <= remoteStart) {
            out = null;
            moveTo(current + 1);
        }
    }

    /**
     * Handles about {@code sliceBytes} of batches, or less if it needs a range or a commit is due.
     *
     * @return the new objects, which the caller commits with {@link #state} before the next call; empty until there
     *     are enough for a commit, or the round is done
     */
    public List<Rewrite> work(int sliceBytes) throws IOException {
        long until = ioBytes + sliceBytes;
        while (!commitIsDue() && ioBytes < until && needs() == null) {
            BatchHeader batch = cursor.next();
            if (batch == null) {
                if (phase == Phase.PROBING) {
                    finish();
                }
                moveTo(current + 1);
            } else {
                handle(batch);
            }
        }
        if (!commitIsDue()) {
            return List.of();
        }
        List<Rewrite> result = List.copyOf(finished);
        finished.clear();
        finishedBytes = 0;
        return result;
    }

    private void handle(BatchHeader batch) throws IOException {
        ioBytes += batch.sizeInBytes();
        if (batch.baseOffset() == object().first()) {
            enter();
        }
        if (phase == Phase.MARKING && !sieve.mark(batch, cursor)) {
            moveTo(objects.size());
        } else if (phase == Phase.WRITING) {
            sieve.sweep(batch, cursor, gatherer);
        } else if (phase == Phase.PROBING && sieve.changes(batch, cursor)) {
            phase = Phase.WRITING;
            cursor.rewind();
        }
    }

    private void enter() {
        sieve.enter(object().first(), cursor.footer().aborted());
        if (phase == Phase.WRITING) {
            if (out == null) {
                out = new Rewrite(sizes, object());
                gatherer = new Gatherer(
                        out.writer()::append, object().first(), log.settings().maxMessageBytes());
            }
            out.replaces(object(), cursor.footer().aborted());
            freedBytes += object().bytes();
        }
    }

    private void moveTo(int number) throws IOException {
        current = number;
        if (phase == Phase.MARKING && current == objects.size()) {
            // Replicas take the producers from a manifest or a base, so no batch has to stay for them (G1.14).
            sieve.marked(producer -> false);
            current = 0;
            phase = Phase.PROBING;
        }
        if (phase != Phase.MARKING) {
            if (out != null && !fits()) {
                finish();
            }
            boolean merges = isSmall(current)
                    && (out != null
                            || isSmall(current + 1) && Round.expireTogether(objects, current + 1, log.settings()));
            phase = merges ? Phase.WRITING : isSwept(current) ? Phase.PROBING : Phase.DONE;
        }
        cursor = done() ? null : new ObjectCursor(object());
    }

    private void finish() throws IOException {
        if (out != null) {
            gatherer.coverTo(out.end());
            freedBytes -= out.writer().bytes();
            finished.add(out);
            finishedBytes += out.writer().bytes();
            if (!commitIsDue()) {
                out.writer().trim();
            }
            out = null;
            gatherer = null;
        }
    }

    /** True if the current object may go into the one that is being written. */
    private boolean fits() throws IOException {
        return isSwept(current)
                && out.writer().bytes() + gatherer.waitingBytes() + object().bytes() <= sizes.objectBytes()
                && Round.expireTogether(objects, current, log.settings());
    }

    private boolean isSwept(int number) {
        return number < objects.size() && objects.get(number).first() < sieve.end();
    }

    private boolean isSmall(int number) {
        return isSwept(number) && objects.get(number).bytes() <= Math.min(Round.SMALL_BYTES, sizes.objectBytes() / 4);
    }

    private RemoteObject object() {
        return objects.get(current);
    }

    public boolean done() {
        return phase == Phase.DONE;
    }

    /** The bytes that the round has read so far. */
    public long ioBytes() {
        return ioBytes;
    }

    /**
     * Returns the state for the next commit. Only the last commit of a round raises the settled offset (G1.31).
     *
     * @param before the state in the newest manifest, which uploads may have changed since the round began
     */
    public Compacted state(Compacted before) {
        Settlement purged = before.settlement().and(Settlement.purged(purge.purgedTo()));
        long completeFrom = Math.max(before.completeFrom(), sieve.completeFrom(log.decidedTo()));
        if (!done()) {
            return new Compacted(before.firstDirty(), purged, completeFrom, before.obstacle(), before.left());
        }
        long obstacle = Math.max(log.backlog().settling().obstacle(), sieve.unreadable());
        Removables left = purge.left(bytesBefore() - freedBytes, sieve.end());
        return new Compacted(
                sieve.end(), obstacle < 0 ? purged.afterRound(sieve.end()) : purged, completeFrom, obstacle, left);
    }

    private long bytesBefore() {
        return objects.stream()
                .filter(object -> object.first() < sieve.end())
                .mapToLong(RemoteObject::bytes)
                .sum();
    }

    public CompactionStatus.Running progress() {
        return new CompactionStatus.Running(phase == Phase.MARKING, 100 * current / objects.size());
    }

    /** Describes the round once it is done. */
    public CompactionStatus.Done summary(long atMs, long tookMs) {
        long before = bytesBefore();
        return new CompactionStatus.Done(
                atMs,
                tookMs,
                objects.get(0).first(),
                sieve.end(),
                before,
                before - freedBytes,
                sieve.keyless(),
                keys.utilization());
    }
}
