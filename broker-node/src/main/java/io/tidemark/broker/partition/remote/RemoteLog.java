package io.tidemark.broker.partition.remote;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.tidemark.broker.core.tier.ReadAhead;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.io.LogChangedException;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.CachedBlock;
import io.tidemark.broker.storage.log.ReadResult;
import io.tidemark.broker.storage.remote.Footer;
import io.tidemark.broker.storage.remote.Manifest;
import io.tidemark.broker.storage.remote.ManifestPage;
import io.tidemark.broker.storage.remote.RemoteName;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.broker.storage.remote.TierSpan;
import io.tidemark.config.TierConfig;
import io.tidemark.model.PartitionId;
import io.tidemark.model.UploadedOutcome;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the cold records of one partition in a tree of spans: the manifest has pages and objects, a page has objects, and
 * an object has blocks. Every call starts at the newest pointer, so it never reads an object that compaction has replaced
 * (H18). Called on the partition loop only.
 */
public final class RemoteLog {
    private static final long ANY_TIME = Long.MIN_VALUE;
    private static final long UNREADABLE_RETRY_MS = 1_000;
    private static final int MOST_OBJECTS_AHEAD = 32;
    private static final int MOST_EMPTY_RUNS = 32;

    /** A block with the object that holds it. */
    public record Place(RemoteObject object, Footer footer, Footer.Block block) {}

    /**
     * The arguments of {@link CachedBlock#read}.
     *
     * @param forClient false for a single look by the broker itself, which reads nothing ahead
     */
    public record Query(
            long offset, long bound, int maxBytes, boolean atLeastOne, boolean skipEmpty, boolean forClient) {}

    /** @param aborted the aborted transactions that overlap the result's slice */
    public record Batches(ReadResult result, List<AbortedTransaction> aborted) {}

    /**
     * The part of a manifest that readers need.
     *
     * @param lastOpenOffsets by producer id, for the transactions whose markers lie behind the remote end
     */
    private record Root(List<TierSpan> spans, Map<Long, Long> lastOpenOffsets) {}

    private final PartitionId id;
    private final RemoteCache cache;
    private final Supplier<TierPointer> pointer;
    private final Runnable wake;
    private final ReadAhead ahead;

    /**
     * Offsets without records at the ends of blocks. A client asks for them until it gets later records. If each such fetch
     * needed their blocks, these could fill the cache, and the later records would never be loaded.
     */
    private final RangeSet<Long> emptyRuns = TreeRangeSet.create();

    /**
     * @param cache null if this broker has no store
     * @param wake runs on any thread when a call that threw should be repeated
     */
    public RemoteLog(PartitionId id, RemoteCache cache, Supplier<TierPointer> pointer, Runnable wake) {
        this.id = id;
        this.cache = cache;
        this.pointer = pointer;
        this.wake = wake;
        this.ahead = cache == null ? null : new ReadAhead(cache.limits().ahead());
    }

    /** Reads from one block. The read-ahead ends at {@code localStart}. */
    public Batches read(Query query, long localStart) throws NotLoaded {
        Range<Long> empty = query.skipEmpty ? emptyRuns.rangeContaining(query.offset) : null;
        if (empty != null && empty.upperEndpoint() < query.bound) {
            return new Batches(new ReadResult.Skipped(empty.upperEndpoint()), List.of());
        }
        Place place = holding(query.offset);
        Footer.Block block = place.block;
        ReadResult result;
        try {
            result = cache.get(rangeOf(place.object, place.block), query.forClient, wake)
                    .read(query.offset, query.bound, query.maxBytes, query.atLeastOne, query.skipEmpty);
        } catch (IOException e) {
            throw problemIn(place, e);
        }
        long next = query.offset;
        if (result instanceof ReadResult.Slice slice) {
            next = slice.nextOffset();
        } else if (result instanceof ReadResult.Skipped skipped) {
            next = skipped.nextOffset();
            if (next == block.end()) {
                noteEmpty(query.offset, next);
            }
        }
        if (!query.forClient || next == block.end()) {
            finished(place);
        }
        if (query.forClient && next == block.end() && next < localStart) {
            readAhead(place, localStart, ahead.finished(block.first(), next, block.bytes()));
        }
        return new Batches(result, place.footer.aborted(query.offset, next));
    }

    private void noteEmpty(long first, long end) {
        if (emptyRuns.asRanges().size() == MOST_EMPTY_RUNS) {
            emptyRuns.clear();
        }
        emptyRuns.add(Range.closedOpen(first, end));
    }

    /** Loads the blocks in the window. Footers are loaded twice as far, so that the blocks need not wait for them. */
    private void readAhead(Place behind, long to, ReadAhead.Window window) {
        RemoteObject object = behind.object;
        long start = -(long) (behind.block.position() + behind.block.bytes());
        for (int i = 0; object != null && i < MOST_OBJECTS_AHEAD; i++) {
            Footer footer = cache.getAhead(footerRange(object));
            if (footer != null && !loadBlocks(object, within(footer.blocks(), behind.block.end(), to), start, window)) {
                return;
            }
            start += object.bytes();
            object = start < 2 * window.bytes() && object.end() < to ? objectAt(object.end()) : null;
        }
    }

    /**
     * Starts a call for each run of missing blocks that fits into the window. Returns false if the cache refuses one.
     *
     * @param start the bytes from the reader to the start of the object
     */
    private boolean loadBlocks(RemoteObject object, List<Footer.Block> blocks, long start, ReadAhead.Window window) {
        List<CachedRange<CachedBlock>> run = new ArrayList<>();
        for (Footer.Block block : blocks) {
            CachedRange<CachedBlock> range = rangeOf(object, block);
            boolean missing = !cache.has(range);
            if (!run.isEmpty()
                    && (!missing
                            || window.endsCall(
                                    block.position() - run.get(0).key().position(),
                                    object.bytes() - block.position()))) {
                if (!cache.loadAhead(run)) {
                    return false;
                }
                run.clear();
            }
            if (run.isEmpty() && !window.allowsCallAt(start + block.position())) {
                return true;
            } else if (missing) {
                run.add(range);
            }
        }
        return run.isEmpty() || cache.loadAhead(run);
    }

    /** Returns null while the object's page is loaded. */
    private RemoteObject objectAt(long offset) {
        try {
            TierSpan span = TierSpan.holding(root(offset + 1).spans, offset);
            return (RemoteObject) (span instanceof ManifestPage.Ref ? TierSpan.holding(partsOf(span), offset) : span);
        } catch (NotLoaded e) {
            return null;
        }
    }

    /** Returns the block for a search. The caller then calls {@link #finished}. */
    public CachedBlock load(Place place) throws NotLoaded {
        return cache.get(rangeOf(place.object, place.block), false, wake);
    }

    public void finished(Place place) {
        cache.finished(rangeOf(place.object, place.block));
    }

    /** Explains why a block could not be read from memory: the cache has just dropped it, or it was uploaded damaged. */
    public NotLoaded problemIn(Place place, Throwable problem) {
        return new NotLoaded(
                problem instanceof LogChangedException ? ErrorCode.NONE : ErrorCode.CORRUPT_MESSAGE,
                "the file " + place.object.name() + " in the store cannot be read: " + problem.getMessage(),
                cache.limits().retryMs());
    }

    /**
     * Returns the outcome that consumers get from the store for a producer's transaction which is open at the remote
     * end (H8). A footer lists only aborts, so the transaction's last batch must be there to prove a commit:
     * {@code tidemark tier skip} may have given it up together with its footer.
     */
    public UploadedOutcome outcomeOfOpen(long producerId) throws NotLoaded {
        TierPointer current = pointer.get();
        Long last = current.isEmpty()
                ? null
                : root(current.remoteEnd()).lastOpenOffsets.get(producerId);
        if (last == null) {
            return UploadedOutcome.NONE;
        }
        Place place = holding(last);
        if (place.footer.aborted(last, last + 1).stream().anyMatch(one -> one.producerId() == producerId)) {
            return UploadedOutcome.ABORT;
        }
        return headerAt(place, last).producerId() == producerId ? UploadedOutcome.COMMIT : UploadedOutcome.NONE;
    }

    private BatchHeader headerAt(Place place, long offset) throws NotLoaded {
        try {
            BatchHeader header = load(place).headerAt(offset);
            finished(place);
            return header;
        } catch (IOException e) {
            throw problemIn(place, e);
        }
    }

    // ---- the tree ----

    private Place holding(long offset) throws NotLoaded {
        Place place = firstWith(ANY_TIME, offset, offset + 1);
        if (place == null) {
            throw unreadable("its manifest lacks the offset; run 'tidemark tier verify'");
        }
        return place;
    }

    /** Returns the first block with one of these offsets and with this or a later timestamp; null if there is none. */
    public Place firstWith(long timestamp, long from, long to) throws NotLoaded {
        return firstWith(root(to).spans, timestamp, from, to);
    }

    private Place firstWith(List<? extends TierSpan> spans, long timestamp, long from, long to) throws NotLoaded {
        for (TierSpan span : within(spans, from, to)) {
            if (span.maxTimestamp() < timestamp) {
                continue;
            }
            if (span instanceof RemoteObject object) {
                Footer footer = footerOf(object);
                for (Footer.Block block : within(footer.blocks(), from, to)) {
                    if (block.maxTimestamp() >= timestamp) {
                        return new Place(object, footer, block);
                    }
                }
            } else {
                Place place = firstWith(partsOf(span), timestamp, from, to);
                if (place != null) {
                    return place;
                }
            }
        }
        return null;
    }

    /** Returns the largest timestamp of the blocks that have one of these offsets; -1 if there is none. */
    public long largestTimestamp(long from, long to) throws NotLoaded {
        return largestTimestamp(root(to).spans, from, to);
    }

    private long largestTimestamp(List<? extends TierSpan> spans, long from, long to) throws NotLoaded {
        long largest = -1;
        for (TierSpan span : within(spans, from, to)) {
            boolean whole = span instanceof Footer.Block || span.first() >= from && span.end() <= to;
            largest = Math.max(largest, whole ? span.maxTimestamp() : largestTimestamp(partsOf(span), from, to));
        }
        return largest;
    }

    private static <T extends TierSpan> List<T> within(List<T> spans, long from, long to) {
        int last = TierSpan.indexFrom(spans, to - 1);
        return spans.subList(
                TierSpan.indexFrom(spans, from),
                last < spans.size() && spans.get(last).first() < to ? last + 1 : last);
    }

    /** Reads the manifest, which must reach the offset {@code to}. */
    private Root root(long to) throws NotLoaded {
        TierPointer current = pointer.get();
        RemoteName name = RemoteName.parse(current.manifest()).orElse(null);
        if (cache == null) {
            throw unreadable("this broker has no store; set " + TierConfig.URL);
        } else if (name == null || current.remoteEnd() < to) {
            throw unreadable("the metadata does not lead to it; if this lasts, run 'tidemark tier status'");
        }
        return whole(name, bytes -> {
            Manifest manifest = Manifest.read(name, bytes);
            return new Root(
                    Stream.<TierSpan>concat(manifest.pages().stream(), manifest.objects().stream())
                            .toList(),
                    manifest.producers().lastOpenOffsets(manifest.start()));
        });
    }

    private static NotLoaded unreadable(String reason) {
        return new NotLoaded(ErrorCode.KAFKA_STORAGE_ERROR, reason, UNREADABLE_RETRY_MS);
    }

    private List<? extends TierSpan> partsOf(TierSpan span) throws NotLoaded {
        return span instanceof ManifestPage.Ref page
                ? whole(page.name(), bytes -> ManifestPage.read(page, bytes)).objects()
                : footerOf((RemoteObject) span).blocks();
    }

    private Footer footerOf(RemoteObject object) throws NotLoaded {
        return cache.get(footerRange(object), false, wake);
    }

    private CachedRange<Footer> footerRange(RemoteObject object) {
        return new CachedRange<>(
                new CachedRange.Key(id, object.name(), object.bytes()),
                object.footerBytes(),
                false,
                bytes -> Footer.read(object, bytes));
    }

    private <T> T whole(RemoteName file, CachedRange.Decoder<T> decoder) throws NotLoaded {
        return cache.get(
                new CachedRange<>(new CachedRange.Key(id, file, 0), CachedRange.WHOLE, false, decoder), false, wake);
    }

    private CachedRange<CachedBlock> rangeOf(RemoteObject object, Footer.Block block) {
        RemoteName file = object.name();
        return new CachedRange<>(new CachedRange.Key(id, file, block.position()), block.bytes(), true, bytes -> {
            block.check(file, bytes);
            return new CachedBlock(block.first(), block.end(), bytes);
        });
    }
}
