package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.CompactedTo;
import io.tidemark.broker.core.replica.Effects;
import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.replica.ReadVerdict;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.latency.Cause;
import io.tidemark.broker.partition.remote.RemoteLog;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.broker.partition.traffic.ReplicationQuotas;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.broker.storage.directory.LogDirectory;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.io.DamagedLogException;
import io.tidemark.broker.storage.io.IncompleteIndexException;
import io.tidemark.broker.storage.log.AbortedTransactions;
import io.tidemark.broker.storage.log.CleanedLog;
import io.tidemark.broker.storage.log.LogTransactions;
import io.tidemark.broker.storage.log.ReadResult;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One read of a partition. First the replica decides whether the read is allowed. A follower's fetch can change the
 * state of the replica, so the effects of that are carried out next. Then the log is read and the sink receives the
 * result.
 */
final class Read extends Work {
    private final OpenPartition partition;
    private final DamageWatch damage;
    /** Null if the read was allowed from the start. */
    private final Fetch fetch;

    private final int maxBytes;
    private final boolean atLeastOneBatch;
    private final ReadSink sink;
    private ReadVerdict verdict;

    /** Moves on if compaction has removed the records at the offset that a consumer has asked for. */
    private long offset;
    /** Why the records could not be loaded into memory; null if nothing went wrong. */
    private Throwable coldProblem;
    /** The log's directory when a reader thread began. A problem there says nothing about the target of a move. */
    private LogDirectory readIn;

    /** Reads at most {@code maxBytes}, or one larger batch if {@code atLeastOneBatch} is set. */
    Read(
            OpenPartition partition,
            DamageWatch damage,
            Fetch fetch,
            int maxBytes,
            boolean atLeastOneBatch,
            ReadSink sink) {
        this.partition = partition;
        this.damage = damage;
        this.fetch = fetch;
        this.offset = fetch.offset();
        this.maxBytes = maxBytes;
        this.atLeastOneBatch = atLeastOneBatch;
        this.sink = sink;
    }

    /** A read by this broker itself, which is allowed without asking the replica. */
    Read(
            OpenPartition partition,
            DamageWatch damage,
            long offset,
            int maxBytes,
            ReadSink sink,
            ReadVerdict.Allowed allowed) {
        this.partition = partition;
        this.damage = damage;
        this.fetch = null;
        this.offset = offset;
        this.maxBytes = maxBytes;
        this.atLeastOneBatch = true;
        this.sink = sink;
        this.verdict = allowed;
    }

    @Override
    public ReplicaEvent run() {
        if (verdict == null) {
            partition.countForTopic(Counted.FETCH_REQUESTS, sink.isFetch() ? 1 : 0);
            if (fetch instanceof Fetch.OfFollower follower) {
                partition.noteAwaited(follower.replicaId());
                partition.stamper.fetched(follower.replicaId(), offset, System::nanoTime);
            }
            Effects effects = new Effects();
            verdict = partition.replica().read(partition.loop().now(), fetch, effects);
            // A consumer's fetch changes nothing in the replica, so its next deadline need not be computed again.
            if (fetch instanceof Fetch.OfFollower) {
                partition.want(effects);
            }
            if (verdict instanceof ReadVerdict.Continues continues && streams(continues.allowed())) {
                offset = continues.from();
                verdict = continues.allowed();
                sink.continuesAt(offset);
            }
        }
        return null;
    }

    /**
     * True if a follower may get further records before it has confirmed the last ones (RK11). One that is throttled, or
     * syncs each write without fetching ahead (B50), leaves its session between two answers and would drop them.
     */
    private boolean streams(ReadVerdict.Allowed allowed) {
        boolean ahead = fetch instanceof Fetch.OfFollower follower && follower.ahead();
        return !allowed.mayWait()
                && (ahead || !partition.settings().log().disk().synced());
    }

    @Override
    public void end() {
        if (coldProblem != null && readIn == partition.directory()) {
            partition.work().fail(coldProblem);
        }
        if (partition.work().stopped()) {
            refuse();
        } else if (verdict instanceof ReadVerdict.Allowed allowed) {
            perform(allowed);
        } else if (verdict instanceof ReadVerdict.Continues waits) {
            offset = waits.allowed().limit();
            nothing(waits.allowed());
        } else {
            turnAway();
        }
    }

    @Override
    public void refuse() {
        sink.refused(ErrorCode.KAFKA_STORAGE_ERROR, -1, -1);
    }

    @Override
    public long readsAt() {
        return offset;
    }

    private void perform(ReadVerdict.Allowed allowed) {
        long nowMs = partition.loop().now().ms();
        ReplicationQuota quota = quotaFor(allowed);
        if (quota != null && (!quota.open(nowMs) || offset < allowed.limit() && sink.declinesCostlyRead())) {
            nothing(allowed);
            return;
        }
        if (RemoteReads.isCold(partition, fetch, offset)) {
            askStore(allowed);
            return;
        }
        ReadResult result;
        try {
            // A truncation or a rebuild may have lowered the last stable offset since a repeated read was allowed.
            result = read(
                    committed() ? Math.min(allowed.limit(), partition.replica().stableOffset()) : allowed.limit());
        } catch (DamagedLogException e) {
            damage.met(offset);
            damaged(allowed);
            return;
        } catch (IOException | RuntimeException e) {
            partition.work().fail(e);
            refuse();
            return;
        }
        if (result instanceof ReadResult.Slice read) {
            if (quota != null) {
                quota.moved(read.slice().length(), nowMs);
            }
            if (committed()) {
                findAborted(read, allowed);
            } else {
                give(read, allowed, List.of());
            }
        } else if (result instanceof ReadResult.Cold cold) {
            if (sink.declinesCostlyRead()) {
                nothing(allowed);
            } else {
                warm(cold.warm());
            }
        } else if (result instanceof ReadResult.Damaged) {
            damaged(allowed);
        } else if (result instanceof ReadResult.OutOfRange range) {
            sink.refused(ErrorCode.OFFSET_OUT_OF_RANGE, allowed.highWatermark(), range.logStart());
        } else {
            nothingFits(allowed);
        }
    }

    void give(ReadResult.Slice read, ReadVerdict.Allowed allowed, List<AbortedTransaction> aborted) {
        if (fetch instanceof Fetch.OfConsumer && sink.sendsAll()) {
            partition.countForTopic(Counted.BYTES_OUT, read.slice().length());
        }
        boolean more = read.nextOffset() < allowed.limit();
        // G3.5: a repair has no use for the stable offset, and learns in its place how far this log is compacted.
        long stable = forRepair() ? compaction().completeFrom() : allowed.stableOffset();
        sink.endsAt(read.nextOffset());
        if (read.settled()) {
            sink.settled();
        }
        tellCompaction();
        if (fetch instanceof Fetch.OfFollower && allowed.mayWait()) {
            sink.backlog(partition.log().bytesBehind(read.slice()));
        }
        if (aborted.isEmpty()) {
            sink.read(read.slice(), more, highWatermark(allowed), stable, allowed.logStart());
        } else {
            sink.readCommitted(read.slice(), more, highWatermark(allowed), stable, allowed.logStart(), aborted);
        }
    }

    // ---- records in the cold tier ----

    /** Only consumers and repairs read from the store. A follower starts over at its next fetch (H10). */
    private void askStore(ReadVerdict.Allowed allowed) {
        if (!(fetch instanceof Fetch.OfConsumer) || offset >= allowed.limit() || sink.declinesCostlyRead()) {
            nothing(allowed);
        } else {
            RemoteLog.Query query = new RemoteLog.Query(
                    offset, allowed.limit(), maxBytes, atLeastOneBatch, !forRepair(), sink.isFetch());
            partition.remote().fromStore(this, query, allowed, sink);
        }
    }

    /** Repeats the read at a later offset, because compaction has removed the records before it. */
    void continueAt(long nextOffset) {
        offset = nextOffset;
        partition.loop().post(() -> repeat(null));
    }

    // ---- read_committed ----

    boolean committed() {
        return fetch instanceof Fetch.OfConsumer consumer && consumer.committed();
    }

    /** T3.12, G3.12: gives the batches with their aborted transactions, unless damage hides the outcome of one. */
    private void findAborted(ReadResult.Slice read, ReadVerdict.Allowed allowed) {
        LogTransactions transactions = partition.log().transactions();
        long damagedAt = transactions.damageAffecting(offset, read.nextOffset());
        if (damagedAt >= 0) {
            read.slice().release();
            sink.refused(partition.replica().errorAtDamage(damagedAt), allowed.highWatermark(), allowed.logStart());
        } else if (transactions.aborted().inMemory(offset)) {
            give(read, allowed, transactions.aborted().recentBetween(offset, read.nextOffset()));
        } else {
            searchIndex(read, allowed, transactions);
        }
    }

    /** Searches on another thread. The read is repeated if the transactions are replaced or the log moves meanwhile. */
    private void searchIndex(ReadResult.Slice read, ReadVerdict.Allowed allowed, LogTransactions searched) {
        AbortedTransactions list = searched.aborted().copy();
        List<AbortedTransaction> found = new ArrayList<>();
        readIn = partition.directory();
        partition.read(
                () -> found.addAll(list.between(offset, read.nextOffset())),
                problem -> partition
                        .work()
                        .run(
                                () -> {
                                    if (problem == null
                                            && readIn == partition.directory()
                                            && partition.log().transactions() == searched) {
                                        give(read, allowed, found);
                                    } else {
                                        read.slice().release();
                                        TransactionRebuild.ifIndexLacksAny(partition, damage);
                                        repeat(problem instanceof IncompleteIndexException ? null : problem);
                                    }
                                },
                                () -> {
                                    read.slice().release();
                                    refuse();
                                }));
    }

    private boolean forRepair() {
        return fetch instanceof Fetch.OfConsumer consumer && consumer.forRepair();
    }

    private ReadResult read(long limit) throws IOException {
        while (true) {
            ReadResult result = partition
                    .log()
                    .read(offset, limit, maxBytes, atLeastOneBatch, fetch instanceof Fetch.OfConsumer && !forRepair());
            if (!(result instanceof ReadResult.Skipped skipped)) {
                return result;
            }
            offset = skipped.nextOffset();
        }
    }

    /**
     * G1.37: a follower learns from the high watermark how far the batches may be compacted. That of a new leader can
     * be lower for a moment, although everything that was compacted is committed.
     */
    private long highWatermark(ReadVerdict.Allowed allowed) {
        return fetch instanceof Fetch.OfFollower
                ? Math.max(allowed.highWatermark(), partition.log().cleaned().completeFrom())
                : allowed.highWatermark();
    }

    /** R4.23: the quota that limits this read, null if none does. */
    private ReplicationQuota quotaFor(ReadVerdict.Allowed allowed) {
        if (!allowed.mayWait()
                || !(fetch instanceof Fetch.OfFollower follower)
                || !partition
                        .replica()
                        .paces(follower.replicaId(), offset, partition.loop().now())) {
            return null;
        }
        ReplicationQuotas quotas = partition.loop().ports().quotas();
        if (partition.replica().state().isPacedTo(follower.replicaId())) {
            return quotas.movesOut();
        }
        return partition.settings().leaderThrottled().contains(partition.id().partition()) ? quotas.leader() : null;
    }

    /** Loads the records into memory on another thread, and then repeats the read. */
    private void warm(Runnable warm) {
        readIn = partition.directory();
        sink.cold(readIn.path());
        partition.read(partition.timed(Cause.COLD_READ, warm::run), this::repeat);
    }

    private void repeat(Throwable problem) {
        coldProblem = problem;
        partition.work().add(this);
    }

    /** G1.31: called in the turn of the read, so that the offsets are true of its batches. */
    private void tellCompaction() {
        if ((fetch instanceof Fetch.OfFollower || forRepair()) && compaction().completeFrom() > 0) {
            sink.compacted(compaction());
        }
    }

    /** Says how far the records at the offset are compacted. The cold tier has no other copy to wait for (H21). */
    private CompactedTo compaction() {
        if (forRepair() && RemoteReads.isCold(partition, fetch, offset)) {
            TierPointer pointer = partition.pointer();
            return new CompactedTo(
                    partition.replica().coldCompleteFrom(pointer),
                    pointer.settlement(),
                    pointer.settlement().settledTo());
        }
        CleanedLog cleaned = partition.log().cleaned();
        return cleaned.completeFrom() == 0
                ? CompactedTo.NOTHING
                : new CompactedTo(
                        cleaned.completeFrom(),
                        cleaned.settlement(),
                        partition.replica().settledBound().offset());
    }

    void nothingFits(ReadVerdict.Allowed allowed) {
        if (offset < allowed.limit()) {
            sink.batchTooLarge();
        }
        nothing(allowed);
    }

    void nothing(ReadVerdict.Allowed allowed) {
        tellCompaction();
        sink.read(null, offset < allowed.limit(), allowed.highWatermark(), allowed.stableOffset(), allowed.logStart());
    }

    private void damaged(ReadVerdict.Allowed allowed) {
        sink.refused(partition.replica().errorAtDamage(offset), allowed.highWatermark(), allowed.logStart());
    }

    /** Tells the sink why nothing is read. */
    private void turnAway() {
        if (verdict instanceof ReadVerdict.Refused refused) {
            partition.countForTopic(Counted.FAILED_FETCHES, sink.isFetch() ? 1 : 0);
            sink.refused(refused.error(), refused.highWatermark(), refused.logStart());
        } else if (verdict instanceof ReadVerdict.Diverges diverges) {
            sink.diverges(diverges.epoch(), diverges.endOffset(), diverges.highWatermark(), diverges.logStart());
        } else if (verdict instanceof ReadVerdict.Elsewhere elsewhere) {
            sink.elsewhere(elsewhere.replica(), elsewhere.highWatermark(), elsewhere.logStart());
        } else {
            throw new IllegalStateException("this may be read: " + verdict);
        }
    }
}
