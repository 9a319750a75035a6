package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.io.OffsetIndex;
import io.tidemark.model.Check;
import io.tidemark.model.EpochGuesses;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The sealed segments of a log that are committed and synced, as they were at one moment (G1.2). It is taken on the
 * partition loop and then used by one other thread, while the log goes on.
 */
public final class SealedLog {
    /** The reason why the segments end where they do. */
    public enum Limit {
        ACTIVE_SEGMENT,
        HIGH_WATERMARK,
        OPEN_TRANSACTION,
        NOT_SYNCED,
        INCOMPLETE_COPY,
        /** In a tiered log, only the objects below the local start are compacted (H20). */
        LOCAL_START
    }

    /** The number of truncations and moves that the log had had. */
    final int generation;

    final int repairs;
    final long logEnd;

    private final int moves;
    private final PartitionId id;
    private final SegmentList files;
    private final OffsetIndex index;
    private final LogSettings settings;
    private final List<SealedSegment> segments = new ArrayList<>();
    private final Set<Long> producers = new HashSet<>();
    private final AbortedTransactions aborted;
    private final long decidedTo;
    private final Settlement settlement;
    private final long completeFrom;
    private final long logStart;

    private final long logBytes;
    /** Null unless the log has left records to the cold tier. */
    private final LogBase base;

    private EpochHistory epochs;
    private EpochGuesses guesses;
    private Limit limit = Limit.ACTIVE_SEGMENT;
    private long limitOffset;
    private long firstDirty;
    private Settling settling;

    /** @param undecided the first offset of the oldest transaction whose outcome is not known for certain */
    SealedLog(SegmentLog log, OffsetIndex index, int generation, long highWatermark, long undecided) {
        this.id = log.id();
        this.files = log.segments();
        this.moves = files.moves;
        this.index = index;
        this.generation = generation;
        this.repairs = log.cleaned().repairs();
        this.settings = log.settings();
        this.epochs = log.epochs();
        this.guesses = log.epochGuesses();
        this.firstDirty = log.cleaned().firstDirty();
        this.aborted = log.transactions().aborted().copy();
        this.decidedTo = Math.min(highWatermark, log.logEndOffset());
        this.logBytes = log.sizeInBytes();
        this.logEnd = log.logEndOffset();
        this.logStart = log.logStartOffset();
        this.base = files.base;
        this.settlement = log.cleaned().settlement();
        this.completeFrom = log.cleaned().completeFrom();
        limitOffset = files.active().base();
        lower(highWatermark, Limit.HIGH_WATERMARK);
        lower(undecided, Limit.OPEN_TRANSACTION);
        lower(log.recoveryPoint(), Limit.NOT_SYNCED);
        if (log.logEndOffset() < log.cleaned().completeFrom()) {
            lower(0, Limit.INCOMPLETE_COPY);
        }
        for (Segment segment : files.all()) {
            long end = files.endOf(segment, Long.MAX_VALUE);
            if (end <= limitOffset) {
                segments.add(new SealedSegment(id, index, segment, end));
            }
        }
        log.producers().forEach((producer, state) -> producers.add(producer));
    }

    private void lower(long offset, Limit reason) {
        if (offset < limitOffset) {
            limitOffset = offset;
            limit = reason;
        }
    }

    /** A log is settled further only by a round that reads all keys from its settled offset on. */
    void settles(Settling terms) {
        settling = terms;
        firstDirty = terms.obstacle() < 0 ? terms.settledTo() : Math.max(firstDirty, terms.settledTo());
    }

    /** Null if a round keeps all tombstones, markers and transactional flags, as every version can read them. */
    public Settling settling() {
        return settling;
    }

    /** In the order of their offsets, from the first of the log on; may be empty. */
    public List<SealedSegment> segments() {
        return Collections.unmodifiableList(segments);
    }

    /** Returns the damage of the first segment if all of it is below the log start offset, where no repair reaches it. */
    public List<Gap> deletedDamage(SealedSegment segment) {
        List<Gap> gaps = segment.gaps();
        boolean deleted = segment == segments.get(0)
                && gaps.stream()
                        .map(Gap::offsets)
                        .allMatch(range -> range.to() <= logStart && range.to() < segment.end());
        return deleted ? gaps : List.of();
    }

    /** True if a round must leave the segment alone until it is repaired (G1.61). */
    public boolean awaitsRepair(SealedSegment segment) {
        return segment.damaged() && deletedDamage(segment).isEmpty();
    }

    public Settlement settlement() {
        return settlement;
    }

    /** See {@link CleanedLog#completeFrom()}. */
    public long completeFrom() {
        return completeFrom;
    }

    public Limit limit() {
        return limit;
    }

    public LogSettings settings() {
        return settings;
    }

    /** The offset from which on a round reads the keys. */
    public long firstDirty() {
        return firstDirty;
    }

    /** The size of the whole log, with the segments that are not among these. */
    public long logBytes() {
        return logBytes;
    }

    /** Blocking: the aborted transactions that begin below {@code to} and end at or above {@code from}. */
    public List<AbortedTransaction> aborted(long from, long to) throws IOException {
        return aborted.between(from, to);
    }

    /** Every transaction with a batch in the segments that compaction gets has its marker below this offset. */
    public long decidedTo() {
        return decidedTo;
    }

    /** True if the producer had not expired. */
    public boolean knowsProducer(long producerId) {
        return producers.contains(producerId);
    }

    /** Blocking: the producers as they were at the base of a segment; empty if the index does not have them. */
    public Optional<ProducerStates> producersBefore(SealedSegment segment) throws IOException {
        Optional<ProducerStates> producers = index.newestSnapshot(id, segment.base())
                .filter(snapshot -> snapshot.offset() == segment.base())
                .flatMap(snapshot -> ProducerStates.fromBytes(snapshot.states()))
                .or(() -> Optional.ofNullable(base)
                        .filter(first -> first.offset() == segment.base())
                        .map(LogBase::producers));
        producers.ifPresent(states -> states.closeDeletedTransactions(settlement.forgottenBelow(), segment.base()));
        return producers;
    }

    /**
     * Blocking: returns the producers and epochs at the end of a batch of these segments. Reads the batches behind the last
     * snapshot, and so none at the end of a segment unless the index has lost its snapshot.
     */
    public LogBase baseAt(long offset) throws IOException {
        long first = segments.get(0).base();
        Check.that(offset >= first && offset <= limitOffset, "a base lies in the sealed segments", offset, limitOffset);
        Optional<OffsetIndex.Snapshot> snapshot =
                index.newestSnapshot(id, offset).filter(at -> at.offset() >= first);
        Optional<ProducerStates> kept = snapshot.flatMap(found -> ProducerStates.fromBytes(found.states()));
        ProducerStates states = kept.orElseGet(() -> base == null ? new ProducerStates() : base.producers());
        long from = kept.isPresent() ? snapshot.get().offset() : first;
        states.closeDeletedTransactions(settlement.forgottenBelow(), from);
        for (SealedSegment segment : segments) {
            if (Math.max(from, segment.base()) < Math.min(offset, segment.end())) {
                replay(segment, from, offset, states);
            }
        }
        return new LogBase(offset, epochs.truncateFromStart(logStart), states);
    }

    private void replay(SealedSegment segment, long from, long to, ProducerStates states) throws IOException {
        try (BatchReader reader = read(segment)) {
            while (reader.nextOffset() < Math.min(to, segment.end())) {
                BatchHeader header = reader.next();
                if (header.nextOffset() > from) {
                    states.append(header, EndMarker.of(header, reader.bytes(), reader.at()));
                }
            }
        }
    }

    /** Throws LogChangedException if the segment was deleted meanwhile. The caller closes the reader. */
    public BatchReader read(SealedSegment segment) throws IOException {
        return new BatchReader(segment, epochs, false);
    }

    /** Like {@link #read}, but reads from the device and leaves the page cache as it is. */
    public BatchReader readPastCache(SealedSegment segment) throws IOException {
        return new BatchReader(segment, epochs, true);
    }

    public EpochHistory epochs() {
        return epochs;
    }

    /**
     * Takes over the leader epochs that the repair of a segment has found. Called on the loop, between two segments.
     */
    public void learnsFrom(SegmentLog log) {
        guesses = log.epochGuesses();
        epochs = guesses.correct(epochs);
    }

    public EpochGuesses epochGuesses() {
        return guesses;
    }

    /** Blocking: begins the file that is to replace {@code first}, and perhaps the segments behind it. */
    public NewSegment rewrite(SealedSegment first) throws IOException {
        return new NewSegment(files, false, first.base(), settings.index().storedBytes(), generation, moves);
    }

    /** Blocking: begins the file that is to replace a damaged segment. */
    public NewSegment repair(SealedSegment damaged) throws IOException {
        return new NewSegment(files, true, damaged.base(), settings.index().storedBytes(), generation, moves);
    }
}
