package io.tidemark.broker.coordinator.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.broker.core.share.RecordState;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.RecordCursor;
import io.tidemark.broker.storage.log.SliceBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Builds one record batch for a group's dead-letter topic, in Kafka's format (Q6.6). It has one letter for each record
 * of the given ranges, from the first on, as far as they fit. {@link DeadLetters} fills it on a reader thread.
 */
final class LetterBatch {
    /** No further letter is added to a batch of this size. */
    static final int USUAL_BYTES = 1 << 20;

    /** The most headers that a batch copies. Each takes over 100 bytes of heap, and may take only two in its record. */
    static final int MOST_HEADERS = 50_000;

    private static final String HEADER_PREFIX = "__dlq.errors.";

    private final String group;
    private final LogName source;
    private final List<Run> runs;
    private final int maxBytes;
    private final long nowMs;
    private final List<SimpleRecord> letters = new ArrayList<>();
    private long bytes = BatchHeader.SIZE;
    /** The position in {@link #runs} of the range that is being added. */
    private int index;

    private int copiedHeaders;
    private long next;
    private boolean full;

    /** @param maxBytes the {@code max.message.bytes} of the letters' topic */
    LetterBatch(String group, LogName source, List<Run> runs, int maxBytes, long nowMs) {
        this.nowMs = nowMs;
        this.group = group;
        this.source = source;
        this.runs = runs;
        this.maxBytes = maxBytes;
        this.next = runs.get(0).first();
    }

    /** The records of the runs below this offset have their letters. */
    long next() {
        return next;
    }

    int size() {
        return letters.size();
    }

    MemoryRecords records() {
        return MemoryRecords.withRecords(Compression.NONE, letters.toArray(SimpleRecord[]::new));
    }

    /** Adds letters that have only headers, for the records below the offset. */
    void addBelow(long offset) {
        while (!full && next < offset) {
            add(null);
        }
    }

    /** Adds letters with copies of the slice's records, up to a damaged batch. Compaction may have removed some. */
    void addCopies(FileSlice slice) throws IOException {
        SliceBatches walk = new SliceBatches(slice);
        for (SliceBatches.Placed batch = walk.next(); batch != null && !full; batch = walk.next()) {
            addBelow(batch.header().baseOffset());
            if (next <= batch.header().lastOffset()) {
                addCopies(batch.header(), SliceBatches.bytes(slice, batch));
                addBelow(batch.header().nextOffset());
            }
        }
    }

    private void addCopies(BatchHeader header, ByteBuffer batch) throws IOException {
        RecordCursor records = new RecordCursor();
        if (!records.open(header, batch, 0)) {
            return; // Unpacked, it could fill the heap.
        }
        while (!full && records.next()) {
            addBelow(Math.min(records.offset(), header.nextOffset()));
            if (!full && records.offset() == next) {
                addCopy(records);
            }
        }
    }

    private void addCopy(RecordCursor record) {
        int headers = record.contentLength() > maxBytes ? -1 : record.headerCount();
        if (headers < 0 || headers > MOST_HEADERS) {
            add(null);
        } else if (copiedHeaders + headers > MOST_HEADERS) {
            full = true;
        } else {
            copiedHeaders += headers;
            add(DefaultRecord.readFrom(record.copy(), 0, 0, RecordBatch.NO_SEQUENCE, null));
        }
    }

    /** A record that is too large for the topic gets a letter without its copy. */
    private void add(Record original) {
        SimpleRecord letter = letter(original);
        if (BatchHeader.SIZE + sizeOf(letter) > maxBytes) {
            letter = letter(null);
        }
        full = !letters.isEmpty() && bytes + sizeOf(letter) > Math.min(maxBytes, USUAL_BYTES);
        if (full) {
            return;
        }
        bytes += sizeOf(letter);
        letters.add(letter);
        next++;
        if (next > runs.get(index).last()) {
            full = ++index == runs.size();
            next = full ? next : runs.get(index).first();
        }
    }

    private int sizeOf(SimpleRecord letter) {
        return DefaultRecord.sizeInBytes(letters.size(), 0, letter.key(), letter.value(), letter.headers());
    }

    /** @param original null for a letter without a copy */
    private SimpleRecord letter(Record original) {
        Run run = runs.get(index);
        List<Header> headers = new ArrayList<>(original == null ? List.of() : Arrays.asList(original.headers()));
        // Programs send letters back to the topic that a header names, so a producer must not be able to set one.
        headers.removeIf(header -> header.key().startsWith(HEADER_PREFIX));
        headers.add(header("topic", source.topic()));
        headers.add(header("partition", source.partition()));
        headers.add(header("offset", next));
        headers.add(header("group", group));
        headers.add(header("delivery.count", run.deliveries()));
        // Programs compare these texts with those of Kafka.
        headers.add(header(
                "message",
                run.state() == RecordState.REJECTED
                        ? "Offset rejected by client."
                        : "Offset delivery count exceeded the threshold."));
        return new SimpleRecord(
                nowMs,
                original == null ? null : original.key(),
                original == null ? null : original.value(),
                headers.toArray(Header[]::new));
    }

    private static Header header(String name, Object value) {
        return new RecordHeader(HEADER_PREFIX + name, value.toString().getBytes(UTF_8));
    }
}
