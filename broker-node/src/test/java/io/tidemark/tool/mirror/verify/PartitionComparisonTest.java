package io.tidemark.tool.mirror.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A log is written as one word for each offset: {@code k=v} is a record, {@code k=} a tombstone, and a dash a gap. The prefix
 * ! marks an aborted record, + an idempotent producer, ^ a later leader epoch, and ~ the format of Kafka 0.10.
 */
@Tag("core")
class PartitionComparisonTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        false | a=1 b=2  | a=1 b=2  |
        false | ~a=1 b=2 | a=1 b=2  |
        false | ~a=1 b=2 | a=9 b=2  | the records differ at offset 0
        false | a=1 b=2  | a=1 ^b=2 | the records differ at offset 1
        false | a=1 a=2  | - a=2    | the copy lacks the record at offset 0
        false | - a=2    | !a=1 a=2 | the source lacks the record at offset 0
        false | +a=1     | a=1      | the records differ at offset 0
        true  | +a=1 b=1 | a=1 +b=1 |
        true  | a=1 a=2  | - a=2    |
        true  | a=1 a=2  | a=9 a=2  | the records differ at offset 0
        true  | - - b=1  | a=1 a= b=1 |
        true  | a=1 - b=1 | a=1 !a=2 b=1 |
        true  | - - b=1  | a=1 - b=1 | offset 0 in the copy
        true  | a=1 a= b=1 | a=1 - b=1 | offset 0 in the copy
        true  | a=1 b=1  | - b=1    | offset 0 in the source
        """)
    void onlyConversionAndCompactionMayChangeALog(boolean compacted, String source, String copy, String difference) {
        var comparison = new PartitionComparison(
                new TopicPartition("t", 0), 0, log(source).reached(), compacted);
        comparison.compare(log(source), log(copy));
        assertThat(comparison.isRead()).isTrue();
        assertThat(comparison.difference().orElse("equal")).endsWith(difference == null ? "equal" : difference);
    }

    @Test
    void newerRecordExplainsAMissingValue() {
        var comparison = new PartitionComparison(new TopicPartition("t", 0), 0, 2, true);
        comparison.compare(log("- b=1 a=2"), log("a=1 b=1"));
        comparison.excuse(log("- - !a=2"));
        assertThat(comparison.difference()).isPresent();
        comparison.excuse(log("- - a=2"));
        assertThat(comparison.difference()).isEmpty();
    }

    /** Each run lacks the value of another key, or of none. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 2, 3, 4, 5, 6, 7})
    void keysThatDoNotFitAreComparedInFurtherPasses(int lacking) {
        String source = "a=1 b=1 c=1 d=1 e=1 f=1 g=1 h=1 i=1";
        String copy = source.replace((char) ('a' + lacking) + "=1", "-");
        var comparison = new PartitionComparison(new TopicPartition("t", 0), 0, 9, true, 2);
        int passes = 0;
        for (; !comparison.isRead(); passes++) {
            comparison.compare(log(source), log(copy));
            comparison.endPass();
        }
        if (lacking < 0) {
            assertThat(comparison.difference()).isEmpty();
            assertThat(comparison.records()).isEqualTo(9);
            assertThat(passes).isGreaterThanOrEqualTo(5);
        } else {
            assertThat(comparison.difference().orElseThrow()).endsWith("offset " + lacking + " in the source");
        }
    }

    @Test
    void shorterAnswerLimitsTheStep() {
        var comparison = new PartitionComparison(new TopicPartition("t", 0), 0, 3, false);
        comparison.compare(log("a=1 b=1 c=1"), log("a=1"));
        assertThat(comparison.offset()).isEqualTo(1);
        comparison.compare(log("- b=1 c=1"), log("- b=1 c=1 d=1"));
        assertThat(comparison.difference()).isEmpty();
        assertThat(comparison.records()).isEqualTo(3);
    }

    private static FetchedBatches log(String text) {
        ByteBuffer bytes = ByteBuffer.allocate(1024);
        var row = new FetchResponseData.PartitionData();
        String[] words = text.split(" ", -1);
        for (int offset = 0; offset < words.length; offset++) {
            String word = words[offset];
            String[] pair = word.replaceFirst("[!+^~]", "").split("=", -1);
            if (pair.length < 2) {
                continue;
            }
            var record =
                    new SimpleRecord(1, pair[0].getBytes(UTF_8), pair[1].isEmpty() ? null : pair[1].getBytes(UTF_8));
            MemoryRecords batch = switch (word.charAt(0)) {
                case '!' -> {
                    row.abortedTransactions()
                            .add(new FetchResponseData.AbortedTransaction()
                                    .setProducerId(7)
                                    .setFirstOffset(offset));
                    yield MemoryRecords.withTransactionalRecords(offset, Compression.NONE, 7, (short) 0, 0, 0, record);
                }
                case '+' -> MemoryRecords.withIdempotentRecords(offset, Compression.NONE, 8, (short) 0, 0, 0, record);
                case '~' -> MemoryRecords.withRecords(RecordBatch.MAGIC_VALUE_V1, offset, Compression.NONE, record);
                default -> MemoryRecords.withRecords(offset, Compression.NONE, word.startsWith("^") ? 1 : 0, record);
            };
            bytes.put(batch.buffer());
        }
        return FetchedBatches.of(row.setRecords(MemoryRecords.readableRecords(bytes.flip())), 0, false);
    }
}
