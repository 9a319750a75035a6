package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.io.IncompleteIndexException;
import io.tidemark.broker.storage.scrub.Copy;
import io.tidemark.broker.storage.scrub.SegmentRepair;
import io.tidemark.model.Settlement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A log with transactions on a simulated disk, which tests write in words and read like a consumer. */
final class TransactionalLog {
    static final Path DIRECTORY = Path.of("/t-3");
    private static final LogSettings SETTINGS = CrashRig.SETTINGS.withRetention(-1, -1);

    final SimDisk disk;
    final MemoryOffsetIndex index = new MemoryOffsetIndex();
    SegmentLog log;

    TransactionalLog(long seed) throws IOException {
        disk = new SimDisk(new Random(seed));
        disk.createDirectory(DIRECTORY);
        open(LogRig.NEW);
    }

    void open(LogRecovery.Known known) throws IOException {
        log = LogRecovery.open(disk, index, LogRig.ID, DIRECTORY, SETTINGS, known, (synced, end) -> {})
                .log();
    }

    /** How a run of the broker ends. */
    enum Stop {
        ORDERLY,
        KILLED,
        POWER_LOST,
        INDEX_DELETED
    }

    /** Ends the process and starts it again with this checkpoint of the high watermark. */
    void restart(Stop stop, long highWatermark) throws IOException {
        boolean clean = stop == Stop.ORDERLY || stop == Stop.INDEX_DELETED;
        if (clean) {
            log.close();
            index.flush();
        }
        if (stop == Stop.POWER_LOST) {
            disk.losePower();
        } else if (stop == Stop.INDEX_DELETED) {
            loseIndex();
        }
        index.crash();
        boolean sameBoot = stop != Stop.POWER_LOST;
        open(new LogRecovery.Known(clean, sameBoot, highWatermark, log.logStartOffset(), log.recoveryPoint()));
    }

    void loseIndex() {
        index.deleteLog(LogRig.ID);
    }

    KeyedLog keyed() {
        return new KeyedLog(log);
    }

    /**
     * Carries out steps that are separated by semicolons: {@code 7:a=1 b=2} is a batch in the transaction of producer
     * 7, {@code 7:commit} and {@code 7:abort} are markers, {@code a=1} has no producer, and {@code seal} rolls and
     * syncs.
     */
    TransactionalLog write(String steps) throws IOException {
        for (String step : steps.split("; *")) {
            if (step.equals("seal")) {
                keyed().seal();
            } else {
                keyed().append(batch(step));
            }
        }
        return this;
    }

    /** Returns the batch for one step of {@link #write}, at the log end offset. */
    ByteBuffer batch(String step) {
        long base = log.logEndOffset();
        String[] parts = step.split(":");
        if (parts.length == 1) {
            return MemoryRecords.withRecords(base, Compression.NONE, 0, keyed().records(step))
                    .buffer();
        }
        long producer = Long.parseLong(parts[0]);
        if (parts[1].equals("commit") || parts[1].equals("abort")) {
            return Batches.marker(base, 0, producer, 0, parts[1].equals("commit"), 0);
        }
        int sequence = log.producers().get(producer).lastSequence() + 1;
        return MemoryRecords.withTransactionalRecords(
                        base, Compression.NONE, producer, (short) 0, sequence, 0, keyed().records(parts[1]))
                .buffer();
    }

    /** Appends the next batch of the leader like a follower; it must begin at the log end offset or before. */
    void copyBatchFrom(TransactionalLog leader) throws IOException {
        CleanedLog cleaned = log.cleaned();
        CleanedLog told = leader.log.cleaned();
        if (told.settlement().settledTo() > log.logEndOffset()) {
            Settlement settlement =
                    cleaned.settlement().copying(told.settlement(), log.logStartOffset(), log.logEndOffset());
            if (settlement == null) {
                log.truncation().fullyAndStartAt(0);
                return;
            }
            cleaned.completeFrom(log.logEndOffset(), told.completeFrom());
            cleaned.copies(settlement);
        }
        ByteBuffer bytes = leader.copy(log.logEndOffset()).batches();
        BatchHeader header = BatchHeader.read(bytes, 0);
        ByteBuffer batch = bytes.slice(0, header.sizeInBytes());
        keyed().append(
                        header.baseOffset() == log.logEndOffset()
                                ? batch
                                : BatchBuilder.rest(batch, log.logEndOffset()));
        log.closeForgottenTransactions(0);
    }

    long stableOffset(long highWatermark) {
        return Math.min(highWatermark, log.transactions().firstUnstable(highWatermark));
    }

    /** The aborted transactions of a fetch, as {@code PRODUCER@FIRST}. Rebuilds a lost index like a partition. */
    List<String> aborted(long from, long to) throws IOException {
        return search(from, to).stream()
                .map(one -> one.producerId() + "@" + one.firstOffset())
                .toList();
    }

    private List<AbortedTransaction> search(long from, long to) throws IOException {
        AbortedTransactions aborted = log.transactions().aborted();
        try {
            return aborted.inMemory(from) ? aborted.recentBetween(from, to) : aborted.between(from, to);
        } catch (IncompleteIndexException e) {
            log.rebuildTransactions();
            return log.transactions().aborted().between(from, to);
        }
    }

    /** The records that a read_committed consumer gets from the log start offset on, if all batches are replicated. */
    List<String> committed() throws IOException {
        List<String> records = new ArrayList<>();
        long offset = log.logStartOffset();
        while (offset < stableOffset(log.logEndOffset())) {
            ReadResult.Slice slice = (ReadResult.Slice) keyed().read(offset, true);
            long to = Math.min(slice.nextOffset(), stableOffset(log.logEndOffset()));
            consume(LogRig.bytes(slice), to, new ArrayList<>(search(offset, to)), records);
            slice.slice().release();
            offset = slice.nextOffset();
        }
        return records;
    }

    /** A consumer drops the batches of a producer from the first offset in the list up to its next ABORT marker. */
    private static void consume(ByteBuffer bytes, long to, List<AbortedTransaction> aborted, List<String> records) {
        Set<Long> dropped = new HashSet<>();
        for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
            List<AbortedTransaction> begun = aborted.stream()
                    .filter(one -> one.firstOffset() <= batch.lastOffset())
                    .toList();
            aborted.removeAll(begun);
            begun.forEach(one -> dropped.add(one.producerId()));
            if (batch.isControlBatch()) {
                if (ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.ABORT) {
                    dropped.remove(batch.producerId());
                }
            } else if (batch.baseOffset() < to && !(batch.isTransactional() && dropped.contains(batch.producerId()))) {
                batch.forEach(record -> records.add(KeyedLog.words(record)));
            }
        }
    }

    // ---- damage ----

    /** Flips a bit in the checksum of the batch that begins at this offset. */
    void damage(long offset) throws IOException {
        BatchCursor.Batch batch = new BatchCursor(log.segments(), offset).next();
        disk.flip(batch.segment(), batch.position() + 18);
    }

    /** Finds the damage in the segment with this offset. */
    void scrub(long offset) throws IOException {
        BatchCheck check = log.damage().check(offset).ofWholeSegment();
        check.run();
        log.damage().completed(check);
    }

    Copy copy(long offset) throws IOException {
        ReadResult.Slice slice = (ReadResult.Slice) keyed().read(offset, false);
        ByteBuffer bytes = LogRig.bytes(slice);
        slice.slice().release();
        return new Copy(
                bytes,
                slice.nextOffset(),
                log.cleaned().completeFrom(),
                log.cleaned().settlement());
    }

    /** Offers something for the offset that a repair wants. */
    interface Source {
        void offer(SegmentRepair repair) throws IOException;
    }

    void repairFrom(TransactionalLog other) throws IOException {
        repair(repair -> repair.take(other.copy(repair.wanted())));
    }

    /** Writes the first damaged segment anew. */
    void repair(Source source) throws IOException {
        SealedLog sealed = log.sealedForRepair(Long.MAX_VALUE);
        SealedSegment damaged = sealed.segments().stream()
                .filter(SealedSegment::damaged)
                .findFirst()
                .orElseThrow();
        SegmentRepair repair = new SegmentRepair(
                sealed, damaged, log.logStartOffset(), log.cleaned().completeFrom() > 0);
        while (repair.wanted() >= 0) {
            source.offer(repair);
        }
        SegmentSwap swap =
                log.cleaned().swap(repair.finish(), repair.cleanedTo()).orElseThrow();
        swap.run();
        log.cleaned().completed(swap, Runnable::run);
        repair.close();
    }
}
