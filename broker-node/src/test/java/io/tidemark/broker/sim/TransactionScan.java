package io.tidemark.broker.sim;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Finds the transactions of one partition by a scan of its exposed batches. Replicas and readers must agree. */
final class TransactionScan {
    static final long OPEN = Long.MAX_VALUE;

    /** The batches of one producer id from one marker to the next. */
    static final class Span {
        final long producerId;
        final ClientTransaction owner;

        /** The transaction of the last batch. It is the owner, unless a loss has taken the owner's marker. */
        ClientTransaction latest;

        final List<PartitionHistory.Batch> batches = new ArrayList<>();

        /** The offset of the marker that has ended it. */
        long marker = OPEN;

        /** The batch of that marker, or null. */
        private PartitionHistory.Batch ending;

        boolean committed;

        /** When the marker was exposed, in microseconds. */
        long endedAt;

        private Span(long producerId, ClientTransaction owner) {
            this.producerId = producerId;
            this.owner = owner;
            this.latest = owner;
        }

        long first() {
            return batches.get(0).base();
        }

        /** Returns the number of producer epochs among its batches from that offset on. */
        long epochsFrom(long offset) {
            return batches.stream()
                    .filter(batch -> batch.base() >= offset)
                    .mapToInt(PartitionHistory.Batch::producerEpoch)
                    .distinct()
                    .count();
        }

        boolean aborted() {
            return marker != OPEN && !committed;
        }

        @Override
        public String toString() {
            String end = marker == OPEN ? "open" : (committed ? "committed at " : "aborted at ") + marker;
            return owner + " from " + first() + ", " + end;
        }
    }

    private record Place(long offset, int epoch) {}

    final PartitionHistory history;
    final LogName name;
    private final TransactionChecks checks;
    private final Map<Place, BatchContent> contents = new HashMap<>();
    private final ListMultimap<BatchContent, PartitionHistory.Batch> writes = ArrayListMultimap.create();
    private final List<Span> spans = new ArrayList<>();
    private final Map<Long, Span> open = new HashMap<>();
    private final Map<Long, Span> byOffset = new HashMap<>();

    /** Committed batches whose marker an unclean election has lost. */
    private final Set<PartitionHistory.Batch> lostTheirCommit = new HashSet<>();

    /** Those of them that the elected log has without the transactional flag. They open no transaction. */
    private final Set<PartitionHistory.Batch> needNoMarker = new HashSet<>();

    /** The uploaded batches whose marker an unclean election has lost, until they have one again; true for a commit. */
    private final Map<PartitionHistory.Batch, Boolean> uploadedOutcomes = new HashMap<>();

    /** The uploaded batches that have another outcome in the log than in the store, for a reason that H8 allows. */
    private final Set<PartitionHistory.Batch> withTwoOutcomes = new HashSet<>();

    /** The leader epoch of the last unclean election. */
    private int lossEpoch;

    private long end;
    private int losses;

    /** True once the log has a batch that an old client had sent to a deleted topic of the same name. */
    private boolean hasStray;

    /** The highest log start offset of any replica so far: a replica need not know of the batches below it. */
    private long highestStart;

    /** The highest offset below which any replica may have removed markers and the batches of aborted transactions. */
    private long highestPurged;

    TransactionScan(TransactionChecks checks, PartitionHistory history, LogName name) {
        this.checks = checks;
        this.history = history;
        this.name = name;
    }

    /** Receives each batch of each replica. The first to have a batch is its leader, so compaction has not seen it. */
    void stored(int broker, PartitionHistory.Batch batch, ByteBuffer bytes) {
        Place place = new Place(batch.base(), batch.epoch());
        if (!contents.containsKey(place)) {
            BatchContent content = BatchContent.of(name.topic(), bytes);
            contents.put(place, content);
            if (content instanceof BatchContent.Data) {
                writes.put(content, batch);
            }
            // An old client names its topic, so its batch may reach a later topic of that name.
            boolean byName =
                    content instanceof BatchContent.Data data && !checks.transaction(data.transaction()).newClient;
            if (byName || content instanceof BatchContent.End || content instanceof BatchContent.States) {
                history.sent((int) batch.checksum());
            }
            checks.written(this, broker, batch, content);
        }
    }

    /** Returns the batches that replicas have had with this write. */
    List<PartitionHistory.Batch> batchesOf(BatchContent.Data write) {
        return writes.get(write);
    }

    BatchContent content(PartitionHistory.Batch batch) {
        return contents.get(new Place(batch.base(), batch.epoch()));
    }

    /**
     * Called before an unclean election gives up the batches from {@code common} on. A committed record that compaction
     * has made a plain one stays committed without its marker (G1.13).
     *
     * @param plain tells whether the elected log has an offset in a batch without the transactional flag
     */
    void elected(long common, LongPredicate plain) {
        for (Span span : spans) {
            if (span.committed && span.marker >= common) {
                lostTheirCommit.addAll(span.batches);
            } else if (span.marker < common) {
                // The leader of an earlier election has ended them anew, and that marker stays.
                span.batches.forEach(lostTheirCommit::remove);
            }
        }
        needNoMarker.clear();
        for (PartitionHistory.Batch batch : lostTheirCommit) {
            if (batch.base() < common && plain.test(batch.base())) {
                needNoMarker.add(batch);
            }
        }
    }

    boolean hasTwoOutcomes(long offset) {
        return withTwoOutcomes.stream().anyMatch(batch -> batch.base() <= offset && offset < batch.next());
    }

    /**
     * H8: a new marker has the outcome of the uploaded batches. The store has no say if the elected log has brought the
     * marker along, if a replica has compacted the batch, or if the batch is deleted.
     */
    private void compareWithStore(Span span) {
        for (PartitionHistory.Batch batch : span.batches) {
            Boolean uploaded = uploadedOutcomes.remove(batch);
            if (uploaded == null || uploaded == span.committed) {
                continue;
            }
            if (span.ending.epoch() >= lossEpoch
                    && batch.base() >= history.compactedLocallyTo
                    && checks.isInStore(history.id(), batch)) {
                throw new Violation("H8", name + " has " + span + ", against the store's outcome of " + batch);
            }
            withTwoOutcomes.add(batch);
            history.hasTwoOutcomes = true;
        }
    }

    /** Scans the batches that were exposed since the last call. Starts again after an unclean election. */
    void catchUp() {
        if (losses != history.losses().count()) {
            losses = history.losses().count();
            lossEpoch = history.leaderEpoch();
            spans.forEach(span -> {
                if (span.ending == null || !history.stands(span.ending)) {
                    history.losses().addUnmarked(span.batches);
                }
                if (span.ending != null && !span.ending.equals(history.exposedAt(span.marker))) {
                    span.batches.stream()
                            .filter(batch -> batch.base() < history.uploadedTo && !withTwoOutcomes.contains(batch))
                            .forEach(batch -> uploadedOutcomes.put(batch, span.committed));
                }
            });
            spans.clear();
            open.clear();
            byOffset.clear();
            end = 0;
        }
        if (end < history.end()) {
            history.exposed(end, history.end()).forEach(this::scan);
            end = history.end();
        }
    }

    private void scan(PartitionHistory.Batch batch) {
        BatchContent content = content(batch);
        // After an unclean election, a log may go on in the middle of a deleted batch.
        for (long offset = batch.base(); losses > 0 && offset < batch.next(); offset++) {
            byOffset.remove(offset);
        }
        if (content instanceof BatchContent.Data data && !needNoMarker.contains(batch)) {
            ClientTransaction owner = checks.transaction(data.transaction());
            Span span = open.computeIfAbsent(batch.producer(), id -> new Span(id, owner));
            if (span.batches.isEmpty()) {
                spans.add(span);
            }
            span.batches.add(batch);
            LongStream.range(batch.base(), batch.next()).forEach(offset -> byOffset.put(offset, span));
            // Without an epoch for each transaction, only the deleted log could have recognised the batch as a retry.
            hasStray |= !owner.newClient
                    && owner.run != null
                    && owner.run.complete
                    && owner.spans.keySet().stream().anyMatch(this::isPredecessor);
            checks.dataExposed(this, batch, owner, span);
            span.latest = owner;
        } else if (content instanceof BatchContent.End marker) {
            Span span = open.remove(batch.producer());
            if (span != null) {
                span.marker = batch.base();
                span.ending = batch;
                span.committed = marker.commit();
                compareWithStore(span);
            }
            checks.markerExposed(this, batch, marker, span);
        } else if (content instanceof BatchContent.States states) {
            states.records().forEach(record -> checks.stateExposed(history, batch, record));
        }
    }

    private boolean isPredecessor(PartitionId other) {
        TransactionScan earlier = checks.scan(other);
        // The scan of a restored partition has its hidden name.
        return earlier != null
                && earlier != this
                && (earlier.name.equals(name) || history.isCopy() || earlier.history.isCopy());
    }

    /** True unless the topic was deleted, or a stray batch has arrived. */
    boolean followed() {
        return !history.deleted() && !hasStray;
    }

    /** True if the log is followed, and has had no loss either. */
    boolean intact() {
        return followed() && history.losses().none();
    }

    /** True if a loss has left committed batches that need no marker in one replica, and may need one in another. */
    boolean lacksMarkers() {
        return !needNoMarker.isEmpty();
    }

    List<Span> spans() {
        return spans;
    }

    /** Returns null for the offset of a marker or of a record without a transaction. */
    Span spanAt(long offset) {
        return byOffset.get(offset);
    }

    /** Returns null if the producer has no open transaction here. */
    Span openOf(long producerId) {
        return open.get(producerId);
    }

    long highestStart() {
        return highestStart;
    }

    long highestPurged() {
        return Math.max(highestPurged, history.purgedRemotelyTo);
    }

    void purgedTo(long offset) {
        highestPurged = Math.max(highestPurged, offset);
    }

    void startsAt(long logStart) {
        highestStart = Math.max(highestStart, logStart);
    }

    /**
     * T3.9: returns the first offset from {@code logStart} on that has no exposed marker below {@code limit}.
     *
     * @param compactedTo below this offset, compaction may have turned committed batches into plain ones (G1.21)
     * @param purgedTo below this offset, the batches of aborted transactions may be gone
     * @param unknown the batches that do not count
     */
    long firstUnstable(
            long logStart, long compactedTo, long purgedTo, long limit, Predicate<PartitionHistory.Batch> unknown) {
        long stable = Long.MAX_VALUE;
        for (Span span : spans) {
            if (span.marker >= limit) {
                long from = Math.max(logStart, span.committed ? compactedTo : purgedTo);
                for (PartitionHistory.Batch batch : span.batches) {
                    stable = batch.base() >= from && !unknown.test(batch) ? Math.min(stable, batch.base()) : stable;
                }
            }
        }
        return stable;
    }

    /**
     * T3.19: returns the key by which compaction may replace the record at that place. Nothing replaces a marker or a
     * record without an outcome, and an aborted record, for which this returns null, replaces nothing.
     */
    String compactionKey(PartitionHistory.Batch original, String key) {
        BatchContent content = content(original);
        if (content instanceof BatchContent.Plain || content instanceof BatchContent.States) {
            return key;
        }
        Span span = original.equals(history.exposedAt(original.base())) ? spanAt(original.base()) : null;
        if (span == null || span.marker == OPEN) {
            return "offset " + original.base();
        }
        return span.committed ? key : null;
    }
}
