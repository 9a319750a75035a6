package io.tidemark.broker.coordinator.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.config.ClientLimit;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;

/** Enters the records of {@code __consumer_offsets} in a {@link GroupLedger}, as they are loaded or appended. */
final class LedgerRecords {
    private static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();

    private LedgerRecords() {}

    static void appended(GroupLedger ledger, MemoryRecords records) {
        for (RecordBatch batch : records.batches()) {
            long producerId = batch.isTransactional() ? batch.producerId() : RecordBatch.NO_PRODUCER_ID;
            for (Record record : batch) {
                if (batch.isControlBatch()) {
                    ledger.marker(producerId, ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT);
                } else {
                    enter(ledger, record, SERDE.deserialize(record.key(), record.value()), producerId);
                }
            }
        }
    }

    /**
     * Enters one record. Each key has its type, the group, and then the fields that name an item of the group.
     *
     * @param parsed the record as the coordinator has it: a load takes some offsets for tombstones
     */
    static void enter(GroupLedger ledger, Record record, CoordinatorRecord parsed, long producerId) {
        ByteBuffer key = record.key();
        CoordinatorRecordType type = CoordinatorRecordType.fromId(key.getShort());
        String group = text(key);
        String name = key.hasRemaining() ? text(key) : "";
        ApiMessage value = parsed.value() == null ? null : parsed.value().message();
        int present = value == null ? 0 : 1;
        int bytes = present * record.valueSize();
        if (value != null) {
            ledger.written(group, record.timestamp(), type == CoordinatorRecordType.SHARE_GROUP_METADATA);
        }
        switch (type) {
            case LEGACY_OFFSET_COMMIT, OFFSET_COMMIT -> {
                GroupItem offset = GroupItem.offset(name.intern(), key.getInt());
                int weight = value instanceof OffsetCommitValue commit
                        ? GroupItem.weightOfOffset(commit.metadata())
                        : present;
                if (value != null && producerId != RecordBatch.NO_PRODUCER_ID) {
                    ledger.putPending(producerId, group, offset, weight);
                } else {
                    ledger.put(group, offset, weight);
                }
            }
            case GROUP_METADATA, CONSUMER_GROUP_METADATA, SHARE_GROUP_METADATA, STREAMS_GROUP_METADATA -> {
                if (type == CoordinatorRecordType.GROUP_METADATA) {
                    ledger.putMembers(group, members((GroupMetadataValue) value));
                }
                if (value == null) {
                    // The offsets stay if the group only changes its protocol.
                    ledger.put(group, GroupItem.GROUP, 0);
                }
            }
            case CONSUMER_GROUP_MEMBER_METADATA, SHARE_GROUP_MEMBER_METADATA, STREAMS_GROUP_MEMBER_METADATA ->
                ledger.put(group, GroupItem.member(name), present + bytes / GroupItem.TEXT_BYTES);
            case CONSUMER_GROUP_REGULAR_EXPRESSION ->
                ledger.put(group, GroupItem.named(ClientLimit.MEMBERS, type, name), bytes / GroupItem.TEXT_BYTES);
            case CONSUMER_GROUP_TARGET_ASSIGNMENT_MEMBER,
                    CONSUMER_GROUP_CURRENT_MEMBER_ASSIGNMENT,
                    SHARE_GROUP_TARGET_ASSIGNMENT_MEMBER,
                    SHARE_GROUP_CURRENT_MEMBER_ASSIGNMENT,
                    STREAMS_GROUP_TARGET_ASSIGNMENT_MEMBER,
                    STREAMS_GROUP_CURRENT_MEMBER_ASSIGNMENT ->
                ledger.put(group, GroupItem.named(ClientLimit.MEMBERS, type, name), bytes / GroupItem.ASSIGNMENT_BYTES);
            case SHARE_GROUP_STATE_PARTITION_METADATA ->
                ledger.put(
                        group, GroupItem.SHARE_PARTITIONS, partitions((ShareGroupStatePartitionMetadataValue) value));
            default -> ledger.put(group, GroupItem.named(ClientLimit.GROUPS, type, name), bytes / GroupItem.TEXT_BYTES);
        }
    }

    private static Map<GroupItem, Integer> members(GroupMetadataValue group) {
        Map<GroupItem, Integer> members = new HashMap<>();
        if (group != null) {
            for (GroupMetadataValue.MemberMetadata member : group.members()) {
                int bytes = member.clientId().length() + member.subscription().length + member.assignment().length;
                members.put(GroupItem.member(member.memberId()), 1 + bytes / GroupItem.OPAQUE_BYTES);
            }
        }
        return members;
    }

    private static int partitions(ShareGroupStatePartitionMetadataValue states) {
        int partitions = 0;
        if (states != null) {
            for (var topic : states.initializingTopics()) {
                partitions += topic.partitions().size();
            }
            for (var topic : states.initializedTopics()) {
                partitions += topic.partitions().size();
            }
        }
        return partitions;
    }

    private static String text(ByteBuffer key) {
        byte[] bytes = new byte[key.getShort()];
        key.get(bytes);
        return new String(bytes, UTF_8);
    }
}
