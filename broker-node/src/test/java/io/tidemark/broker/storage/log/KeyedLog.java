package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.compaction.Backlog;
import io.tidemark.broker.storage.compaction.Round;
import io.tidemark.broker.storage.directory.DiskRoom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Writes keyed records to a log, compacts it, and reads it with Kafka's own classes. */
public record KeyedLog(SegmentLog log) {
    /** Returns a record for {@code KEY=VALUE}, a tombstone for {@code KEY}, and one without a key for {@code =VALUE}. */
    static SimpleRecord record(long timestamp, String text) {
        String[] parts = text.split("=");
        return new SimpleRecord(
                timestamp,
                parts[0].isEmpty() ? null : Utils.utf8(parts[0]),
                parts.length < 2 ? null : Utils.utf8(parts[1]),
                new Header[] {new RecordHeader("h", Utils.utf8(text))});
    }

    /** Appends a batch for each text, whose records are separated by blanks and have their offsets as timestamps. */
    KeyedLog write(int epoch, String... batches) throws IOException {
        for (String batch : batches) {
            append(MemoryRecords.withRecords(log.logEndOffset(), Compression.NONE, epoch, records(batch))
                    .buffer());
        }
        return this;
    }

    SimpleRecord[] records(String batch) {
        String[] texts = batch.split(" ");
        return IntStream.range(0, texts.length)
                .mapToObj(i -> record(log.logEndOffset() + i, texts[i]))
                .toArray(SimpleRecord[]::new);
    }

    public void append(ByteBuffer batch) throws IOException {
        int epoch = BatchHeader.read(batch, 0).leaderEpoch();
        log.persistEpochs(log.epochs().assign(epoch, log.logEndOffset()));
        log.stage(batch, epoch);
        log.write();
    }

    /** Rolls and syncs, so that all records can be compacted. */
    KeyedLog seal() throws IOException {
        log.roll();
        log.flushNow();
        return this;
    }

    int compact() throws IOException {
        return compact(Long.MAX_VALUE, 128 << 20);
    }

    /** Runs rounds until nothing is dirty, and returns their number. */
    int compact(long highWatermark, long tableBytes) throws IOException {
        for (int rounds = 0; ; rounds++) {
            SealedLog sealed = log.sealed(highWatermark);
            Backlog backlog = Backlog.of(sealed, 0);
            if (backlog.dirtyBytes() == 0) {
                return rounds;
            }
            Round round = new Round(sealed, backlog, new DiskRoom(0), tableBytes, new Random(rounds));
            run(round, sealed);
        }
    }

    /** Runs one round that settles the log, if all replicas are settled up to the bound, at that time. */
    KeyedLog settle(long bound, long nowMs) throws IOException {
        SealedLog sealed = settling(bound, nowMs);
        run(new Round(sealed, Backlog.of(sealed, nowMs), new DiskRoom(0), 1 << 20, new Random(1)), sealed);
        return this;
    }

    SealedLog settling(long bound, long nowMs) {
        SealedLog sealed = log.sealed(Long.MAX_VALUE);
        log.cleaned().allowSettling(sealed, bound, nowMs, 0);
        return sealed;
    }

    private void run(Round round, SealedLog sealed) throws IOException {
        while (!round.done()) {
            NewSegment finished = round.work(100);
            if (finished != null) {
                SegmentSwap swap =
                        log.cleaned().swap(finished, round.completeFrom()).orElseThrow();
                swap.run();
                log.cleaned().completed(swap, Runnable::run);
            }
        }
        RoundResult result = round.result();
        if (log.cleaned().roundEnded(sealed, result)) {
            log.cleaned().settle(result);
        }
    }

    ReadResult read(long offset, boolean consumer) throws IOException {
        ReadResult result = log.read(offset, Long.MAX_VALUE, 1 << 20, true, consumer);
        if (result instanceof ReadResult.Cold cold) {
            cold.warm().run();
            return read(offset, consumer);
        }
        return result instanceof ReadResult.Skipped skipped ? read(skipped.nextOffset(), consumer) : result;
    }

    /** Returns all batches, and fails unless each is valid and begins where the one before ends (G1.20). */
    List<RecordBatch> batches() throws IOException {
        List<RecordBatch> batches = new ArrayList<>();
        long next = log.logStartOffset();
        while (next < log.logEndOffset()) {
            ReadResult.Slice slice = (ReadResult.Slice) read(next, false);
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(LogRig.bytes(slice)).batches()) {
                batch.ensureValid();
                assertThat(batch.baseOffset()).isEqualTo(next);
                assertThat(List.of(log.epochs().epochAt(next), log.epochs().epochAt(batch.lastOffset())))
                        .as("G1.15")
                        .containsOnly(batch.partitionLeaderEpoch());
                batches.add(batch);
                next = batch.nextOffset();
            }
            slice.slice().release();
        }
        return batches;
    }

    /** Describes each record, markers too, as in {@code 2:a=1}. */
    List<String> records() throws IOException {
        List<String> records = new ArrayList<>();
        batches().forEach(batch -> batch.forEach(record -> records.add(words(record))));
        return records;
    }

    /** Describes each batch as in {@code 0-3 2:a=1 3:b}: its offsets, and its records with theirs. */
    List<String> shape() throws IOException {
        return batches().stream().map(KeyedLog::shape).toList();
    }

    static String shape(RecordBatch batch) {
        StringBuilder text = new StringBuilder(batch.baseOffset() + "-" + batch.lastOffset());
        batch.forEach(record -> text.append(' ').append(words(record)));
        return text.toString();
    }

    static String words(Record record) {
        return record.offset() + ":" + (record.hasKey() ? Utils.utf8(record.key()) : "")
                + (record.hasValue() ? "=" + Utils.utf8(record.value()) : "");
    }

    /** Describes everything that a consumer sees of each record. */
    static List<String> seen(Iterable<? extends RecordBatch> batches) {
        List<String> seen = new ArrayList<>();
        batches.forEach(batch -> batch.forEach(record -> seen.add(words(record) + " " + batch.timestampType() + " "
                + record.timestamp() + " " + Arrays.toString(record.headers()))));
        return seen;
    }
}
