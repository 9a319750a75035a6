package io.tidemark.broker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.tidemark.broker.storage.log.BatchHeader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No level of zstd makes a broker or a consumer set aside memory for more than a batch. */
@Tag("core")
class BoundedZstdTest {
    @ParameterizedTest
    @ValueSource(ints = {-5, 3, 9, 10, 15, 19, 20, 22})
    void aReaderWithAWindowOfFourMebibytesReadsEachLevel(int level) throws IOException {
        byte[] value = "a record ".repeat(20_000).getBytes(UTF_8);
        MemoryRecords batch = MemoryRecords.withRecords(BoundedZstd.of(level), new SimpleRecord(value));

        assertThat(batch.records())
                .singleElement()
                .satisfies(record -> assertThat(record.value()).isEqualTo(ByteBuffer.wrap(value)));
        byte[] frame = Utils.toArray(batch.buffer().position(BatchHeader.SIZE));
        try (var reader = new ZstdInputStreamNoFinalizer(new ByteArrayInputStream(frame))) {
            assertThat(reader.setLongMax(22).readAllBytes()).hasSizeGreaterThan(value.length);
        }
    }
}
