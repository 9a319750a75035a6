package io.tidemark.broker.storage.scrub;

import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.BatchReader;
import io.tidemark.broker.storage.log.Gap;
import io.tidemark.broker.storage.log.NewSegment;
import io.tidemark.broker.storage.log.SealedLog;
import io.tidemark.broker.storage.log.SealedSegment;
import io.tidemark.model.Check;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/**
 * Writes a damaged segment anew: its whole batches, and between them those that a source has for the gaps (G3.4). Damage
 * for which the source has nothing is copied as it is. No file is written unless a gap becomes smaller.
 *
 * <p>As long as an offset is {@link #wanted}, the caller offers batches for it. An offer that does not fit gives up the
 * rest of that gap. Methods that throw IOException block; one thread at a time.
 */
public final class SegmentRepair {
    private final SealedLog log;
    private final SealedSegment segment;
    private final List<Gap> gaps;
    private final long logStart;
    private final boolean compacted;

    /** Both are null before the first batch that fits. */
    private BatchReader original;

    private NewSegment repaired;
    /** The index of the gap that is being filled. */
    private int current = -1;
    /** The number of gaps that the new file has passed. */
    private int passed;

    private long wanted;
    /** Bytes that were written for the first gap that is not passed. */
    private int filled;

    private long end;
    private long cleanedTo;

    /** Both include what the batches so far have shown. */
    private EpochHistory epochs;

    private EpochGuesses guesses;
    private long learnedTo;

    /** @param compacted true if the batches of this log may differ from those that were appended */
    public SegmentRepair(SealedLog log, SealedSegment segment, long logStart, boolean compacted) {
        this.log = log;
        this.segment = segment;
        this.gaps = segment.gaps();
        this.logStart = logStart;
        this.compacted = compacted;
        this.end = segment.base();
        this.epochs = log.epochs();
        this.guesses = log.epochGuesses();
        nextGap();
    }

    /** The next offset that is missing; -1 behind the last gap. */
    public long wanted() {
        return wanted;
    }

    /** The log is complete with the new segment if it ends at or above this offset (G3.5). */
    public long cleanedTo() {
        return cleanedTo;
    }

    /** The end of the last batch whose leader epoch the log could not check (G3.15); 0 if there is none. */
    public long learnedTo() {
        return learnedTo;
    }

    private void nextGap() {
        do {
            current++;
        } while (current < gaps.size() && gapEnd() <= logStart);
        wanted = current < gaps.size()
                ? Math.max(logStart, gaps.get(current).offsets().from())
                : -1;
    }

    private long gapEnd() {
        return gaps.get(current).offsets().to();
    }

    /** Offers the batches of another replica; null if it did not answer with any. */
    public void take(Copy copy) throws IOException {
        if (copy == null && end > gaps.get(current).offsets().from()) {
            throw new IOException("the source stopped answering at offset " + wanted);
        }
        ByteBuffer bytes = copy == null ? ByteBuffer.allocate(0) : copy.batches();
        boolean fits = bytes.hasRemaining();
        for (int at = 0; fits && at < bytes.limit() && wanted < gapEnd(); ) {
            BatchHeader header = BatchHeader.read(bytes, at);
            long from = wanted;
            fits = take(header, bytes.slice(at, header.sizeInBytes()), copy.cleanedTo());
            if (fits) {
                repaired.takes(copy.settlement().from(from));
            }
            at += header.sizeInBytes();
        }
        if (!fits || wanted == gapEnd()) {
            nextGap();
        }
    }

    private boolean take(BatchHeader header, ByteBuffer batch, long sourceCleanedTo) throws IOException {
        // The first batch may begin below the log start offset.
        long from = Math.max(
                header.baseOffset(), Math.max(end, gaps.get(current).offsets().from()));
        long to = Math.min(header.nextOffset(), gapEnd());
        boolean whole = from == header.baseOffset() && to == header.nextOffset();
        boolean thinnedThere = from < sourceCleanedTo;
        if (from > wanted
                || to <= wanted
                || !(whole || compacted || thinnedThere)
                || !guesses.allows(epochs, wanted, header.leaderEpoch())
                || !guesses.allows(epochs, to - 1, header.leaderEpoch())) {
            return false;
        }
        cleanedTo = Math.max(cleanedTo, thinnedThere ? sourceCleanedTo : 0);
        fill(whole ? batch : BatchBuilder.part(batch, from, to));
        return true;
    }

    /** G3.3: reads the gap again, from the device and from the page cache, because only one of them may be wrong. */
    public void readAgain() throws IOException {
        if (!readAgain(log.readPastCache(segment))) {
            readAgain(log.read(segment));
        }
        nextGap();
    }

    private boolean readAgain(BatchReader reader) throws IOException {
        try (reader) {
            reader.moveTo(gaps.get(current).offsets().from(), gaps.get(current).start());
            while (reader.nextOffset() < gapEnd()) {
                BatchHeader header = nextOrNull(reader);
                if (header == null) {
                    return false;
                }
                take(header, reader.bytes().slice(reader.at(), header.sizeInBytes()), 0);
            }
            return true;
        }
    }

    private static BatchHeader nextOrNull(BatchReader reader) throws IOException {
        try {
            return reader.next();
        } catch (DamagedLogException e) {
            return null;
        }
    }

    /** G3.9: covers the gap with empty batches, as far as it lies in the range that an operator has given up. */
    public void skip(OffsetRange lost) throws IOException {
        long to = Math.min(lost.to(), gapEnd());
        if (lost.from() <= wanted && wanted < to && wanted > logStart) {
            refuseIfTransactionIsOpen();
        }
        while (lost.from() <= wanted && wanted < to) {
            int epoch = epochs.epochAt(wanted);
            long epochEnd = epochs.endOffsetFor(epoch, to).offset();
            Check.that(epochEnd > wanted, "the history has the leader epoch of a skipped offset", wanted, epochEnd);
            cleanedTo = Math.max(cleanedTo, to);
            fill(BatchBuilder.empty(wanted, Math.min(Math.min(to, epochEnd), wanted + Integer.MAX_VALUE), epoch));
        }
        nextGap();
    }

    /** G3.12: without its marker a transaction would take the outcome of the next one of its producer. */
    private void refuseIfTransactionIsOpen() throws IOException {
        OptionalLong open = OpenBeforeGap.oldest(log, segment, wanted);
        if (open.isPresent()) {
            throw new IOException(gaps.get(current).offsets() + " cannot be given up: the marker of the transaction"
                    + " that begins at offset " + open.getAsLong() + " may be there. Delete the records below offset "
                    + gapEnd() + " instead (kafka-delete-records)");
        }
    }

    private void fill(ByteBuffer batch) throws IOException {
        Gap gap = gaps.get(current);
        BatchHeader header = BatchHeader.read(batch, 0);
        copyUpTo(current);
        coverDeleted(header.baseOffset());
        repaired.append(batch, 0);
        if (guesses.at(wanted).isPresent()) {
            learn(new EpochGuesses.Run(header.leaderEpoch(), header.baseOffset(), header.nextOffset()));
        }
        filled += header.sizeInBytes();
        end = header.nextOffset();
        wanted = end;
        // G3.5. The size of a gap is unknown if the end of the file is missing.
        if (end == gapEnd() && sameBytes() && gap.end() < segment.size() && filled != gap.end() - gap.start()) {
            throw new IOException("the source has " + filled + " bytes for " + gap.words());
        }
    }

    private void learn(EpochGuesses.Run run) {
        repaired.learns(run);
        EpochGuesses next = new EpochGuesses(guesses.open(), List.of()).with(List.of(run));
        epochs = next.correct(epochs);
        guesses = next;
        learnedTo = run.to();
    }

    private boolean sameBytes() {
        return !compacted && cleanedTo == 0;
    }

    /** No replica serves offsets below the log start offset, so empty batches take their place. */
    private void coverDeleted(long to) throws IOException {
        if (end < to) {
            Check.that(to <= logStart, "only deleted offsets are covered without an order", to, logStart);
            ByteBuffer fillers = BatchBuilder.fillers(end, to, Math.max(0, repaired.lastEpoch()));
            for (int at = 0; at < fillers.limit(); at += BatchHeader.SIZE) {
                repaired.append(fillers, at);
            }
            cleanedTo = Math.max(cleanedTo, to);
            end = to;
        }
    }

    /** Copies everything before the gap with this index, or up to the end if there is no such gap. */
    private void copyUpTo(int index) throws IOException {
        if (repaired == null) {
            original = log.read(segment);
            repaired = log.repair(segment);
            repaired.replaces(segment);
        }
        for (; passed < index; passed++) {
            Gap gap = gaps.get(passed);
            copyBatches(gap.offsets().from());
            if (end < gap.offsets().to()) {
                original.copyDamage(gap, gap.start() + (sameBytes() ? filled : 0), repaired);
            }
            end = gap.offsets().to();
            filled = 0;
            original.moveTo(end, gap.end());
        }
        copyBatches(index < gaps.size() ? gaps.get(index).offsets().from() : segment.end());
    }

    private void copyBatches(long to) throws IOException {
        while (end < to) {
            end = original.next().nextOffset();
            repaired.append(original.bytes(), original.at());
        }
    }

    /** The offset at which a DamagedLogException was thrown for damage that was not known. */
    public long readsAt() {
        return end;
    }

    /** Returns the new segment, synced; null if nothing was repaired. */
    public NewSegment finish() throws IOException {
        if (repaired != null) {
            copyUpTo(gaps.size());
            repaired.finish();
        }
        return repaired;
    }

    /** Releases the damaged segment, and deletes the new file unless a swap has taken it. Call this once. */
    public void close() throws IOException {
        try {
            if (repaired != null) {
                repaired.discard();
            }
        } finally {
            if (original != null) {
                original.close();
            }
        }
    }
}
