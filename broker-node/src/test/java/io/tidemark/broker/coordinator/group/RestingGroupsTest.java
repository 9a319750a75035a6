package io.tidemark.broker.coordinator.group;

import static io.tidemark.broker.coordinator.group.GroupRecords.TOPIC;
import static io.tidemark.broker.coordinator.group.GroupRecords.classicGroup;
import static io.tidemark.broker.coordinator.group.GroupRecords.offset;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.FileDefaults;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.server.PassingClients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The coordinator loads groups whose records are days old. Its limits are those of one megabyte (B40, B42, B43). */
@Tag("cluster")
class RestingGroupsTest extends HandDrivenGroups {
    private static final int MOST_GROUPS = (int) ClientLimit.GROUPS.forHeap(1);

    private static long daysAgo(int days) {
        return System.currentTimeMillis() - Duration.ofDays(days).toMillis();
    }

    private void start(Map<String, String> keys) throws IOException {
        Map<String, String> all = new HashMap<>(keys);
        all.put("offsets.retention.check.interval.ms", "50");
        start(all, 1);
    }

    private void load(List<SimpleRecord> records) {
        serve(1);
        PartitionHost host = loop.host(ID);
        ByteBuffer batch =
                GroupRecords.batch(records.toArray(SimpleRecord[]::new)).buffer();
        BatchHeader.assign(batch, 0, 0, host.state().leaderEpoch());
        host.coordinator().appendDecided(batch, 0, host.state().leaderEpoch());
        turnUntil(() -> host.highWatermark() == records.size());
        elect();
    }

    /** The group without offsets shows when the coordinator's cleanup has run. */
    private List<String> oldGroupsAfterCleanup() {
        load(List.of(
                offset(daysAgo(400), "year", 0),
                offset(daysAgo(8), "week", 0),
                classicGroup(daysAgo(8), "without offsets")));
        turnUntil(() -> !listed().isEmpty() && !listed().contains("without offsets"));
        return listed();
    }

    /** Fills the limit of groups with two that have rested for over seven days, and others that have not. */
    private void loadToTheLimit() {
        List<SimpleRecord> records =
                new ArrayList<>(List.of(offset(daysAgo(8), "old", 0), offset(daysAgo(9), "oldest", 0)));
        while (records.size() < MOST_GROUPS) {
            records.add(offset(daysAgo(6), "young-" + records.size(), 0));
        }
        load(records);
        turnUntil(() -> listed().size() == MOST_GROUPS);
    }

    @Test
    void b40_offsetsStayWhileNobodyHasSetTheirRetention() throws IOException {
        start(Map.of());

        assertThat(oldGroupsAfterCleanup()).containsExactlyInAnyOrder("year", "week");
    }

    @Test
    void b40_retentionThatWasSetCounts() throws IOException {
        start(days(30));

        assertThat(oldGroupsAfterCleanup()).containsExactly("week");
    }

    /** Registers both brokers with their files. */
    private void files(Map<String, String> own, Map<String, String> other) {
        quorum.apply(new MetadataRecord.LevelFinalized(MetadataLevel.LATEST));
        Map.of(1, own, 2, other).forEach((id, file) -> {
            List<Endpoint> endpoints = List.of(new Endpoint("PLAINTEXT", "127.0.0.1", id));
            long epoch = quorum.get().index() + 1;
            quorum.apply(new MetadataRecord.BrokerRegistered(
                    id,
                    -1,
                    "with file",
                    List.of("dir"),
                    endpoints,
                    "",
                    "",
                    1,
                    MetadataLevel.LATEST,
                    true,
                    new FileDefaults(true, file)));
            quorum.apply(new MetadataRecord.BrokerUnfenced(id, epoch));
        });
    }

    @Test
    void b40_longestRetentionOfTheFilesCounts() throws IOException {
        start(days(1));
        files(days(1), days(30));

        assertThat(oldGroupsAfterCleanup()).containsExactly("week");
    }

    @Test
    void b40_offsetsStayWhileOneFileHasNoRetention() throws IOException {
        start(days(1));
        files(days(1), Map.of());

        assertThat(oldGroupsAfterCleanup()).containsExactlyInAnyOrder("year", "week");
    }

    @Test
    void b43_noGroupGoesBeforeTheRetentionOfAnotherFile() throws IOException {
        start(Map.of());
        files(Map.of(), days(30));
        loadToTheLimit();

        assertThat(commit("new")).containsExactly(Errors.POLICY_VIOLATION);
    }

    private static Map<String, String> days(int days) {
        return Map.of(OffsetRetention.KEY, String.valueOf(Duration.ofDays(days).toMinutes()));
    }

    @Test
    void b43_onlyGroupsThatHaveRestedForSevenDaysMakeRoom() throws IOException {
        start(Map.of());
        loadToTheLimit();

        assertThat(commit("first")).isEmpty();
        assertThat(listed()).contains("old").doesNotContain("oldest");
        assertThat(commit("second")).isEmpty();
        assertThat(commit("third")).containsExactly(Errors.POLICY_VIOLATION);

        assertThat(listed()).hasSize(MOST_GROUPS).contains("first", "second").doesNotContain("old");
    }

    /** G2.21: retention waits for all others, also after a new coordinator has loaded them. */
    @Test
    void aGroupRestsFromItsLastRecordOn() throws IOException {
        start(Map.of());
        load(List.of(
                offset(daysAgo(8), "gone", 0),
                offset(daysAgo(6), "committed", 0),
                offset(daysAgo(8), "left", 0),
                classicGroup(daysAgo(6), "left")));
        turnUntil(() -> listed().size() == 3);
        assertThat(groups.room().restingSince(daysAgo(7))).containsExactly("gone");
    }

    @Test
    void b43_noGroupGoesBeforeARetentionThatWasSet() throws IOException {
        start(days(30));
        loadToTheLimit();

        assertThat(commit("new")).containsExactly(Errors.POLICY_VIOLATION);
        assertThat(listed()).hasSize(MOST_GROUPS);
    }

    @Test
    void b42_onlyMembersOfNewGroupsAreRefusedAtTheLimit() throws IOException {
        start(days(30));
        loadToTheLimit();

        ConsumerGroupHeartbeatResponseData refusal = (ConsumerGroupHeartbeatResponseData)
                call(PassingClients.joinOf("new", 1, TOPIC)).data();
        assertThat(refusal.errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
        assertThat(refusal.errorMessage()).contains("holds 40 groups", "delete unused groups");
        assertThat(joinClassic("new")).containsExactly(Errors.GROUP_MAX_SIZE_REACHED);

        assertThat(PassingClients.errors(call(PassingClients.joinOf("old", 1, TOPIC))))
                .isEmpty();
        assertThat(joinClassic("oldest")).containsExactly(Errors.MEMBER_ID_REQUIRED);
        assertThat(groups.room().used(ClientLimit.MEMBERS)).isEqualTo(2);
        assertThat(groups.room().used(ClientLimit.GROUPS)).isEqualTo(MOST_GROUPS);
    }

    private List<Errors> joinClassic(String group) {
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("consumer")
                .setSessionTimeoutMs(45_000);
        join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("range"));
        return PassingClients.errors(call(new JoinGroupRequest.Builder(join).build()));
    }
}
