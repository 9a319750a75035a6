package io.tidemark.broker.coordinator.share;

import static io.tidemark.broker.coordinator.share.QueueClients.numbers;
import static io.tidemark.broker.coordinator.share.QueueClients.values;
import static io.tidemark.server.AuthorizedCluster.ADMIN;
import static io.tidemark.server.AuthorizedCluster.allow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.server.AuthorizedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** ShareFetch on the wire, for what Kafka's client cannot be made to do. Each user has one connection. */
@Tag("cluster")
class ShareRequestsTest {
    private static final int AN_HOUR = 3_600_000;

    @TempDir
    static Path root;

    private static AuthorizedCluster cluster;
    private static QueueClients clients;

    @BeforeAll
    static void start() throws Exception {
        cluster = new AuthorizedCluster(root, 1);
        clients = new QueueClients(cluster.admin(), cluster.client(ADMIN));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private final String queue = "queue-" + Uuid.randomUuid();
    private Uuid topic;

    @BeforeEach
    void create() throws Exception {
        topic = cluster.createTopic(queue, 1);
        clients.seek(queue, 0);
    }

    /** An open session of a user that may read the queue. */
    private final class Session {
        private final String user;
        private final String member;
        private int epoch;

        private Session(String user, String member) throws Exception {
            this.user = user;
            this.member = member;
            cluster.add(allow(user, AclOperation.READ, ResourceType.GROUP, queue), mayRead());
        }

        private AclBinding mayRead() {
            return allow(user, AclOperation.READ, ResourceType.TOPIC, queue);
        }

        private ShareFetchRequestData request(int waitMs, ShareFetchRequestData.AcknowledgementBatch... verdicts) {
            ShareFetchRequestData.FetchTopic rows = new ShareFetchRequestData.FetchTopic().setTopicId(topic);
            rows.partitions()
                    .add(new ShareFetchRequestData.FetchPartition().setAcknowledgementBatches(List.of(verdicts)));
            ShareFetchRequestData request = new ShareFetchRequestData()
                    .setGroupId(queue)
                    .setMemberId(member)
                    .setShareSessionEpoch(epoch++)
                    .setMaxWaitMs(waitMs)
                    .setMaxRecords(500)
                    .setBatchSize(500);
            request.topics().add(rows);
            return request;
        }

        private void send(ShareFetchRequestData request) {
            cluster.send(user, new ShareFetchRequest.Builder(request).build());
        }

        /** Returns null if the response has no row. */
        private PartitionData receive() {
            ShareFetchResponse response = (ShareFetchResponse)
                    cluster.receive(user, ApiKeys.SHARE_FETCH, ApiKeys.SHARE_FETCH.latestVersion());
            assertThat(response.error()).isEqualTo(Errors.NONE);
            return response.data().responses().isEmpty()
                    ? null
                    : response.data().responses().find(topic).partitions().get(0);
        }

        private PartitionData fetch(int waitMs, ShareFetchRequestData.AcknowledgementBatch... verdicts) {
            send(request(waitMs, verdicts));
            return receive();
        }

        /** Returns when the partition, which must be empty, serves this session. */
        private Session admitted() {
            await().pollInterval(Duration.ofMillis(5)).until(() -> fetch(0) != null);
            return this;
        }
    }

    private static ShareFetchRequestData.AcknowledgementBatch verdict(long first, long last, String types) {
        return new ShareFetchRequestData.AcknowledgementBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setAcknowledgeTypes(
                        types.chars().mapToObj(digit -> (byte) (digit - '0')).toList());
    }

    private static String ranges(PartitionData row) {
        return row.acquiredRecords().stream()
                .map(run -> run.firstOffset() + "-" + run.lastOffset() + "/" + run.deliveryCount())
                .collect(Collectors.joining(" "));
    }

    @Test
    void q3_10_oldSessionCannotMoveTheOffsetsOfANewGroupOfTheSameName() throws Exception {
        clients.write(queue, numbers(0, 10));
        Session frozen = new Session("ann", "a");
        frozen.fetch(AN_HOUR);
        cluster.admin().deleteShareGroups(List.of(queue)).all().get();
        clients.seek(queue, 0);
        assertThat(frozen.fetch(0, verdict(0, 9, "1")).acknowledgeErrorCode())
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(values(clients.workOff(queue, 10))).isEqualTo(numbers(0, 10));
    }

    @Test
    void q4_11_recordsGoBackAlthoughTheNextSessionOpensAtOnce() throws Exception {
        clients.write(queue, numbers(0, 3));
        Session ann = new Session("ann", "a");
        ann.fetch(AN_HOUR);
        ann.send(ann.request(0).setShareSessionEpoch(-1));
        ann.send(ann.request(10_000).setShareSessionEpoch(0));
        ann.receive();
        assertThat(ranges(ann.receive())).isEqualTo("0-2/2");
    }

    @Test
    void groupWithoutOffsetsGetsAnErrorUntilItHasSome() throws Exception {
        cluster.admin().deleteShareGroupOffsets(queue, Set.of(queue)).all().get();
        clients.write(queue, numbers(0, 3));
        Session ann = new Session("ann", "a");
        assertThat(ann.fetch(AN_HOUR).errorCode()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
        clients.seek(queue, 1);
        await().until(() -> ranges(ann.fetch(AN_HOUR)).equals("1-2/1"));
    }

    @Test
    void q5_10_waitingFetchGetsNothingOnceItsRightOnTheGroupIsGone() throws Exception {
        Session ann = new Session("ann", "a").admitted();
        ann.send(ann.request(AN_HOUR));
        cluster.remove(allow("ann", AclOperation.READ, ResourceType.GROUP, queue));
        clients.write(queue, numbers(0, 3));
        assertThat(((ShareFetchResponse)
                                cluster.receive("ann", ApiKeys.SHARE_FETCH, ApiKeys.SHARE_FETCH.latestVersion()))
                        .data()
                        .responses())
                .isEmpty();
        assertThat(ranges(new Session("bob", "b").fetch(AN_HOUR))).isEqualTo("0-2/1");
    }

    @Test
    void errorsAboutTheLongestGroupIdReachTheClient() {
        String id = "g".repeat(Short.MAX_VALUE);
        Admin admin = cluster.admin();
        for (Future<?> answer : List.of(
                admin.describeShareGroups(List.of(id)).all(),
                admin.describeStreamsGroups(List.of(id)).all(),
                admin.describeConsumerGroups(List.of(id)).all(),
                admin.deleteShareGroupOffsets(id, Set.of(queue)).all())) {
            assertThatThrownBy(answer::get).hasCauseInstanceOf(GroupIdNotFoundException.class);
        }
    }

    /** A member reads on beside a held record (Q8.2). */
    @Test
    void q4_5_queueGoesOnBesideAHeldRecord() throws Exception {
        clients.write(queue, numbers(0, 1));
        Session slow = new Session("ann", "a");
        slow.fetch(AN_HOUR);
        clients.write(queue, numbers(1, 10_000));
        assertThat(values(clients.workOff(queue, 9_999))).isEqualTo(numbers(1, 10_000));
        assertThat(clients.stored(queue).lag()).hasValue(1L);

        slow.fetch(0, verdict(0, 0, "1"));
        assertThat(clients.stored(queue).startOffset()).isEqualTo(10_000);
    }

    @Test
    void q4_13_trimmedRecordsDoNotComeAgain() throws Exception {
        clients.write(queue, numbers(0, 10));
        Session ann = new Session("ann", "a");
        ann.fetch(AN_HOUR);
        cluster.admin()
                .deleteRecords(Map.of(new TopicPartition(queue, 0), RecordsToDelete.beforeOffset(7)))
                .all()
                .get();
        assertThat(ranges(ann.fetch(AN_HOUR, verdict(0, 9, "2")))).isEqualTo("7-9/2");
    }

    /** On Kafka the first members would use up the locks (Q8.1). */
    @Test
    void q4_6_sixteenMembersAllGetWork() throws Exception {
        List<Session> members = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            members.add(new Session("ann", "m" + i).admitted());
        }
        clients.write(queue, Collections.nCopies(5_000, "x".repeat(100)));
        for (Session member : members) {
            assertThat(member.fetch(AN_HOUR).acquiredRecords().stream()
                            .mapToLong(run -> run.lastOffset() - run.firstOffset() + 1)
                            .sum())
                    .isEqualTo(125);
        }
    }

    @Test
    void q5_2_waitingFetchEndsWithTheNextRequest() throws Exception {
        Session ann = new Session("ann", "a").admitted();
        ann.send(ann.request(AN_HOUR));
        ann.send(ann.request(AN_HOUR));
        assertThat(ann.receive()).isNull();
        clients.write(queue, numbers(0, 3));
        assertThat(ranges(ann.receive())).isEqualTo("0-2/1");
    }

    @Test
    void q5_8_fetchWaitsForItsMinimumOfBytes() throws Exception {
        Session ann = new Session("ann", "a").admitted();
        ann.send(ann.request(AN_HOUR).setMinBytes(1_000));
        clients.write(queue, List.of("small"));
        clients.write(queue, List.of("x".repeat(1_000)));
        assertThat(ranges(ann.receive())).isEqualTo("0-1/1");

        clients.write(queue, List.of("small"));
        ann.send(ann.request(50).setMinBytes(1_000));
        assertThat(ranges(ann.receive())).isEqualTo("2-2/1");
    }

    /** The end of a connection releases its member's records (Q4.11), unless a newer session has them (Q5.3). */
    @Test
    void recordsGoBackWithTheConnectionOfTheNewestSession() throws Exception {
        clients.write(queue, numbers(0, 3));
        assertThat(ranges(new Session("old", "a").fetch(AN_HOUR))).isEqualTo("0-2/1");
        Session moved = new Session("new", "a").admitted();
        cluster.disconnect("old");
        Session other = new Session("ann", "b").admitted();
        assertThat(moved.fetch(0, verdict(0, 0, "1")).acknowledgeErrorCode()).isZero();

        cluster.disconnect("new");
        assertThat(ranges(other.fetch(10_000))).isEqualTo("1-2/2");
    }

    /** The session is that of a frozen process, which the group no longer counts as a member. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void q3_9_newOffsetsApplyAlthoughAnOldSessionLingers(boolean deleted) throws Exception {
        clients.write(queue, numbers(0, 10));
        Session frozen = new Session("ann", "a");
        frozen.fetch(AN_HOUR);
        frozen.fetch(0, verdict(0, 9, "1"));
        if (deleted) {
            cluster.admin().deleteShareGroups(List.of(queue)).all().get();
        }
        clients.seek(queue, 4);
        assertThat(values(clients.workOff(queue, 6))).isEqualTo(numbers(4, 10));
    }

    @ParameterizedTest
    @CsvSource({
        "2, 1, 1",
        "0, 1, 1",
        "-1, 1, 1",
        "1, 2, ''",
        "1, 2, 111",
        "1, 2, 15",
        "1, 2, 4",
        "1, 9223372036854775807, 1"
    })
    void q5_5_badAcknowledgementChangesNothing(long first, long last, String types) throws Exception {
        clients.write(queue, numbers(0, 3));
        Session ann = new Session("ann", "a");
        ann.fetch(AN_HOUR);
        assertThat(ann.fetch(0, verdict(0, 0, "1"), verdict(first, last, types)).acknowledgeErrorCode())
                .isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(ranges(ann.fetch(AN_HOUR, verdict(0, 2, "212")))).isEqualTo("0-0/2 2-2/2");
    }

    @Test
    void q5_10_waitingFetchGetsNothingOnceItsRightIsGone() throws Exception {
        Session ann = new Session("ann", "a").admitted();
        ann.send(ann.request(AN_HOUR));
        cluster.remove(ann.mayRead());
        clients.write(queue, numbers(0, 3));
        assertThat(ann.receive().errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        assertThat(ranges(new Session("bob", "b").fetch(AN_HOUR))).isEqualTo("0-2/1");
    }

    @Test
    void q5_10_rightOnTheGroupAloneChangesNoOffset() throws Exception {
        clients.write(queue, numbers(0, 3));
        Session ann = new Session("ann", "a");
        ann.fetch(AN_HOUR);
        cluster.add(allow("ann", AclOperation.ALL, ResourceType.GROUP, queue));
        cluster.remove(ann.mayRead());
        assertThat(ann.fetch(0, verdict(0, 2, "1")).acknowledgeErrorCode())
                .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        try (Admin admin = Admin.create(cluster.client("ann"))) {
            assertThatThrownBy(admin.alterShareGroupOffsets(queue, Map.of(new TopicPartition(queue, 0), 2L))
                            .all()::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(
                            admin.deleteShareGroupOffsets(queue, Set.of(queue)).all()::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThat(new QueueClients(admin, Map.of()).stored(queue)).isNull();
        }
        assertThat(clients.stored(queue).startOffset()).isZero();
    }

    @Test
    void q2_7_deletedTopicEndsTheWaitAndLetsItsGroupGo() throws Exception {
        Session ann = new Session("ann", "a").admitted();
        ann.send(ann.request(AN_HOUR));
        cluster.admin().deleteTopics(List.of(queue)).all().get();
        assertThat(Errors.forCode(ann.receive().errorCode()))
                .isIn(Errors.UNKNOWN_TOPIC_ID, Errors.NOT_LEADER_OR_FOLLOWER);
        cluster.admin().deleteShareGroups(List.of(queue)).all().get();
    }
}
