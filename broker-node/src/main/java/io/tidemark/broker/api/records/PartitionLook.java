package io.tidemark.broker.api.records;

import io.tidemark.broker.core.replica.CompactedTo;
import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.replica.FetchSession;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.ReadSink;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.traffic.BacklogField;
import io.tidemark.broker.partition.traffic.CompactionFields;
import io.tidemark.broker.partition.traffic.OverlapFields;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.broker.storage.log.LogBase;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.PartitionState;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Reads one partition for a fetch: asks the replica on the partition's loop, and keeps the outcome until the fetch
 * enters or discards it on the loop of the connection.
 */
final class PartitionLook extends PartitionRows.Visit implements ReadSink {
    /** From this version on clients know KAFKA_STORAGE_ERROR. */
    private static final short STORAGE_ERROR_VERSION = 6;

    private enum Outcome {
        /** Records, or the news that there are none to send now. */
        READ,
        /** A divergence or a nearer replica. */
        REDIRECTED,
        REFUSED,
        /** The partition is paused, and was not asked. */
        PASSED_OVER
    }

    private final FetchCall fetch;
    private final FetchSession.Partition partition;
    private final FetchSession.Want want;
    /** The bytes that this partition may add to the response. */
    private final int limit;

    private final boolean first;
    private final boolean record;
    private final boolean watch;
    private final boolean mayPassOver;
    /** See {@link Fetch.OfFollower#sentTo}. */
    private final long sentTo;

    /** Null if the fetch waits for this look alone. */
    private ParallelRead.LoopVisit visit;
    /** True if earlier partitions may take the room that this look reads for. Such a read must leave no trace. */
    private boolean tentative;

    private Outcome outcome;
    private FetchResponseData.PartitionData row;
    /** Null if the outcome has no records. */
    private FileSlice slice;

    private boolean more;
    /** Null unless a follower has to start over at this base (H10). */
    private LogBase base;
    /** See {@link ReadSink#declinesCostlyRead}. Set before there is an outcome. */
    private boolean declined;
    /** See {@link ReadSink#batchTooLarge}. Set before there is an outcome. */
    private boolean tooLarge;
    /** True once the partition that was passed over has resumed. Used on the connection's loop only. */
    private boolean resumed;

    /** True if the reader is a replica that a reassignment adds. Set before there is an outcome. */
    private boolean added;
    /** The local replica; null if there is none. Set before there is an outcome. */
    private PartitionHost host;
    /** See {@link ReadSink#settled}. Set before there is an outcome. */
    private boolean settled;

    /** See {@link ReadSink#compacted}; null if that was not called. Set before there is an outcome. */
    private CompactedTo compacted;
    /** See {@link ReadSink#backlog}; 0 if that was not called. Set before there is an outcome. */
    private long backlog;

    /** See {@link ReadSink#endsAt}. Set before there is an outcome. */
    private long nextOffset;
    /** See {@link ReadSink#continuesAt}; 0 if that was not called. Set before there is an outcome. */
    private long continuesAt;
    /** See {@link ReadSink#cold}; null if that was not called. Set before there is an outcome. */
    private Path coldIn;

    /** See {@link ReadSink#awaitsStore}; null if that was not called. Set before there is an outcome. */
    private String storeLimit;

    /** Makes the session's current fetch look again. All looks of one session give equal tasks. */
    private record Wake(SessionReader reader) implements Runnable {
        @Override
        public void run() {
            reader.home().execute(reader::lookAgain);
        }
    }

    /**
     * @param loop the loop of the partition
     * @param left number of bytes that still fit into the response
     * @param first true if the response has no records yet, so that one batch is included whatever its size
     * @param record true if the reader has just sent its position (R4.10)
     * @param watch true if the reader is to be notified of changes from now on
     * @param mayPassOver true if the fetch does not wait for the partition if that is paused
     */
    PartitionLook(
            FetchCall fetch,
            FetchSession.Partition partition,
            PartitionLoop loop,
            int left,
            boolean first,
            boolean record,
            boolean watch,
            boolean mayPassOver) {
        super(loop, partition.id());
        this.fetch = fetch;
        this.partition = partition;
        this.want = partition.want();
        this.limit = Math.min(left, want.maxBytes());
        this.first = first;
        this.record = record;
        this.watch = watch;
        this.mayPassOver = mayPassOver;
        this.sentTo = partition.sentTo(fetch.overlaps());
    }

    // ---- on the loop of the connection ----

    /** Must be called before the look runs. */
    void partOf(ParallelRead.LoopVisit ofLoop, boolean mayLackRoom) {
        visit = ofLoop;
        tentative = mayLackRoom;
    }

    FetchSession.Partition partition() {
        return partition;
    }

    boolean tentative() {
        return tentative;
    }

    boolean declined() {
        return declined;
    }

    /** Returns the bytes of records in the outcome. */
    int bytes() {
        return slice == null ? 0 : slice.length();
    }

    /**
     * True if a look with these arguments of the constructor would have had the same outcome. Declined records
     * stay out of a response that has reached its limit.
     */
    boolean holds(int left, boolean firstNow) {
        int allowed = Math.min(left, want.maxBytes());
        if (declined) {
            return fetch.answer().limitReached() && !firstNow;
        } else if (slice == null) {
            return !tooLarge || limit >= allowed && (first || !firstNow);
        }
        boolean fits = slice.length() <= allowed || first && firstNow && limit == allowed;
        return fits && (!more || limit >= allowed);
    }

    /** Enters the outcome into the response. */
    void enter() {
        if (outcome == Outcome.PASSED_OVER) {
            discard();
            partition.pause(resumed ? FetchSession.Pause.ENDED : FetchSession.Pause.LASTS);
            return;
        }
        partition.pause(FetchSession.Pause.NONE);
        if (outcome == Outcome.READ) {
            enterRead();
        } else if (outcome == Outcome.REDIRECTED) {
            fetch.answer().putUrgent(partition, row);
        } else if (base != null) {
            fetch.answer().startsOver(partition, row, base);
        } else {
            fetch.refused(partition, row);
        }
    }

    /** Returns the client id of the request, "" if it has none. */
    private String client() {
        return Objects.requireNonNullElse(fetch.call().header().clientId(), "");
    }

    private void enterRead() {
        if (storeLimit != null) {
            fetch.awaitsStore(host.name(), storeLimit);
        }
        if (settled) {
            fetch.answer().settled();
        }
        if (tooLarge || slice != null && more && !settled) {
            fetch.answer().heldBack(partition);
        }
        if (compacted != null) {
            partition.offers(compacted.bound());
        }
        if (slice != null) {
            partition.readTo(nextOffset);
            fetch.call().stamps().read(host.name().topic(), host.name().partition(), coldIn);
        }
        fetch.answer().found(partition, row, slice, more, added);
        if (row.records() instanceof RegionRecords records) {
            records.answers(want.offset(), nextOffset);
        }
        fetch.reader().session().wasRead(partition, more && slice == null);
        if (more) {
            fetch.reader().session().keepDirty(partition);
        }
    }

    /** Drops the outcome. Unless the read was allowed, the next look reports the position and watches again. */
    void discard() {
        if (slice != null) {
            slice.release();
        } else if (outcome != Outcome.READ) {
            partition.notRecorded();
            partition.notWatched();
        }
    }

    private void resumed() {
        resumed = true;
        fetch.reader().resumed(partition);
    }

    // ---- on the loop of the partition ----

    /** Notes that the reader gets the records of a tentative look. */
    void confirm() {
        host.damage().gave(client(), readFrom());
        if (!fetch.reader().session().isFollower()) {
            host.reads().sent(bytes());
        }
    }

    private long readFrom() {
        return Math.max(want.offset(), continuesAt);
    }

    @Override
    void notHosted() {
        refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, -1, -1);
    }

    @Override
    void hosted(PartitionHost found) {
        if (mayPassOver && found.paused() && !found.failed()) {
            found.afterPause(() -> fetch.home().execute(this::resumed));
            end(Outcome.PASSED_OVER, null);
            return;
        }
        if (found.opensLate()) {
            // The other partitions of the fetch would wait too, and with them the acks of their producers.
            notHosted();
            return;
        }
        host = found;
        added = adds();
        if (partition.meetsAnother(host.incarnation) || watch) {
            // Must precede the read, so that no later change is missed.
            host.receive(new ReplicaEvent.Watch(
                    fetch.reader().token(), fetch.reader().session().isFollower()));
        }
        // A follower whose records are on their way or unsynced repeats its offset without having refused them.
        if (record && sentTo <= want.offset()) {
            host.damage().asked(client(), want.offset());
        }
        long began = fetch.call().allowance().workBegins();
        host.reads().read(request(), limit, first, this);
        fetch.call().allowance().workEnds(began);
    }

    private boolean adds() {
        PartitionState state = fetch.reader().session().isFollower() ? host.state() : null;
        return state != null && state.adding().contains(fetch.request().replicaId());
    }

    private Fetch request() {
        FetchSession session = fetch.reader().session();
        FetchRequest request = fetch.request();
        if (session.isFollower()) {
            return new Fetch.OfFollower(
                    request.replicaId(),
                    want.leaderEpoch(),
                    want.offset(),
                    want.lastFetchedEpoch(),
                    want.logStart(),
                    want.settledTo(),
                    session.clock(),
                    record,
                    sentTo,
                    want.fetchesAhead());
        }
        return new Fetch.OfConsumer(
                want.leaderEpoch(),
                want.offset(),
                want.lastFetchedEpoch(),
                request.isolationLevel() == IsolationLevel.READ_COMMITTED,
                fetch.rack(),
                request.version() >= FetchCall.FROM_FOLLOWERS_VERSION,
                request.replicaId() == FetchRequest.DEBUGGING_CONSUMER_ID);
    }

    @Override
    public void settled() {
        settled = true;
    }

    @Override
    public void endsAt(long offset) {
        nextOffset = offset;
    }

    @Override
    public void continuesAt(long offset) {
        continuesAt = offset;
    }

    @Override
    public void cold(Path directory) {
        coldIn = directory;
    }

    @Override
    public Runnable awaitsStore(String limit) {
        storeLimit = limit;
        return new Wake(fetch.reader());
    }

    @Override
    public boolean sendsAll() {
        return !tentative;
    }

    @Override
    public boolean declinesCostlyRead() {
        declined = tentative;
        return declined;
    }

    @Override
    public void batchTooLarge() {
        tooLarge = true;
    }

    @Override
    public void compacted(CompactedTo told) {
        compacted = fetch.request().version() >= CompactionFields.FIRST_VERSION ? told : null;
    }

    @Override
    public void backlog(long bytes) {
        backlog = fetch.request().version() >= CompactionFields.FIRST_VERSION ? bytes : 0;
    }

    @Override
    public void readCommitted(
            FileSlice slice,
            boolean more,
            long highWatermark,
            long stableOffset,
            long logStart,
            List<AbortedTransaction> aborted) {
        this.slice = slice;
        this.more = more;
        if (slice != null && !tentative) {
            host.damage().gave(client(), readFrom());
        }
        FetchResponseData.PartitionData row = FetchAnswer.row(partition, Errors.NONE, highWatermark, logStart);
        row.setLastStableOffset(stableOffset);
        if (compacted != null) {
            CompactionFields.add(row, compacted);
        }
        if (backlog > 0) {
            BacklogField.add(row, backlog);
        }
        if (continuesAt > 0) {
            OverlapFields.addOffset(row, continuesAt);
        }
        for (int i = 0; i < aborted.size(); i++) {
            row.abortedTransactions()
                    .add(new FetchResponseData.AbortedTransaction()
                            .setProducerId(aborted.get(i).producerId())
                            .setFirstOffset(aborted.get(i).firstOffset()));
        }
        end(Outcome.READ, row);
    }

    @Override
    public void diverges(int epoch, long endOffset, long highWatermark, long logStart) {
        FetchResponseData.PartitionData row = row(Errors.NONE, highWatermark, logStart)
                .setDivergingEpoch(
                        new FetchResponseData.EpochEndOffset().setEpoch(epoch).setEndOffset(endOffset));
        end(Outcome.REDIRECTED, row);
    }

    @Override
    public void elsewhere(int replica, long highWatermark, long logStart) {
        FetchResponseData.PartitionData row =
                row(Errors.NONE, highWatermark, logStart).setPreferredReadReplica(replica);
        end(Outcome.REDIRECTED, row);
    }

    @Override
    public void refused(ErrorCode error, long highWatermark, long logStart) {
        Errors code = Errors.forCode(error.clientCode());
        boolean known = code != Errors.KAFKA_STORAGE_ERROR || fetch.request().version() >= STORAGE_ERROR_VERSION;
        FetchResponseData.PartitionData row =
                row(known ? code : Errors.NOT_LEADER_OR_FOLLOWER, highWatermark, logStart);
        if (code == Errors.OFFSET_MOVED_TO_TIERED_STORAGE) {
            base = host.log().base().orElseThrow();
        }
        // Clients repeat a failed fetch at once, so an error of the store does not end the wait.
        more = base == null && storeLimit != null;
        end(more ? Outcome.READ : Outcome.REFUSED, row);
    }

    private void end(Outcome found, FetchResponseData.PartitionData foundRow) {
        outcome = found;
        row = foundRow;
        if (visit != null) {
            visit.lookEnded();
        } else if (loop().sharesThreadWith(fetch.home())) {
            fetch.receive(this);
        } else {
            fetch.home().execute(new Runnable() {
                @Override
                public void run() {
                    fetch.receive(PartitionLook.this);
                }
            });
        }
    }

    /** Creates the row of an outcome without records. Called on the partition loop. */
    private FetchResponseData.PartitionData row(Errors error, long highWatermark, long logStart) {
        return FetchAnswer.row(partition, error, highWatermark, logStart)
                .setLastStableOffset(highWatermark < 0 ? -1 : host.stableOffset());
    }
}
