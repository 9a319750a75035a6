package io.tidemark.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.schema.Decoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the console searches large records in chunks, and does not trust the lengths that a batch claims. */
@Tag("core")
class RecordStreamTest {
    private static RecordStream open(MemoryRecords records, String contains) {
        return new RecordStream(
                "orders",
                (DefaultRecordBatch) records.firstBatch(),
                BufferSupplier.create(),
                Filter.of(null, null, contains),
                new Budget(),
                new Decoder(Optional.empty(), 0),
                RecordStream.SHOWN_BYTES);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void textIsFoundAcrossTheEndOfAChunk(CompressionType codec) throws IOException {
        SimpleRecord[] records = IntStream.range(0, 10)
                .mapToObj(i -> new SimpleRecord(
                        i, ("x".repeat(RecordStream.SHOWN_BYTES - i) + (i == 5 ? "needl" : "needle")).getBytes(UTF_8)))
                .toArray(SimpleRecord[]::new);
        try (RecordStream stream =
                open(MemoryRecords.withRecords(Compression.of(codec).build(), records), "needle")) {
            for (int i = 2; i < records.length; i++) {
                RecordStream.Parsed record = stream.next(2);
                assertThat(List.of(record.offset(), record.timestampMs())).containsOnly((long) i);
                assertThat(record.matches()).isEqualTo(i != 5);
                assertThat(record.keptBytes()).isLessThanOrEqualTo(RecordStream.SHOWN_BYTES);
            }
            assertThat(stream.next(2)).isNull();
        }
    }

    /** The lengths of the record and of its key are at these places. */
    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void claimOfTwoGigabytesIsNotAllocated(int place) throws IOException {
        ByteBuffer bytes = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[30]))
                .buffer();
        bytes.put(DefaultRecordBatch.RECORD_BATCH_OVERHEAD + place, new byte[] {-2, -1, -1, -1, 15});
        try (RecordStream stream = open(MemoryRecords.readableRecords(bytes), null)) {
            assertThatThrownBy(() -> stream.next(0)).isInstanceOf(IOException.class);
        }
    }
}
