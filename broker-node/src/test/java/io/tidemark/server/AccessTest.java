package io.tidemark.server;

import static io.tidemark.server.AuthorizedCluster.ADMIN;
import static io.tidemark.server.AuthorizedCluster.allow;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.resource.Resource;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what the table of {@link AccessTableTest} cannot show: filters, changes of ACLs, and attacks. The two brokers
 * have no ACL and are no super users.
 */
@Tag("cluster")
class AccessTest {
    private static final short FETCH = 17;
    private static final int MEGABYTE = 1 << 20;
    private static final int COORDINATORS_TAG = 100;

    @TempDir
    static Path root;

    private static AuthorizedCluster cluster;

    /** The id of the topic "hidden", which has records, and on which only the administrator has rights. */
    private static Uuid hidden;

    @BeforeAll
    static void start() throws Exception {
        cluster = new AuthorizedCluster(root, 2);
        hidden = cluster.createTopic("hidden", 1);
        cluster.runTransaction(ADMIN, "hidden", "hidden", "hidden");
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    /** U4.5. Each broker leads one partition, so one of them asks the other's coordinator and receives its marker. */
    @Test
    void brokersReplicateAndEndTransactionsWithoutAnAcl() throws Exception {
        cluster.createTopic("pay", 2);
        cluster.add(
                allow("payer", WRITE, TOPIC, "pay"),
                allow("payer", READ, TOPIC, "pay"),
                allow("payer", READ, GROUP, "pay"),
                allow("payer", WRITE, TRANSACTIONAL_ID, "pay"));
        cluster.runTransaction("payer", "pay", "pay", "pay");
        try (KafkaConsumer<String, String> consumer =
                cluster.consumer("payer", Map.of("isolation.level", "read_committed"))) {
            consumer.assign(List.of(new TopicPartition("pay", 0), new TopicPartition("pay", 1)));
            List<Integer> read = new ArrayList<>();
            await(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> read.add(record.partition()));
                assertThat(read).containsExactlyInAnyOrder(0, 1);
            });
        }
        assertThat(cluster.image().topic("pay").partitions())
                .allSatisfy(partition -> assertThat(partition.isr()).hasSize(2));
    }

    /** X8, U4.5. */
    @Test
    void onlyBrokerTwoFetchesAsReplicaTwo() throws Exception {
        cluster.add(allow("poser", READ, TOPIC, "hidden"));
        long epoch = cluster.image().broker(2).epoch();
        FetchRequest asTwo = FetchRequest.Builder.forReplica(FETCH, 2, epoch, 0, 1, rows("hidden", hidden))
                .build(FETCH);
        ListOffsetsRequest offsetsAsTwo = ListOffsetsRequest.Builder.forReplica((short) 9, 2)
                .setTargetTimes(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName("hidden")
                        .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1)))))
                .build((short) 9);

        assertThat(errors(cluster.call("poser", asTwo))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(errors(cluster.call(ADMIN, asTwo))).containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED);
        assertThat(errors(cluster.call("broker-3", asTwo))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(errors(cluster.call("broker-3", offsetsAsTwo))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(errors(cluster.call("broker-2", offsetsAsTwo))).isEmpty();
    }

    @Test
    void onlyABrokerReadsForARepairWithoutAnAcl() {
        FetchRequest repair = new FetchRequest.Builder(
                        FETCH, FETCH, FetchRequest.DEBUGGING_CONSUMER_ID, -1, 0, 1, rows("hidden", hidden))
                .build(FETCH);
        assertThat(FetchResponse.recordsSize(row(cluster.call("broker-2", repair))))
                .isPositive();
        assertThat(errors(cluster.call("nobody", repair))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    /** X8. An open transaction keeps the last stable offset below the log end offset. */
    @Test
    void replicaIdShowsAClientNoLaterOffset() throws Exception {
        cluster.createTopic("unstable", 1);
        cluster.add(allow("peeker", DESCRIBE, TOPIC, "unstable"));
        ListOffsetsRequest asTwo = ListOffsetsRequest.Builder.forReplica((short) 9, 2)
                .setTargetTimes(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName("unstable")
                        .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1)))))
                .build((short) 9);
        asTwo.data().setIsolationLevel(IsolationLevel.READ_COMMITTED.id());
        try (KafkaProducer<String, String> open = cluster.producer(ADMIN, Map.of("transactional.id", "unstable"))) {
            open.initTransactions();
            open.beginTransaction();
            open.send(new ProducerRecord<>("unstable", "value")).get();
            Map.of("peeker", 0L, "broker-2", 1L).forEach((user, offset) -> {
                ListOffsetsResponse response = (ListOffsetsResponse) cluster.call(user, asTwo);
                assertThat(response.topics().get(0).partitions().get(0).offset())
                        .as(user)
                        .isEqualTo(offset);
            });
            open.abortTransaction();
        }
    }

    /** U4.5. A principal without a broker's certificate, as that of every broker with SASL, needs only this ACL. */
    @Test
    void clusterActionAloneLetsAFollowerFetch() throws Exception {
        Uuid topic = cluster.createTopic("followed", 1);
        FetchRequest asTwo = FetchRequest.Builder.forReplica(
                        FETCH, 2, cluster.image().broker(2).epoch(), 0, 1, rows("followed", topic))
                .build(FETCH);
        assertThat(errors(cluster.call("operator-follower", asTwo))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        cluster.add(allow("CN=operator-follower", CLUSTER_ACTION, CLUSTER, Resource.CLUSTER_NAME));
        await(() -> assertThat(errors(cluster.call("operator-follower", asTwo))).isEmpty());
    }

    /** U3.5. Only the field names a topic that exists. The marker has no valid producer, so it is never written. */
    @Test
    void coordinatorsFieldOfAnAdministratorIsIgnored() throws Exception {
        cluster.add(allow("CN=operator-aborter", ALTER, CLUSTER, Resource.CLUSTER_NAME));
        WriteTxnMarkersRequestData.WritableTxnMarker marker = new WriteTxnMarkersRequestData.WritableTxnMarker()
                .setProducerId(-1)
                .setTopics(List.of(new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                        .setName("absent")
                        .setPartitionIndexes(List.of(0))));
        ByteBuffer delivery = ByteBuffer.allocate(28)
                .putLong(hidden.getMostSignificantBits())
                .putLong(hidden.getLeastSignificantBits());
        marker.unknownTaggedFields().add(new RawTaggedField(COORDINATORS_TAG, delivery.array()));
        WriteTxnMarkersRequest request = new WriteTxnMarkersRequest.Builder(
                        new WriteTxnMarkersRequestData().setMarkers(List.of(marker)))
                .build((short) 1);
        assertThat(errors(cluster.call("broker-2", request))).containsExactly(Errors.INVALID_REQUEST);
        assertThat(errors(cluster.call("operator-aborter", request)))
                .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    /** X22. */
    @Test
    void refusalNamesARepeatedPartitionOnce() {
        AddPartitionsToTxnRequest request = AddPartitionsToTxnRequest.Builder.forClient(
                        "hidden", 0, (short) 0, Collections.nCopies(1_000, new TopicPartition("hidden", 0)))
                .build((short) 3);
        AddPartitionsToTxnResponse response = (AddPartitionsToTxnResponse) cluster.call("nobody", request);
        assertThat(response.data()
                        .resultsByTopicV3AndBelow()
                        .find("hidden")
                        .resultsByPartition()
                        .size())
                .isOne();
    }

    /** X23. */
    @Test
    void costlyRegularExpressionsAreRefused() {
        String large = "((" + "a".repeat(100) + "){100}){10}";
        ConsumerGroupHeartbeatRequest join = new ConsumerGroupHeartbeatRequest.Builder(
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId("costly")
                                .setMemberId("member")
                                .setRebalanceTimeoutMs(1_000)
                                .setTopicPartitions(List.of())
                                .setSubscribedTopicRegex(large))
                .build();
        assertThat(errors(cluster.call(ADMIN, join))).containsExactly(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(errors(cluster.call(ADMIN, listTransactions(large))))
                .containsExactly(Errors.INVALID_REGULAR_EXPRESSION);
    }

    private static ListTransactionsRequest listTransactions(String pattern) {
        return new ListTransactionsRequest.Builder(new ListTransactionsRequestData().setTransactionalIdPattern(pattern))
                .build();
    }

    /** X12. */
    @Test
    void transactionalBatchNeedsTheRightOnItsId() throws Exception {
        Uuid topic = cluster.createTopic("open", 1);
        cluster.add(allow("writer", WRITE, TOPIC, "open"));
        MemoryRecords batch = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 0, (short) 0, 0, new SimpleRecord(new byte[1]));
        for (String id : new String[] {"hidden", "", null}) {
            assertThat(errors(cluster.call("writer", produce(topic, id, batch))))
                    .as("with the id %s", id)
                    .containsExactly(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        }
    }

    /** U3.3, X13. */
    @Test
    void connectionLosesARememberedRightWithItsAcl() throws Exception {
        Uuid topic = cluster.createTopic("shared", 1);
        AclBinding first = allow("first", WRITE, TOPIC, "shared");
        cluster.add(first, allow("second", WRITE, TOPIC, "shared"));
        await(() -> assertThat(errors(cluster.call("first", produce(topic)))).isEmpty());
        cluster.remove(first);
        assertThat(errors(cluster.call("first", produce(topic)))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(errors(cluster.call("second", produce(topic)))).isEmpty();
    }

    /** U3.3. The partition is idle, so that nothing but the change of ACLs makes the session look at it. */
    @Test
    void runningFetchSessionLosesAndRegainsAccess() throws Exception {
        Uuid topic = cluster.createTopic("idle", 1);
        AclBinding read = allow("idler", READ, TOPIC, "idle");
        cluster.add(read);
        await(() -> assertThat(errors(cluster.call("idler", fetch(FetchMetadata.LEGACY, 0, 1, rows("idle", topic)))))
                .isEmpty());
        int session = ((FetchResponse) cluster.call("idler", fetch(FetchMetadata.INITIAL, 0, 1, rows("idle", topic))))
                .sessionId();
        assertThat(errors(cluster.call("idler", next(session, 1)))).isEmpty();
        cluster.remove(read);
        assertThat(errors(cluster.call("idler", next(session, 2)))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(errors(cluster.call(ADMIN, produce(topic)))).isEmpty();
        assertThat(errors(cluster.call("idler", next(session, 3)))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        cluster.add(read);
        assertThat(FetchResponse.recordsSize(row(cluster.call("idler", next(session, 4)))))
                .isPositive();
    }

    /** U3.3. The fetch has read "hidden" when it is parked; a large record in another topic ends its wait. */
    @Test
    void parkedFetchWithholdsWhatItHasRead() throws Exception {
        Uuid bell = cluster.createTopic("bell", 1);
        await(() -> assertThat(errors(cluster.call(ADMIN, produce(bell)))).isEmpty());
        AclBinding read = allow("waiter", READ, TOPIC, "hidden");
        cluster.add(read, allow("waiter", READ, TOPIC, "bell"));
        Map<TopicPartition, FetchRequest.PartitionData> both = rows("hidden", hidden);
        assertThat(FetchResponse.recordsSize(row(cluster.call("waiter", fetch(FetchMetadata.LEGACY, 0, 1, both)))))
                .isPositive();
        both.putAll(rows("bell", bell));

        cluster.send("waiter", fetch(FetchMetadata.LEGACY, 60_000, 10_000, both));
        cluster.remove(read);
        cluster.call(ADMIN, produce(bell, null, records(10_000)));
        FetchResponse response = (FetchResponse) cluster.receive("waiter", ApiKeys.FETCH, FETCH);

        assertThat(response.data().responses()).hasSize(2).allSatisfy(topic -> {
            FetchResponseData.PartitionData row = topic.partitions().get(0);
            if (topic.topicId().equals(hidden)) {
                assertThat(Errors.forCode(row.errorCode())).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
                assertThat(FetchResponse.recordsSize(row)).isZero();
            } else {
                assertThat(FetchResponse.recordsSize(row))
                        .as("the fetch has waited")
                        .isGreaterThan(10_000);
            }
        });
    }

    @Test
    void fetchSessionBelongsToItsPrincipal() {
        int session = ((FetchResponse) cluster.call(ADMIN, fetch(FetchMetadata.INITIAL, 0, 1, rows("hidden", hidden))))
                .sessionId();
        assertThat(errors(cluster.call("nobody", next(session, 1)))).containsExactly(Errors.FETCH_SESSION_ID_NOT_FOUND);
        cluster.call("nobody", next(session, FetchMetadata.FINAL_EPOCH));
        assertThat(errors(cluster.call(ADMIN, next(session, 1)))).isEmpty();
    }

    /** U3.5, U3.6. */
    @Test
    void listsAndOperationsShowOnlyWhatTheClientMayDo() throws Exception {
        cluster.createTopic("aside", 1);
        cluster.runTransaction(ADMIN, "seen", "aside", "seen");
        cluster.admin()
                .alterConsumerGroupOffsets("seen", Map.of(new TopicPartition("hidden", 0), new OffsetAndMetadata(1)))
                .all()
                .get();
        cluster.add(
                allow("viewer", READ, TOPIC, "aside"),
                allow("viewer", DELETE, GROUP, "seen"),
                allow("viewer", DESCRIBE, TRANSACTIONAL_ID, "seen"));
        try (Admin viewer = Admin.create(cluster.client("viewer"));
                KafkaProducer<String, String> open = cluster.producer(ADMIN, Map.of("transactional.id", "seen"))) {
            open.initTransactions();
            open.beginTransaction();
            open.send(new ProducerRecord<>("aside", "value")).get();
            open.send(new ProducerRecord<>("hidden", "value")).get();
            assertThat(viewer.describeTransactions(List.of("seen"))
                            .description("seen")
                            .get()
                            .topicPartitions())
                    .containsExactly(new TopicPartition("aside", 0));
            open.abortTransaction();

            assertThat(viewer.listTopics().names().get()).containsExactly("aside");
            assertThat(viewer.listGroups().all().get())
                    .extracting(GroupListing::groupId)
                    .containsExactly("seen");
            assertThat(viewer.listTransactions().all().get())
                    .extracting(TransactionListing::transactionalId)
                    .containsExactly("seen");
            assertThat(viewer.listConsumerGroupOffsets("seen")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsOnlyKeys(new TopicPartition("aside", 0));
            DescribeTopicsOptions ofTopic = new DescribeTopicsOptions().includeAuthorizedOperations(true);
            assertThat(viewer.describeTopics(List.of("aside"), ofTopic)
                            .allTopicNames()
                            .get()
                            .get("aside")
                            .authorizedOperations())
                    .containsExactlyInAnyOrder(READ, DESCRIBE);
            DescribeConsumerGroupsOptions ofGroup =
                    new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true);
            assertThat(viewer.describeConsumerGroups(List.of("seen", "hidden"), ofGroup)
                            .describedGroups()
                            .get("seen")
                            .get()
                            .authorizedOperations())
                    .containsExactlyInAnyOrder(DELETE, DESCRIBE);

            DescribeClusterOptions ofCluster = new DescribeClusterOptions().includeAuthorizedOperations(true);
            cluster.add(allow("viewer", IDEMPOTENT_WRITE, CLUSTER, Resource.CLUSTER_NAME));
            assertThat(viewer.describeCluster(ofCluster).authorizedOperations().get())
                    .isEmpty();
            cluster.add(allow("viewer", ALTER, CLUSTER, Resource.CLUSTER_NAME));
            assertThat(viewer.describeCluster(ofCluster).authorizedOperations().get())
                    .containsExactlyInAnyOrder(IDEMPOTENT_WRITE, ALTER, DESCRIBE);
            assertThat(viewer.listGroups().all().get())
                    .extracting(GroupListing::groupId)
                    .contains("hidden");
        }
        DescribeTopicPartitionsResponseData page = (DescribeTopicPartitionsResponseData) cluster.call(
                        "viewer",
                        new DescribeTopicPartitionsRequest(
                                new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(1)))
                .data();
        assertThat(page.topics()).extracting(topic -> topic.name()).containsExactly("aside");
        assertThat(page.nextCursor()).as("the cursor names no hidden topic").isNull();
    }

    @Test
    void regularExpressionSeesOnlyDescribableTopics() throws Exception {
        cluster.createTopic("matched", 1);
        cluster.add(
                allow("matcher", READ, TOPIC, "matched"),
                allow("matcher", READ, GROUP, "pattern"),
                allow("auditor", DESCRIBE, GROUP, "pattern"));
        try (KafkaConsumer<String, String> consumer =
                        cluster.consumer("matcher", Map.of("group.id", "pattern", "group.protocol", "consumer"));
                Admin auditor = Admin.create(cluster.client("auditor"))) {
            consumer.subscribe(new SubscriptionPattern("matched|hidden"));
            await(() -> {
                consumer.poll(Duration.ofMillis(50));
                assertThat(consumer.assignment()).isNotEmpty();
            });
            assertThat(cluster.admin()
                            .describeConsumerGroups(List.of("pattern"))
                            .all()
                            .get()
                            .get("pattern")
                            .members())
                    .flatMap(member -> member.targetAssignment().orElseThrow().topicPartitions())
                    .containsExactly(new TopicPartition("matched", 0));
            assertThatThrownBy(() -> auditor.describeConsumerGroups(List.of("pattern"))
                            .all()
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void topicIsCreatedOnlyWithTheRightToCreateIt() throws Exception {
        cluster.add(
                allow("maker", DESCRIBE, TOPIC, "*"),
                allow("maker", CREATE, TOPIC, "asked"),
                allow("maker", CREATE, TOPIC, "made"));
        assertThat(errors(cluster.call("maker", new MetadataRequest.Builder(List.of("wished", "asked"), true).build())))
                .containsExactlyInAnyOrder(Errors.TOPIC_AUTHORIZATION_FAILED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        await(() -> assertThat(cluster.image().topic("asked")).isNotNull());
        assertThat(cluster.image().topic("wished")).isNull();
        try (Admin maker = Admin.create(cluster.client("maker"))) {
            CreateTopicsResult made = maker.createTopics(List.of(new NewTopic("made", 1, (short) 1)));
            made.all().get();
            assertThatThrownBy(() -> made.config("made").get()).hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    /** X11, U4.8. Not even a super user can. */
    @Test
    void requestsSetNoSecretClassOrPath() {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        Map.of(
                        "listener.name.clients.ssl.keystore.password", "secret",
                        "listener.name.clients.plain.sasl.jaas.config", "com.sun.security.auth.module.JndiLoginModule;",
                        "sasl.oauthbearer.token.endpoint.url", "file:///etc/passwd",
                        "ssl.truststore.location", "/etc/passwd",
                        "super.users", "User:nobody",
                        "metric.reporters", "a.Reporter",
                        "config.providers", "file",
                        "some.plugin.class", "a.Plugin",
                        "some.plugin.Password", "secret")
                .forEach((key, value) -> assertThatThrownBy(() -> set(broker, key, value))
                        .hasCauseInstanceOf(
                                key.startsWith("ssl.")
                                        ? InvalidRequestException.class
                                        : InvalidConfigurationException.class)
                        .hasMessageContaining(key)
                        .hasMessageContaining("kept in the node's files; certificates are re-read by themselves"));
        assertThat(cluster.image().configs(io.tidemark.model.metadata.ConfigResource.broker(1)))
                .isEmpty();
    }

    /** X11, U4.8. A resolved reference would show its value in the error, as in CVE-2024-31141. */
    @Test
    void referencesFromTheNetworkAreNotResolved() throws Exception {
        Path file = Files.writeString(root.resolve("stolen.properties"), "key=loot");
        String reference = "${file:" + file + ":key}";
        Map<ConfigResource, String> keys = Map.of(
                new ConfigResource(ConfigResource.Type.TOPIC, "hidden"), "retention.ms",
                new ConfigResource(ConfigResource.Type.GROUP, "hidden"), "consumer.session.timeout.ms",
                new ConfigResource(ConfigResource.Type.BROKER, ""), "log.retention.ms");
        keys.forEach((resource, key) -> {
            assertThatThrownBy(() -> set(resource, key, reference)).hasMessageContaining(reference);
            assertThatThrownBy(() -> set(
                            resource,
                            key,
                            reference,
                            "config.providers",
                            "file",
                            "config.providers.file.class",
                            FileConfigProvider.class.getName()))
                    .hasCauseInstanceOf(InvalidConfigurationException.class)
                    .hasMessageNotContaining("loot");
        });
    }

    /** U4.8. */
    @Test
    void secretsOfTheFileAreDescribedWithoutTheirValues() throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        Config config = cluster.admin()
                .describeConfigs(List.of(broker), new DescribeConfigsOptions().includeSynonyms(true))
                .all()
                .get()
                .get(broker);
        ConfigEntry password = config.get("listener.name.other.ssl.keystore.password");
        assertThat(password.isSensitive()).isTrue();
        assertThat(password.value()).isNull();
        assertThat(config.entries())
                .flatMap(ConfigEntry::synonyms)
                .extracting(ConfigEntry.ConfigSynonym::value)
                .contains("required")
                .doesNotContain(AuthorizedCluster.SECRET);
    }

    private static void set(ConfigResource resource, String... keysAndValues) throws Exception {
        List<AlterConfigOp> edits = new ArrayList<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            edits.add(new AlterConfigOp(
                    new ConfigEntry(keysAndValues[i], keysAndValues[i + 1]), AlterConfigOp.OpType.SET));
        }
        cluster.admin().incrementalAlterConfigs(Map.of(resource, edits)).all().get();
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await().pollInSameThread().atMost(BrokerCluster.PATIENCE).untilAsserted(assertion);
    }

    private static Set<Errors> errors(AbstractResponse response) {
        Set<Errors> errors = new HashSet<>(response.errorCounts().keySet());
        errors.remove(Errors.NONE);
        return errors;
    }

    private static Map<TopicPartition, FetchRequest.PartitionData> rows(String topic, Uuid id) {
        return new LinkedHashMap<>(Map.of(
                new TopicPartition(topic, 0), new FetchRequest.PartitionData(id, 0, 0, MEGABYTE, Optional.empty())));
    }

    private static FetchRequest fetch(
            FetchMetadata session, int waitMs, int minBytes, Map<TopicPartition, FetchRequest.PartitionData> rows) {
        return FetchRequest.Builder.forConsumer(FETCH, waitMs, minBytes, rows)
                .metadata(session)
                .build(FETCH);
    }

    private static FetchRequest next(int session, int epoch) {
        return fetch(new FetchMetadata(session, epoch), 0, 1, Map.of());
    }

    private static FetchResponseData.PartitionData row(AbstractResponse response) {
        return ((FetchResponse) response).data().responses().get(0).partitions().get(0);
    }

    private static MemoryRecords records(int bytes) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[bytes]));
    }

    private static ProduceRequest produce(Uuid topic) {
        return produce(topic, null, records(1));
    }

    private static ProduceRequest produce(Uuid topic, String transactionalId, MemoryRecords records) {
        ProduceRequestData data = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(30_000)
                .setTransactionalId(transactionalId);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setTopicId(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return new ProduceRequest(data, (short) 13);
    }
}
