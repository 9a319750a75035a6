package io.tidemark.broker.storage.log;

import com.google.common.collect.Maps;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.ProducerState.Silence;
import io.tidemark.model.Check;
import io.tidemark.model.ProducerVerdict;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/**
 * Remembers the idempotent producers of one log, so that a retried batch is recognised (R5.30-R5.35). Leader and
 * followers build the same states from the batches that they append. They also tell which transactions are open, and
 * which ones a marker aborts. Uses no clock, file or thread.
 */
public final class ProducerStates {
    private static final byte VERSION = 3;
    private static final int BATCH_BYTES = 4 + 4 + 8 + 8 + 8;

    /**
     * One search for silent producers.
     *
     * @param nowMs of a clock that never jumps
     * @param live true if the log gets its batches when their producers send them, and so copies no older ones
     * @param staleMs a producer of unknown arrival goes early if its last timestamp is before this time (B44)
     */
    public record Search(long nowMs, boolean live, long staleMs) {
        /** Returns a search that forgets no producer early. */
        public static Search at(long nowMs) {
            return new Search(nowMs, true, Long.MIN_VALUE);
        }

        private boolean forgets(ProducerState state, long expirationMs) {
            long silentMs = nowMs - state.silence().sinceMs();
            boolean stale = !state.silence().witnessed() && state.lastTimestamp() < staleMs;
            return silentMs >= expirationMs || stale && silentMs >= StrandedBatches.KEPT_MS;
        }
    }

    private final Map<Long, ProducerState> byId;
    private final UnstableTransactions unstable;
    private final StrandedBatches stranded;
    /** The offset of the newest marker that has aborted a transaction; -1 if there is none. */
    private long newestAborted;
    /** {@link Search#live} of the last search; false before the first. */
    private boolean live;

    public ProducerStates() {
        this(new HashMap<>(), new UnstableTransactions(), new StrandedBatches(), -1);
    }

    private ProducerStates(
            Map<Long, ProducerState> byId,
            UnstableTransactions unstable,
            StrandedBatches stranded,
            long newestAborted) {
        this.byId = byId;
        this.unstable = unstable;
        this.stranded = stranded;
        this.newestAborted = newestAborted;
    }

    /** Adds {@code delta} to {@code sequence} (both not negative); sequences wrap from 2^31-1 to 0. */
    static int plus(int sequence, int delta) {
        return (int) (((long) sequence + delta) & Integer.MAX_VALUE);
    }

    public int size() {
        return byId.size();
    }

    public boolean knows(long producerId) {
        return byId.containsKey(producerId);
    }

    /** Passes every producer id and its state to {@code each}, in no particular order. */
    public void forEach(BiConsumer<Long, ProducerState> each) {
        byId.forEach(each);
    }

    /** Passes the producers that have an open transaction to {@code each}, the oldest transaction first. */
    public void forEachOpen(BiConsumer<Long, ProducerState> each) {
        for (Long id : unstable.openProducers()) {
            each.accept(id, byId.get(id));
        }
    }

    /** Returns the last offset of each open transaction that has a record from that offset on, by producer id. */
    public Map<Long, Long> lastOpenOffsets(long from) {
        Map<Long, Long> last = new HashMap<>();
        forEachOpen((id, state) -> {
            if (!state.batches().isEmpty() && !state.endsBelow(from)) {
                last.put(id, state.batches().getLast().lastOffset());
            }
        });
        return last;
    }

    /** The state of a producer; that of an unknown one has epoch -1 and no open transaction. */
    public ProducerState get(long producerId) {
        return byId.getOrDefault(producerId, ProducerState.UNKNOWN);
    }

    /**
     * Checks a data batch of a client: first for a duplicate, then its epoch, then for an open transaction, then its
     * sequence. Replicated batches are appended without this check (R5.34).
     */
    public ProducerVerdict check(BatchHeader header) {
        return check(header, 0);
    }

    /**
     * Like {@link #check(BatchHeader)}, but ignores the sequences of the batches below {@code copiedEnd}. The producer has
     * sent those to another topic, so none of its batches repeats or continues them (M21).
     */
    public ProducerVerdict check(BatchHeader header, long copiedEnd) {
        long id = header.producerId();
        ProducerState state = byId.get(id);
        if (copiedEnd > 0 && state != null && header.producerEpoch() >= state.epoch()) {
            state = state.since(copiedEnd);
        }
        ProducerVerdict verdict =
                check(state, id, header.producerEpoch(), header.baseSequence(), header.lastSequence());
        if (verdict instanceof ProducerVerdict.OutOfOrderSequence && header.producerEpoch() == state.epoch()) {
            ProducerVerdict.Duplicate old = repeated(stranded.of(id), header.baseSequence(), header.lastSequence());
            verdict = old != null && old.lastOffset() >= copiedEnd ? old : verdict;
        }
        if (verdict instanceof ProducerVerdict.Accept accept
                && !accept.producerKnown()
                && header.baseSequence() > 0
                && !header.isTransactional()) {
            return new ProducerVerdict.Midway(id, header.producerEpoch(), header.baseSequence());
        }
        if (unstable.oldestOpen() == Long.MAX_VALUE
                || header.isTransactional()
                || verdict instanceof ProducerVerdict.Duplicate
                || verdict instanceof ProducerVerdict.InvalidEpoch) {
            return verdict;
        }
        long start = get(id).openTransactionStart();
        return start < 0 ? verdict : new ProducerVerdict.TransactionOpen(id, start);
    }

    /** Checks epoch and sequence numbers of a batch by the rules R5.31 and R5.32. */
    public ProducerVerdict check(long producerId, short epoch, int firstSequence, int lastSequence) {
        return check(byId.get(producerId), producerId, epoch, firstSequence, lastSequence);
    }

    private static ProducerVerdict check(
            ProducerState state, long producerId, short epoch, int firstSequence, int lastSequence) {
        if (state == null) {
            return new ProducerVerdict.Accept(false);
        }
        if (epoch < state.epoch()) {
            return new ProducerVerdict.InvalidEpoch(producerId, state.epoch(), epoch);
        }
        if (epoch > state.epoch()) {
            return firstSequence == 0
                    ? new ProducerVerdict.Accept(true)
                    : new ProducerVerdict.OutOfOrderSequence(producerId, 0, firstSequence);
        }
        ProducerVerdict.Duplicate duplicate = repeated(state.batches(), firstSequence, lastSequence);
        if (duplicate != null) {
            return duplicate;
        }
        // An epoch without data, opened by a marker, starts at sequence 0, which is also -1 plus one.
        int expected = state.batches().isEmpty() ? 0 : plus(state.lastSequence(), 1);
        return firstSequence == expected
                ? new ProducerVerdict.Accept(true)
                : new ProducerVerdict.OutOfOrderSequence(producerId, expected, firstSequence);
    }

    /** Returns null unless one of the batches has exactly these sequence numbers. */
    private static ProducerVerdict.Duplicate repeated(
            List<ProducerState.Batch> batches, int firstSequence, int lastSequence) {
        for (ProducerState.Batch batch : batches) {
            if (batch.firstSequence() == firstSequence && batch.lastSequence() == lastSequence) {
                return new ProducerVerdict.Duplicate(batch.firstOffset(), batch.lastOffset(), batch.timestamp());
            }
        }
        return null;
    }

    /** R5.37: keeps the batch that a client has repeated known beyond the last five. */
    public void noteRetry(long producerId, ProducerVerdict.Duplicate retry) {
        for (ProducerState.Batch batch : get(producerId).batches()) {
            if (batch.lastOffset() == retry.lastOffset()) {
                stranded.keep(producerId, List.of(batch));
            }
        }
    }

    /** Updates the states for an appended data batch. */
    public void append(BatchHeader header) {
        Check.that(!header.isControl(), "a control batch is appended with its marker");
        append(header, null);
    }

    /**
     * Updates the states for an appended batch, on leaders and followers alike.
     *
     * @param marker of that batch; null if it has none
     * @return the transaction that the batch aborts; null if it aborts none
     */
    public AbortedTransaction append(BatchHeader header, EndMarker marker) {
        if (!header.hasProducerId()) {
            return null;
        }
        ProducerState before = get(header.producerId());
        ProducerState after = before.after(header, marker);
        byId.put(header.producerId(), after);
        stranded.append(header, before);
        long first = before.openTransactionStart();
        if (first < 0 && after.openTransactionStart() >= 0) {
            unstable.opened(after.openTransactionStart(), header.producerId());
        } else if (first >= 0 && marker != null) {
            unstable.ended(first, header.baseOffset());
            return marker.commit() ? null : aborted(header, first);
        }
        return null;
    }

    private AbortedTransaction aborted(BatchHeader marker, long firstOffset) {
        long previous = newestAborted;
        newestAborted = marker.baseOffset();
        long stable = Math.min(unstable.oldestOpen(), marker.nextOffset());
        return new AbortedTransaction(marker.producerId(), firstOffset, newestAborted, stable, previous);
    }

    /**
     * T3.18: closes the open transactions whose records are all deleted. A replica that starts at the log start offset
     * never learns of them, so as a leader it would not replace a lost marker. A later batch opens such a transaction
     * again.
     *
     * @param logStart must be durable: a deleted record that came back would count as committed
     * @param end the end offset of all batches that were appended
     * @return true if a transaction was closed
     */
    public boolean closeDeletedTransactions(long logStart, long end) {
        if (unstable.oldestOpen() >= logStart) {
            return false;
        }
        boolean closed = false;
        for (Long id : unstable.openBelow(logStart)) {
            ProducerState state = byId.get(id);
            if (state.endsBelow(logStart)) {
                byId.put(id, state.withoutTransaction());
                // It has held the last stable offset in place of later ones, whose markers may not be replicated yet.
                unstable.ended(state.openTransactionStart(), end - 1);
                closed = true;
            }
        }
        return closed;
    }

    UnstableTransactions unstable() {
        return unstable;
    }

    long newestAborted() {
        return newestAborted;
    }

    /**
     * R5.35: forgets the producers whose last batch a search has met {@code expirationMs} ago, except those with an open
     * transaction. The timestamps of the batches come from the clients' clocks, so they do not tell that.
     */
    public void expire(Search search, long expirationMs) {
        Silence begun = new Silence(search.nowMs, live && search.live);
        live = search.live;
        byId.replaceAll((id, state) -> state.silence() == null ? state.with(begun) : state);
        byId.values().removeIf(state -> state.openTransactionStart() < 0 && search.forgets(state, expirationMs));
        stranded.expire(search.nowMs, byId.keySet());
    }

    /** The start offset of the oldest open transaction, if there is one (part of R1.3). */
    public OptionalLong oldestOpenTransaction() {
        long oldest = unstable.oldestOpen();
        return oldest == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(oldest);
    }

    /** The timestamp of the last batch of the oldest open transaction, ms; Long.MAX_VALUE if none is open. */
    public long oldestOpenWriteMs() {
        Iterator<Long> open = unstable.openProducers().iterator();
        return open.hasNext() ? get(open.next()).lastTimestamp() : Long.MAX_VALUE;
    }

    /** An independent copy; cheap, since the states themselves are shared and immutable. */
    public ProducerStates copy() {
        return new ProducerStates(new HashMap<>(byId), unstable.copy(), stranded.copy(), newestAborted);
    }

    /** The serialized form that the index stores; see FORMAT.md. */
    public byte[] toBytes() {
        int size = 1 + 4 + 8 + unstable.endedBytes();
        for (ProducerState state : byId.values()) {
            size += 8 + 2 + 8 + 8 + 4 + 1 + state.batches().size() * BATCH_BYTES;
        }
        ByteBuffer out = ByteBuffer.allocate(size).put(VERSION).putInt(byId.size());
        byId.forEach((id, state) -> {
            out.putLong(id).putShort(state.epoch()).putLong(state.lastTimestamp());
            out.putLong(state.openTransactionStart()).putInt(state.coordinatorEpoch());
            out.put((byte) state.batches().size());
            for (ProducerState.Batch batch : state.batches()) {
                out.putInt(batch.firstSequence()).putInt(batch.lastSequence());
                out.putLong(batch.firstOffset()).putLong(batch.lastOffset()).putLong(batch.timestamp());
            }
        });
        unstable.writeEnded(out.putLong(newestAborted));
        return out.array();
    }

    /**
     * T3.15: true if the index had every transaction that was aborted before this snapshot. The brokers that wrote
     * version 1 replicated markers without noting them, and those that wrote version 2 continued such snapshots.
     */
    static boolean vouchesForAborted(byte[] snapshot) {
        return snapshot.length > 0 && snapshot[0] == VERSION;
    }

    /** Reads what {@link #toBytes} returned. Returns nothing if the bytes are malformed: the states can be rebuilt. */
    public static Optional<ProducerStates> fromBytes(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            byte version = in.get();
            if (version < 1 || version > VERSION) {
                return Optional.empty();
            }
            int producers = in.getInt();
            ProducerStates states = new ProducerStates();
            for (int i = 0; i < producers; i++) {
                long id = in.getLong();
                short epoch = in.getShort();
                long lastTimestamp = in.getLong();
                long open = in.getLong();
                int coordinatorEpoch = version == 1 ? -1 : in.getInt();
                int count = in.get();
                if (count < 0 || count > ProducerState.WINDOW) {
                    return Optional.empty();
                }
                List<ProducerState.Batch> batches = new ArrayList<>();
                for (int b = 0; b < count; b++) {
                    batches.add(new ProducerState.Batch(
                            in.getInt(), in.getInt(), in.getLong(), in.getLong(), in.getLong()));
                }
                states.byId.put(id, new ProducerState(epoch, batches, lastTimestamp, open, coordinatorEpoch));
                if (open >= 0) {
                    states.unstable.opened(open, id);
                }
            }
            if (version > 1) {
                states.newestAborted = in.getLong();
                states.unstable.readEnded(in);
            }
            return in.hasRemaining() ? Optional.empty() : Optional.of(states);
        } catch (BufferUnderflowException e) {
            return Optional.empty();
        }
    }

    /** Compares the stored state of the producers only: the ended transactions depend on the high watermark, too. */
    @Override
    public boolean equals(Object other) {
        return other instanceof ProducerStates states && states.stored().equals(stored());
    }

    private Map<Long, ProducerState> stored() {
        return Maps.transformValues(byId, state -> state.with(null));
    }

    @Override
    public int hashCode() {
        return stored().hashCode();
    }

    @Override
    public String toString() {
        return byId.toString();
    }
}
