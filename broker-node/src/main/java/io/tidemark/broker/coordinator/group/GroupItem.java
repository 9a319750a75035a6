package io.tidemark.broker.coordinator.group;

import io.tidemark.config.ClientLimit;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;

/**
 * One thing that the coordinator keeps for a group, and the limit towards which it counts (B41). An item has a
 * <em>weight</em>: the number of plain entries that take as much heap.
 *
 * @param type the type of its record; all protocols share one type for their members
 * @param name a topic, a member id or a regular expression; empty if the group has only one item of that type
 */
record GroupItem(ClientLimit limit, CoordinatorRecordType type, String name, int partition) {
    /** A subscription or a topology counts once more for so many bytes. */
    static final int TEXT_BYTES = 512;

    /** The same for an assignment: the coordinator keeps several objects for each partition, which has four bytes. */
    static final int ASSIGNMENT_BYTES = 128;

    /** The same for the subscription and the assignment of a classic member, which the coordinator does not parse. */
    static final int OPAQUE_BYTES = 2_048;

    static final GroupItem GROUP = named(ClientLimit.GROUPS, CoordinatorRecordType.GROUP_METADATA, "");
    static final GroupItem TOPOLOGY = named(ClientLimit.GROUPS, CoordinatorRecordType.STREAMS_GROUP_TOPOLOGY, "");

    /** The weight is the number of the partitions in which a share group has a state. */
    static final GroupItem SHARE_PARTITIONS =
            named(ClientLimit.OFFSETS, CoordinatorRecordType.SHARE_GROUP_STATE_PARTITION_METADATA, "");

    static GroupItem named(ClientLimit limit, CoordinatorRecordType type, String name) {
        return new GroupItem(limit, type, name, 0);
    }

    static GroupItem member(String id) {
        return named(ClientLimit.MEMBERS, CoordinatorRecordType.CONSUMER_GROUP_MEMBER_METADATA, id);
    }

    static GroupItem offset(String topic, int partition) {
        return new GroupItem(ClientLimit.OFFSETS, CoordinatorRecordType.OFFSET_COMMIT, topic, partition);
    }

    static int weightOfGroup(String id) {
        return 1 + id.length() / TEXT_BYTES;
    }

    /** The lag and the cuts keep copies of an offset's metadata, which may be null. */
    static int weightOfOffset(String metadata) {
        return 1 + (metadata == null ? 0 : 2 * metadata.length() / TEXT_BYTES);
    }
}
