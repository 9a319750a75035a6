package io.tidemark.server;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.coordinator.group.StreamsMember;
import io.tidemark.broker.net.SampleRequests;
import io.tidemark.broker.partition.traffic.CopyRequest;
import io.tidemark.model.metadata.OwnResource;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every API that a broker offers, in every version, and compares the answers with the table U3.5. A topic, a
 * group and a transactional id with the name "sample" exist; nothing has the name "absent".
 */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AccessTableTest {
    private static final String EXISTS = "sample";
    private static final String ABSENT = "absent";
    private static final int LATEST = Short.MAX_VALUE;

    /** The topic id in the requests of {@link SampleRequests}, which no topic has. */
    private static final Uuid NO_SUCH_ID = new Uuid(1, 2);

    private static final Set<Errors> REFUSALS = EnumSet.of(
            Errors.TOPIC_AUTHORIZATION_FAILED,
            Errors.GROUP_AUTHORIZATION_FAILED,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
            Errors.CLUSTER_AUTHORIZATION_FAILED);

    /** A right, and the error for a client that lacks it. */
    private record Need(AclOperation operation, ResourceType type, Errors error) {
        /** Returns the right that this one implies, which must not suffice. */
        Stream<Need> weaker() {
            return operation == DESCRIBE
                    ? Stream.of()
                    : Stream.of(new Need(operation == ALTER_CONFIGS ? DESCRIBE_CONFIGS : DESCRIBE, type, error));
        }

        Need refusedWith(Errors other) {
            return new Need(operation, type, other);
        }
    }

    /** @param needs in the order in which the broker checks them */
    private record Row(ApiKeys api, int from, int to, Consumer<ApiMessage> adjust, List<Need> needs) {
        Row versions(int first, int last) {
            return new Row(api, first, last, adjust, needs);
        }

        <D> Row with(Class<D> data, Consumer<D> change) {
            return new Row(api, from, to, adjust.andThen(body -> change.accept(data.cast(body))), needs);
        }
    }

    private static final List<ApiKeys> BETWEEN_BROKERS = List.of(
            ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE,
            ApiKeys.WRITE_SHARE_GROUP_STATE,
            ApiKeys.DELETE_SHARE_GROUP_STATE,
            ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY);

    private static final List<Row> TABLE = table();

    @TempDir
    static Path root;

    private static AuthorizedCluster cluster;
    private static ApiVersionCollection offered;
    private static Uuid topicId;

    private static List<Row> table() {
        List<Row> rows = new ArrayList<>();
        Stream.of(records(), shareGroups(), groups(), transactions(), configs(), ofCluster(), topics())
                .forEach(rows::addAll);
        return rows;
    }

    private static List<Row> records() {
        Need follower = cluster(CLUSTER_ACTION).refusedWith(Errors.TOPIC_AUTHORIZATION_FAILED);
        return List.of(
                row(ApiKeys.PRODUCE, topic(WRITE))
                        .versions(3, LATEST)
                        .with(ProduceRequestData.class, data -> data.setTransactionalId(null)),
                row(ApiKeys.PRODUCE, transaction(WRITE), topic(WRITE)).versions(3, LATEST),
                row(ApiKeys.PRODUCE, cluster(ALTER))
                        .versions(13, LATEST)
                        .with(ProduceRequestData.class, data -> data.setAcks(CopyRequest.ACKS)),
                row(ApiKeys.FETCH, topic(READ))
                        .with(
                                FetchRequestData.class,
                                data -> data.setReplicaId(-1)
                                        .setReplicaState(new FetchRequestData.ReplicaState())
                                        .setSessionId(0)
                                        .setSessionEpoch(-1)
                                        .setForgottenTopicsData(List.of())),
                row(ApiKeys.LIST_OFFSETS, topic(DESCRIBE))
                        .with(ListOffsetsRequestData.class, data -> data.setReplicaId(-1)),
                row(ApiKeys.LIST_OFFSETS, follower),
                row(ApiKeys.OFFSET_FOR_LEADER_EPOCH, topic(DESCRIBE)),
                row(ApiKeys.OFFSET_FOR_LEADER_EPOCH, follower),
                row(ApiKeys.DELETE_RECORDS, topic(DELETE)),
                row(ApiKeys.DESCRIBE_PRODUCERS, topic(READ)));
    }

    private static List<Row> groups() {
        return List.of(
                coordinator(0, group(DESCRIBE)),
                coordinator(1, transaction(DESCRIBE)).versions(1, LATEST),
                coordinator(2, cluster(CLUSTER_ACTION)).versions(6, LATEST),
                row(ApiKeys.JOIN_GROUP, group(READ)),
                row(ApiKeys.SYNC_GROUP, group(READ)),
                row(ApiKeys.HEARTBEAT, group(READ)),
                row(ApiKeys.LEAVE_GROUP, group(READ)),
                row(ApiKeys.CONSUMER_GROUP_HEARTBEAT, group(READ), topic(DESCRIBE)),
                row(ApiKeys.STREAMS_GROUP_HEARTBEAT, group(READ), topic(DESCRIBE))
                        .with(
                                StreamsGroupHeartbeatRequestData.class,
                                data -> data.setTopology(StreamsMember.topology(data.groupId()))),
                row(ApiKeys.STREAMS_GROUP_DESCRIBE, group(DESCRIBE)),
                row(ApiKeys.OFFSET_COMMIT, group(READ), topic(READ)),
                row(ApiKeys.OFFSET_FETCH, group(DESCRIBE), topic(DESCRIBE)),
                row(ApiKeys.OFFSET_DELETE, group(DELETE), topic(READ)),
                row(ApiKeys.DESCRIBE_GROUPS, group(DESCRIBE)),
                row(ApiKeys.CONSUMER_GROUP_DESCRIBE, group(DESCRIBE)),
                row(ApiKeys.LIST_GROUPS),
                row(ApiKeys.DELETE_GROUPS, group(DELETE)));
    }

    /** The rights on topics need a share group or a session: ShareRequestsTest has them. */
    private static List<Row> shareGroups() {
        return List.of(
                row(ApiKeys.SHARE_GROUP_HEARTBEAT, group(READ), topic(DESCRIBE)),
                row(ApiKeys.SHARE_GROUP_DESCRIBE, group(DESCRIBE)),
                row(ApiKeys.SHARE_FETCH, group(READ)),
                row(ApiKeys.SHARE_ACKNOWLEDGE, group(READ)),
                row(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, group(DESCRIBE), topic(DESCRIBE)),
                row(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, group(READ)),
                row(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, group(DELETE)));
    }

    private static List<Row> transactions() {
        Consumer<InitProducerIdRequestData> idempotent = data -> data.setTransactionalId(null);
        return List.of(
                row(ApiKeys.INIT_PRODUCER_ID, transaction(WRITE))
                        .with(InitProducerIdRequestData.class, data -> data.setEnable2Pc(false)),
                row(ApiKeys.INIT_PRODUCER_ID, cluster(IDEMPOTENT_WRITE))
                        .with(InitProducerIdRequestData.class, idempotent),
                row(ApiKeys.INIT_PRODUCER_ID, topic(WRITE).refusedWith(Errors.CLUSTER_AUTHORIZATION_FAILED))
                        .with(InitProducerIdRequestData.class, idempotent),
                row(ApiKeys.ADD_PARTITIONS_TO_TXN, transaction(WRITE), topic(WRITE))
                        .versions(0, 3),
                row(ApiKeys.ADD_PARTITIONS_TO_TXN, cluster(CLUSTER_ACTION)).versions(4, LATEST),
                row(ApiKeys.ADD_OFFSETS_TO_TXN, transaction(WRITE), group(READ)),
                row(ApiKeys.TXN_OFFSET_COMMIT, transaction(WRITE), group(READ), topic(READ)),
                row(ApiKeys.END_TXN, transaction(WRITE)),
                row(ApiKeys.WRITE_TXN_MARKERS, cluster(ALTER)),
                row(ApiKeys.WRITE_TXN_MARKERS, cluster(CLUSTER_ACTION)),
                row(ApiKeys.DESCRIBE_TRANSACTIONS, transaction(DESCRIBE)),
                row(ApiKeys.LIST_TRANSACTIONS));
    }

    private static List<Row> configs() {
        List<Row> rows = new ArrayList<>();
        for (ConfigResource.Type type : EnumSet.complementOf(EnumSet.of(ConfigResource.Type.UNKNOWN))) {
            ResourceType guard = switch (type) {
                case TOPIC -> TOPIC;
                case GROUP -> GROUP;
                default -> CLUSTER;
            };
            rows.add(row(ApiKeys.DESCRIBE_CONFIGS, need(DESCRIBE_CONFIGS, guard))
                    .with(
                            DescribeConfigsRequestData.class,
                            data -> data.resources().forEach(resource -> resource.setResourceType(type.id()))));
            rows.add(row(ApiKeys.ALTER_CONFIGS, need(ALTER_CONFIGS, guard))
                    .with(
                            AlterConfigsRequestData.class,
                            data -> data.resources().forEach(resource -> resource.setResourceType(type.id()))));
            rows.add(row(ApiKeys.INCREMENTAL_ALTER_CONFIGS, need(ALTER_CONFIGS, guard))
                    .with(
                            IncrementalAlterConfigsRequestData.class,
                            data -> data.resources().forEach(resource -> resource.setResourceType(type.id()))));
        }
        return rows;
    }

    private static List<Row> ofCluster() {
        return List.of(
                // A request that names another cluster would end the connection.
                row(ApiKeys.API_VERSIONS)
                        .with(
                                ApiVersionsRequestData.class,
                                data -> data.setClusterId(null).setNodeId(-1)),
                row(ApiKeys.SASL_HANDSHAKE),
                row(ApiKeys.SASL_AUTHENTICATE),
                row(ApiKeys.DESCRIBE_CLUSTER),
                row(ApiKeys.CREATE_DELEGATION_TOKEN),
                row(ApiKeys.RENEW_DELEGATION_TOKEN),
                row(ApiKeys.EXPIRE_DELEGATION_TOKEN),
                row(ApiKeys.DESCRIBE_DELEGATION_TOKEN),
                row(ApiKeys.LIST_CONFIG_RESOURCES, cluster(DESCRIBE_CONFIGS)),
                row(ApiKeys.DESCRIBE_ACLS, cluster(DESCRIBE)),
                row(ApiKeys.CREATE_ACLS, cluster(ALTER)),
                row(ApiKeys.DELETE_ACLS, cluster(ALTER)),
                row(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, cluster(DESCRIBE)),
                row(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, cluster(ALTER)),
                row(ApiKeys.DESCRIBE_CLIENT_QUOTAS, cluster(DESCRIBE_CONFIGS)),
                row(ApiKeys.ALTER_CLIENT_QUOTAS, cluster(ALTER_CONFIGS)),
                row(ApiKeys.DESCRIBE_LOG_DIRS, cluster(DESCRIBE).refusedWith(Errors.NONE))
                        .versions(0, 2),
                row(ApiKeys.DESCRIBE_LOG_DIRS, cluster(DESCRIBE)).versions(3, LATEST),
                row(ApiKeys.LIST_PARTITION_REASSIGNMENTS, cluster(DESCRIBE)),
                row(ApiKeys.DESCRIBE_QUORUM, cluster(DESCRIBE)),
                row(ApiKeys.ALTER_REPLICA_LOG_DIRS, cluster(ALTER)),
                diskOrder(OwnResource.DISK_ONLINE),
                diskOrder(OwnResource.DISK_FORMAT),
                diskOrder(OwnResource.DISK_FORGET),
                diskOrder(OwnResource.DISK_DRAIN),
                order(ConfigResource.Type.TOPIC, OwnResource.TIER, "Adopt"),
                order(ConfigResource.Type.TOPIC, OwnResource.LOSS, OwnResource.DISMISS),
                row(ApiKeys.ELECT_LEADERS, cluster(ALTER)),
                row(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, cluster(ALTER)),
                row(ApiKeys.UPDATE_FEATURES, cluster(ALTER)),
                row(ApiKeys.UNREGISTER_BROKER, cluster(ALTER))
                        .with(UnregisterBrokerRequestData.class, data -> data.setBrokerId(99)));
    }

    /** DeleteTopics comes last, since a client with the right does delete the topic. */
    private static List<Row> topics() {
        return List.of(
                row(ApiKeys.METADATA, topic(DESCRIBE))
                        .with(
                                MetadataRequestData.class,
                                data -> data.topics().forEach(topic -> topic.setTopicId(Uuid.ZERO_UUID))),
                row(ApiKeys.METADATA, topic(DESCRIBE)).versions(12, LATEST),
                row(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, topic(DESCRIBE)),
                row(ApiKeys.CREATE_TOPICS, topic(CREATE)),
                row(ApiKeys.CREATE_TOPICS, cluster(CREATE).refusedWith(Errors.TOPIC_AUTHORIZATION_FAILED)),
                row(ApiKeys.CREATE_PARTITIONS, topic(ALTER)),
                row(ApiKeys.DELETE_TOPICS, topic(DELETE))
                        .versions(6, LATEST)
                        .with(
                                DeleteTopicsRequestData.class,
                                data -> data.topics().forEach(topic -> topic.setName(null))),
                row(ApiKeys.DELETE_TOPICS, topic(DELETE))
                        .with(
                                DeleteTopicsRequestData.class,
                                data -> data.topics().forEach(topic -> topic.setTopicId(Uuid.ZERO_UUID))));
    }

    private static Row diskOrder(String verb) {
        return order(ConfigResource.Type.BROKER, "1", verb);
    }

    private static Row order(ConfigResource.Type type, String name, String verb) {
        return row(ApiKeys.INCREMENTAL_ALTER_CONFIGS, cluster(ALTER))
                .with(
                        IncrementalAlterConfigsRequestData.class,
                        data -> data.setValidateOnly(false)
                                .resources()
                                .forEach(resource -> resource.setResourceType(type.id())
                                        .setResourceName(name)
                                        .configs()
                                        .forEach(edit -> edit.setName(verb)
                                                .setValue("/unknown")
                                                .setConfigOperation(OpType.SET.id()))));
    }

    private static Row coordinator(int type, Need need) {
        return row(ApiKeys.FIND_COORDINATOR, need)
                .with(FindCoordinatorRequestData.class, data -> data.setKeyType((byte) type));
    }

    private static Row row(ApiKeys api, Need... needs) {
        return new Row(api, 0, LATEST, body -> {}, List.of(needs));
    }

    private static Need topic(AclOperation operation) {
        return need(operation, TOPIC);
    }

    private static Need group(AclOperation operation) {
        return need(operation, GROUP);
    }

    private static Need transaction(AclOperation operation) {
        return need(operation, TRANSACTIONAL_ID);
    }

    private static Need cluster(AclOperation operation) {
        return need(operation, CLUSTER);
    }

    private static Need need(AclOperation operation, ResourceType type) {
        return new Need(operation, type, Errors.valueOf(type + "_AUTHORIZATION_FAILED"));
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = new AuthorizedCluster(root, 1);
        topicId = cluster.createTopic(EXISTS, 2);
        cluster.runTransaction(AuthorizedCluster.ADMIN, EXISTS, EXISTS, EXISTS);
        offered = ((ApiVersionsResponse) cluster.call("nobody", new ApiVersionsRequest.Builder().build()))
                .data()
                .apiKeys();
        Set<AclBinding> acls = new HashSet<>();
        for (Row row : TABLE) {
            acls.addAll(acls(row.needs()));
            row.needs().forEach(need -> acls.addAll(acls(without(row, need))));
        }
        cluster.add(acls.toArray(AclBinding[]::new));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @Test
    void everyOfferedApiHasARow() {
        assertThat(Stream.concat(TABLE.stream().map(Row::api), BETWEEN_BROKERS.stream()))
                .containsAll(
                        offered.stream().map(api -> ApiKeys.forId(api.apiKey())).toList());
    }

    @Test
    @Order(1)
    void q2_1_statesOfSharePartitionsAreRefusedOnAListenerForClients() {
        for (ApiKeys api : BETWEEN_BROKERS) {
            assertThat(refusals(send(List.of(cluster(CLUSTER_ACTION)), row(api), api.latestVersion(), EXISTS, topicId)))
                    .containsOnly(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
    }

    /** U3.4, X12. Only a topic id, which nobody can guess, is known to be unknown. */
    @Test
    @Order(1)
    void clientWithoutRightsIsRefusedWhetherTheResourceExistsOrNot() {
        SoftAssertions.assertSoftly(softly -> forEachVersion((row, version) -> {
            AbstractResponse existing = send(List.of(), row, version, EXISTS, topicId);
            AbstractResponse absent = send(List.of(), row, version, ABSENT, NO_SUCH_ID);
            softly.assertThat(refusals(existing))
                    .as("%s v%d %s", row.api(), version, existing)
                    .isEqualTo(
                            row.needs().isEmpty()
                                    ? Set.of()
                                    : expected(row.needs().get(0)));
            if (absent.errorCounts().containsKey(Errors.UNKNOWN_TOPIC_ID)) {
                softly.assertThat(existing.toString())
                        .as("%s v%d does not tell the name of an id", row.api(), version)
                        .doesNotContain("name='" + EXISTS, "topic='" + EXISTS);
            } else if (!row.needs().isEmpty()) {
                softly.assertThat(existing.toString()
                                .replace(EXISTS, ABSENT)
                                .replace(topicId.toString(), NO_SUCH_ID.toString()))
                        .as("%s v%d", row.api(), version)
                        .isEqualTo(absent.toString());
            }
        }));
    }

    @Test
    @Order(2)
    void everyRightOfTheTableIsNeeded() {
        SoftAssertions.assertSoftly(softly -> forEachVersion((row, version) -> {
            for (Need need : row.needs()) {
                AbstractResponse response = send(without(row, need), row, version, EXISTS, topicId);
                softly.assertThat(refusals(response))
                        .as("%s v%d without %s: %s", row.api(), version, need, response)
                        .isEqualTo(expected(need));
            }
        }));
    }

    @Test
    @Order(3)
    void rightsOfTheTableSuffice() {
        SoftAssertions.assertSoftly(softly -> forEachVersion((row, version) -> {
            AbstractResponse response = send(row.needs(), row, version, EXISTS, topicId);
            softly.assertThat(response.errorCounts().keySet())
                    .as("%s v%d with %s: %s", row.api(), version, row.needs(), response)
                    .doesNotContainAnyElementsOf(REFUSALS)
                    .doesNotContain(Errors.UNKNOWN_SERVER_ERROR);
        }));
    }

    private static void forEachVersion(BiConsumer<Row, Short> check) {
        for (Row row : TABLE) {
            ApiVersion range = offered.find(row.api().id);
            assertThat(range).as("%s is offered", row.api()).isNotNull();
            int last = Math.min(row.to(), range.maxVersion());
            for (int version = Math.max(row.from(), range.minVersion()); version <= last; version++) {
                check.accept(row, (short) version);
            }
        }
    }

    private static List<Need> without(Row row, Need lacking) {
        return row.needs().stream()
                .flatMap(need -> need.equals(lacking) ? need.weaker() : Stream.of(need))
                .toList();
    }

    /** Each set of rights has a user of its own. */
    private static String user(List<Need> rights) {
        return rights.stream()
                .map(need -> need.operation().code() + "on" + need.type().code())
                .collect(Collectors.joining("-", "user", ""));
    }

    private static List<AclBinding> acls(List<Need> rights) {
        return rights.stream()
                .map(need -> AuthorizedCluster.allow(
                        user(rights),
                        need.operation(),
                        need.type(),
                        need.type() == CLUSTER ? Resource.CLUSTER_NAME : EXISTS))
                .toList();
    }

    private static AbstractResponse send(List<Need> rights, Row row, short version, String name, Uuid id) {
        ApiMessage body = SampleRequests.filled(row.api(), version);
        row.adjust().accept(body);
        byte[] request = new String(SampleRequests.bytes(row.api(), version, 0, body), StandardCharsets.ISO_8859_1)
                .replace(EXISTS, name)
                .replace(text(NO_SUCH_ID), text(id))
                .getBytes(StandardCharsets.ISO_8859_1);
        return cluster.call(user(rights), row.api(), version, request);
    }

    private static String text(Uuid id) {
        ByteBuffer bytes =
                ByteBuffer.allocate(16).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        return new String(bytes.array(), StandardCharsets.ISO_8859_1);
    }

    private static Set<Errors> refusals(AbstractResponse response) {
        return Stream.concat(response.errorCounts().keySet().stream(), Stream.of(uncounted(response)))
                .filter(REFUSALS::contains)
                .collect(Collectors.toSet());
    }

    /** Kafka's class leaves this error out of its counts. */
    private static Errors uncounted(AbstractResponse response) {
        return response instanceof AlterShareGroupOffsetsResponse altered
                ? Errors.forCode(altered.data().errorCode())
                : Errors.NONE;
    }

    private static Set<Errors> expected(Need lacking) {
        return lacking.error() == Errors.NONE ? Set.of() : Collections.singleton(lacking.error());
    }
}
