package io.tidemark.broker.coordinator.group;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Builds records of {@code __consumer_offsets} with any timestamp. */
final class GroupRecords {
    static final String TOPIC = "read";
    static final long OFFSET = 7;

    private static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();

    private GroupRecords() {}

    static OffsetCommitKey offsetKey(String group, int partition) {
        return new OffsetCommitKey().setGroup(group).setTopic(TOPIC).setPartition(partition);
    }

    static SimpleRecord offset(long wallMs, String group, int partition) {
        return record(
                wallMs,
                offsetKey(group, partition),
                new OffsetCommitValue().setOffset(OFFSET).setCommitTimestamp(wallMs));
    }

    static SimpleRecord classicGroup(long wallMs, String group, String... members) {
        List<GroupMetadataValue.MemberMetadata> listed = Stream.of(members)
                .map(id -> new GroupMetadataValue.MemberMetadata().setMemberId(id))
                .toList();
        return record(wallMs, new GroupMetadataKey().setGroup(group), new GroupMetadataValue().setMembers(listed));
    }

    /** Returns a tombstone if {@code value} is null. */
    static SimpleRecord record(long wallMs, ApiMessage key, ApiMessage value) {
        CoordinatorRecord record = value == null
                ? CoordinatorRecord.tombstone(key)
                : CoordinatorRecord.record(key, new ApiMessageAndVersion(value, value.highestSupportedVersion()));
        return new SimpleRecord(wallMs, SERDE.serializeKey(record), SERDE.serializeValue(record));
    }

    static MemoryRecords batch(SimpleRecord... records) {
        return MemoryRecords.withRecords(Compression.NONE, records);
    }
}
