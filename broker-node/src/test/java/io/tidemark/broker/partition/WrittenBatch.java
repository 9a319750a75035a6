package io.tidemark.broker.partition;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A batch with a number of records. Its answer, the base offset or the error, is added to a list. */
public final class WrittenBatch implements ClientBatch {
    private final ByteBuffer bytes;
    private final List<String> answers;

    public WrittenBatch(int count, List<String> answers) {
        this(count, RecordBatch.NO_TIMESTAMP, answers);
    }

    public WrittenBatch(int count, long timestamp, List<String> answers) {
        this.answers = answers;
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            records[i] = new SimpleRecord(timestamp, ("value-" + i).getBytes(StandardCharsets.UTF_8));
        }
        bytes = MemoryRecords.withRecords(Compression.NONE, records).buffer();
    }

    @Override
    public BatchHeader header() {
        return BatchHeader.read(bytes, 0);
    }

    @Override
    public ByteBuffer validated(TopicSettings settings, long baseOffset, int leaderEpoch) {
        BatchHeader.assign(bytes, 0, baseOffset, leaderEpoch);
        return bytes;
    }

    @Override
    public void release() {}

    @Override
    public void answered(ErrorCode error, long baseOffset, long logStart, String message, RefusedException cause) {
        answers.add(error == ErrorCode.NONE ? String.valueOf(baseOffset) : error.name());
    }
}
