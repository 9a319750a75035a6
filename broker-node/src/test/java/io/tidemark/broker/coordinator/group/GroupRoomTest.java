package io.tidemark.broker.coordinator.group;

import static io.tidemark.broker.coordinator.group.GroupRecords.classicGroup;
import static io.tidemark.broker.coordinator.group.GroupRecords.offset;
import static io.tidemark.broker.coordinator.group.GroupRecords.offsetKey;
import static io.tidemark.broker.coordinator.group.GroupRecords.record;
import static io.tidemark.config.ClientLimit.GROUPS;
import static io.tidemark.config.ClientLimit.MEMBERS;
import static io.tidemark.config.ClientLimit.OFFSETS;
import static org.apache.kafka.common.protocol.Errors.COORDINATOR_LOAD_IN_PROGRESS;
import static org.apache.kafka.common.protocol.Errors.GROUP_MAX_SIZE_REACHED;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.POLICY_VIOLATION;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.ClientHeap;
import io.tidemark.broker.partition.Heaps;
import io.tidemark.model.MonoTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the limits of groups with a heap of one megabyte (B41 to B43). */
@Tag("core")
class GroupRoomTest {
    private static final int MOST_GROUPS = (int) GROUPS.forHeap(1);
    private static final int MOST_OFFSETS = (int) OFFSETS.forHeap(1);
    private static final int MOST_MEMBERS = (int) MEMBERS.forHeap(1);
    private static final int SESSION_MS = 45_000;

    // Wall times: a group whose last record is older than the second may be deleted.
    private static final long OLD = 1_000;
    private static final long RECENT = 2_000;

    private long nowMs;
    private final Map<String, CompletableFuture<Boolean>> deletions = new LinkedHashMap<>();
    private final ClientHeap heap = new ClientHeap();
    private final GroupRoom room = new GroupRoom(
            1,
            1,
            heap,
            () -> new MonoTime(nowMs),
            new RestingGroups(
                    () -> new MonoTime(nowMs),
                    () -> RECENT,
                    group -> deletions.computeIfAbsent(group, id -> new CompletableFuture<>())));

    @BeforeEach
    void lead() {
        room.follow(1, 1);
        room.leads(0, true);
        room.load(0).loaded = true;
    }

    private void append(SimpleRecord... records) {
        LedgerRecords.appended(room.ledger(0).orElseThrow(), GroupRecords.batch(records));
    }

    private void addGroups(int count) {
        IntStream.range(0, count).forEach(number -> append(offset(RECENT, "group-" + number, 0)));
    }

    private void addOffsets(long wallMs, String group, int count) {
        IntStream.range(0, count).forEach(partition -> append(offset(wallMs, group, partition)));
    }

    private Errors answer(GroupDemand demand) {
        return room.admit(demand).map(Errors::forException).orElse(NONE);
    }

    private Errors commit(String group, int partition) {
        return commit(group, partition, "");
    }

    private Errors commit(String group, int partition, String metadata) {
        OffsetCommitRequestPartition row =
                new OffsetCommitRequestPartition().setPartitionIndex(partition).setCommittedMetadata(metadata);
        return answer(GroupDemand.of(new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(GroupRecords.TOPIC)
                        .setPartitions(List.of(row))))));
    }

    private Errors heartbeat(String group, String member, int epoch) {
        return answer(GroupDemand.of(new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setMemberEpoch(epoch)));
    }

    private List<Long> counts() {
        return List.of(room.used(GROUPS), room.used(OFFSETS), room.used(MEMBERS));
    }

    @Test
    void b46_groupsGetWhatProducersLeaveAndNoneIsDeletedForThem() {
        addOffsets(OLD, "resting", 1);
        addOffsets(RECENT, "used", 1);
        heap.follow(Heaps.with(false, 0), 1);
        heap.transactionsTake(heap.room(false));
        assertThat(commit("new", 0)).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(commit("used", 1)).as("within the reserve").isEqualTo(NONE);

        heap.transactionsTake(Heaps.FULL);
        assertThat(commit("used", 2)).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(commit("used", 0)).isEqualTo(NONE);
        assertThat(heartbeat("used", "first", 0)).isEqualTo(NONE);
        assertThat(heartbeat("used", "second", 0)).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(deletions).isEmpty();
    }

    @Test
    void b42_newGroupIsRefusedAtTheLimitAndTheOthersGoOn() {
        addGroups(MOST_GROUPS - 1);
        assertThat(commit("last", 0)).isEqualTo(NONE);

        assertThat(commit("new", 0)).isEqualTo(POLICY_VIOLATION);
        assertThat(heartbeat("new", "member", 0)).isEqualTo(GROUP_MAX_SIZE_REACHED);
        assertThat(List.of(commit("group-0", 0), commit("group-0", 1), heartbeat("group-0", "member", 0)))
                .containsOnly(NONE);
        assertThat(room.warnings()).singleElement().asString().contains("broker 1 holds 40 groups", "larger heap");
        assertThat(deletions).isEmpty();
    }

    @Test
    void b42_groupThatFillsTheOffsetsLeavesTheReserveToOthers() {
        addOffsets(RECENT, "small", 1);
        addOffsets(RECENT, "large", MOST_OFFSETS - 1);

        assertThat(commit("large", MOST_OFFSETS)).isEqualTo(POLICY_VIOLATION);
        assertThat(commit("large", 0, "x".repeat(4_000))).isEqualTo(POLICY_VIOLATION);
        assertThat(heartbeat("new", "member", 0)).as("it could not commit").isEqualTo(GROUP_MAX_SIZE_REACHED);
        assertThat(List.of(commit("large", 0), commit("small", 1))).containsOnly(NONE);
    }

    @Test
    void b42_farAboveTheLimitsGroupsKeepTheirOffsetsAndMembers() {
        addGroups(2 * MOST_OFFSETS);
        IntStream.range(0, 2 * MOST_MEMBERS).forEach(number -> append(classicGroup(RECENT, "group-" + number, "old")));

        assertThat(List.of(commit("group-0", 0), heartbeat("group-0", "old", 0), heartbeat("group-0", "old", -1)))
                .containsOnly(NONE);
        assertThat(heartbeat("group-" + MOST_OFFSETS, "first", 0)).isEqualTo(NONE);
        assertThat(heartbeat("group-0", "second", 0)).isEqualTo(GROUP_MAX_SIZE_REACHED);
        assertThat(commit("group-0", 1)).isEqualTo(POLICY_VIOLATION);
    }

    @Test
    void b42_brokerKeepsRoomForThePartitionsThatItFollows() {
        room.follow(1, 2);
        addGroups(MOST_GROUPS / 2);
        assertThat(commit("new", 0)).isEqualTo(POLICY_VIOLATION);

        room.leads(1, true);
        GroupLedger takenOver = room.load(1);
        assertThat(commit("new", 0)).as("during the load").isEqualTo(POLICY_VIOLATION);

        takenOver.loaded = true;
        assertThat(commit("new", 0)).isEqualTo(NONE);
    }

    @Test
    void b41_memberThatNeverGetsARecordCountsForOneSession() {
        GroupDemand join = GroupDemand.of(new JoinGroupRequestData().setGroupId("group"));
        assertThat(answer(join)).isEqualTo(NONE);
        JoinGroupResponseData answer =
                new JoinGroupResponseData().setMemberId("given").setErrorCode(Errors.MEMBER_ID_REQUIRED.code());
        room.joined(join, answer, SESSION_MS);
        append(classicGroup(RECENT, "group"));
        answer(GroupDemand.of(new JoinGroupRequestData().setGroupId("group").setMemberId("given")));
        assertThat(counts()).containsExactly(1L, 0L, 1L);

        nowMs += SESSION_MS;
        assertThat(room.warnings()).isEmpty();
        assertThat(counts()).containsExactly(1L, 0L, 0L);
    }

    @Test
    void b41_groupCountsThroughAChangeOfItsProtocolUntilItIsDeleted() {
        ConsumerGroupMetadataKey group = new ConsumerGroupMetadataKey().setGroupId("group");
        ConsumerGroupMemberMetadataKey member =
                new ConsumerGroupMemberMetadataKey().setGroupId("group").setMemberId("one");
        append(offset(OLD, "group", 0), offset(OLD, "group", 0), classicGroup(OLD, "group", "one", "two"));
        assertThat(counts()).containsExactly(1L, 1L, 2L);

        append(
                record(OLD, new GroupMetadataKey().setGroup("group"), null),
                record(OLD, member, new ConsumerGroupMemberMetadataValue()),
                record(OLD, group, new ConsumerGroupMetadataValue()));
        assertThat(counts()).containsExactly(1L, 1L, 1L);

        append(record(OLD, member, null), record(OLD, offsetKey("group", 0), null), record(OLD, group, null));
        assertThat(counts()).containsOnly(0L);
    }

    /** The ledger reads the keys itself, so a new form of key in Kafka must not go unnoticed. */
    @ParameterizedTest
    @EnumSource(CoordinatorRecordType.class)
    void b41_everyTypeOfRecordCountsForItsGroup(CoordinatorRecordType type) {
        append(record(OLD, type.newRecordKey(), type.newRecordValue()));

        assertThat(room.ledger(0).orElseThrow().usedBy("", GROUPS)).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMIT", "ABORT"})
    void b41_offsetOfATransactionCountsUnlessThatAborts(ControlRecordType end) {
        GroupLedger ledger = room.ledger(0).orElseThrow();
        append(offset(OLD, "group", 0));
        LedgerRecords.appended(
                ledger,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, 7, (short) 0, 0, offset(OLD, "group", 0), offset(OLD, "group", 1)));
        assertThat(room.used(OFFSETS)).isEqualTo(2);

        LedgerRecords.appended(
                ledger, MemoryRecords.withEndTransactionMarker(7, (short) 0, new EndTransactionMarker(end, 0)));
        assertThat(room.used(OFFSETS)).isEqualTo(end == ControlRecordType.COMMIT ? 2 : 1);
    }

    @Test
    void b43_groupThatHasRestedLongestMakesRoom() {
        addOffsets(OLD + 1, "old", 1);
        addOffsets(OLD, "oldest", 1);
        addGroups(MOST_GROUPS - 2);
        assertThat(commit("group-0", 1)).isEqualTo(NONE);
        assertThat(deletions).isEmpty();

        assertThat(List.of(commit("new", 0), commit("new", 0), commit("oldest", 0)))
                .containsOnly(COORDINATOR_LOAD_IN_PROGRESS);
        append(
                record(RECENT, offsetKey("oldest", 0), null),
                record(RECENT, new GroupMetadataKey().setGroup("oldest"), null));
        deletions.get("oldest").complete(true);

        assertThat(commit("new", 0)).isEqualTo(NONE);
        assertThat(deletions).containsOnlyKeys("oldest");
    }

    @Test
    void b43_groupThatIsInUseOrAQueueStays() {
        append(offset(OLD, "with member", 0), classicGroup(OLD, "with member", "one"));
        append(offset(OLD, "just left", 0), classicGroup(RECENT, "just left"));
        append(offset(OLD, "committing", 0));
        assertThat(commit("committing", 0)).isEqualTo(NONE);
        ShareGroupStatePartitionMetadataValue states = new ShareGroupStatePartitionMetadataValue();
        states.initializedTopics()
                .add(new ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo()
                        .setPartitions(IntStream.range(3, MOST_OFFSETS).boxed().toList()));
        append(
                record(OLD, new ShareGroupMetadataKey().setGroupId("queue"), new ShareGroupMetadataValue()),
                record(OLD, new ShareGroupStatePartitionMetadataKey().setGroupId("queue"), states));

        assertThat(commit("new", 0)).isEqualTo(POLICY_VIOLATION);
        assertThat(deletions).isEmpty();
    }
}
