package io.tidemark.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.core.share.RecordState;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.storage.log.CachedBlock;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.ReadResult;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The headers of rejected records cannot fill the heap. */
@Tag("core")
class LetterBatchTest {
    private static final int OWN_HEADERS = 6;

    @Test
    void recordWithTooManyHeadersGetsALetterWithoutACopy() throws IOException {
        assertThat(letters(1, LetterBatch.MOST_HEADERS + 1, 0).records().records())
                .extracting(Record::hasValue)
                .containsExactly(true, false, true);
    }

    @Test
    void furtherHeadersWaitForTheNextBatch() throws IOException {
        LetterBatch letters = letters(LetterBatch.MOST_HEADERS, 1);
        assertThat(letters.next()).isEqualTo(1);
        assertThat(letters.records().records())
                .extracting(letter -> letter.headers().length)
                .containsExactly(LetterBatch.MOST_HEADERS + OWN_HEADERS);
    }

    private static LetterBatch letters(int... headerCounts) throws IOException {
        int count = headerCounts.length;
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            Header[] headers = new Header[headerCounts[i]];
            Arrays.fill(headers, new RecordHeader("", new byte[0]));
            records[i] = new SimpleRecord(1, null, new byte[1], headers);
        }
        CachedBlock block = new CachedBlock(
                0,
                count,
                MemoryRecords.withRecords(0, Compression.zstd().build(), 0, records)
                        .buffer());
        Run rejected = new Run(0, count - 1, RecordState.REJECTED, 1, null, null, Run.NO_PAUSE, 0);
        LetterBatch letters =
                new LetterBatch("workers", new LogName("jobs", 0), List.of(rejected), LetterBatch.USUAL_BYTES, 0);
        letters.addCopies(((ReadResult.Slice) block.read(0, count, LetterBatch.USUAL_BYTES, true, false)).slice());
        return letters;
    }
}
