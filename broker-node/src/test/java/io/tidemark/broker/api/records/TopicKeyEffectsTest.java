package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.SegmentLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.metadata.TopicState;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a topic's configuration does to the log and to its producers, from the request for the change on. */
@Tag("core")
class TopicKeyEffectsTest extends HandDrivenBroker {
    private static final long WRITTEN_MS = 1_600_000_000_000L;
    private static final int SMALLER_THAN_A_BATCH = 50;

    @Test
    void compactedTopicRefusesRecordsWithoutKey() {
        TopicState topic = configured("cleanup.policy", "compact");
        assertThat(write(topic, WRITTEN_MS)).isEqualTo(Errors.INVALID_RECORD);
        configure("cleanup.policy", "delete");
        assertThat(write(topic, WRITTEN_MS)).isEqualTo(Errors.NONE);
    }

    @Test
    void timestampsFarFromTheClockAreRefused() {
        TopicState topic = configured(
                "message.timestamp.before.max.ms", "3600000",
                "message.timestamp.after.max.ms", "60000");
        long now = System.currentTimeMillis();
        assertThat(write(topic, now)).isEqualTo(Errors.NONE);
        assertThat(write(topic, now - 4_000_000)).isEqualTo(Errors.INVALID_TIMESTAMP);
        assertThat(write(topic, now + 600_000)).isEqualTo(Errors.INVALID_TIMESTAMP);
    }

    @Test
    void largeRecordOfACompressedBatchIsRefused() {
        TopicState topic = configured("max.decompressed.message.bytes", "1000");
        assertThat(writePacked(topic, 900)).isEqualTo(Errors.NONE);
        assertThat(writePacked(topic, 1_100)).isNotEqualTo(Errors.NONE);
    }

    @Test
    void segmentEndsAtItsSizeOrAge() {
        TopicState topic = configured("internal.segment.bytes", "" + SMALLER_THAN_A_BATCH);
        SegmentLog log = host(topic).log();
        write(topic, WRITTEN_MS);
        write(topic, WRITTEN_MS);
        assertThat(log.segmentCount()).isEqualTo(2);

        configure("internal.segment.bytes", null, "segment.bytes", "1048576");
        write(topic, WRITTEN_MS);
        assertThat(log.segmentCount()).isEqualTo(2);
        for (int i = 0; i < 2; i++) {
            produce(
                    topic,
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(WRITTEN_MS, new byte[600_000])));
        }
        assertThat(log.segmentCount()).isEqualTo(3);

        configure("segment.ms", "5000");
        write(topic, WRITTEN_MS);
        write(topic, WRITTEN_MS + 5_001);
        write(topic, WRITTEN_MS + 5_002);
        assertThat(log.segmentCount()).isEqualTo(4);
    }

    @Test
    void oldSegmentsAreDeletedForTheirSizeOrAge() {
        TopicState topic = configured("internal.segment.bytes", "" + SMALLER_THAN_A_BATCH, "retention.ms", "1000");
        for (int i = 0; i < 4; i++) {
            write(topic, WRITTEN_MS + i * 10_000);
        }
        PartitionHost host = host(topic);
        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 1_000));
        settle();
        assertThat(host.log().logStartOffset()).isZero();
        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 1_001));
        settle();
        assertThat(host.log().logStartOffset()).isEqualTo(1);

        configure("retention.ms", "-1", "retention.bytes", "1");
        host.upkeep().applyRetention(TrustedTime.at(WRITTEN_MS + 1_000_000));
        settle();
        assertThat(host.log().logStartOffset())
                .as("the newest segment is large enough")
                .isEqualTo(3);
    }

    private PartitionHost host(TopicState topic) {
        return loop.host(new PartitionId(topic.id(), 0));
    }

    private Errors write(TopicState topic, long timestamp) {
        SimpleRecord record = new SimpleRecord(timestamp, "v".getBytes());
        return Errors.forCode(produce(topic, MemoryRecords.withRecords(Compression.NONE, record))
                .errorCode());
    }

    private Errors writePacked(TopicState topic, int bytes) {
        SimpleRecord record = new SimpleRecord(WRITTEN_MS, new byte[bytes]);
        return Errors.forCode(
                produce(topic, MemoryRecords.withRecords(Compression.zstd().build(), record))
                        .errorCode());
    }
}
