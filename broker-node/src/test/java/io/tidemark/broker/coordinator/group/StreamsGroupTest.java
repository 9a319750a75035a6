package io.tidemark.broker.coordinator.group;

import static io.tidemark.server.AuthorizedCluster.allow;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.AuthorizedCluster;
import io.tidemark.server.GroupClients;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams groups on a broker with TLS and ACLs. {@code ecosystem.sh} runs Kafka Streams itself through kills. */
@Tag("cluster")
class StreamsGroupTest {
    private static final String INPUT = "input";

    @TempDir
    static Path root;

    private static AuthorizedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new AuthorizedCluster(root, 1);
        cluster.createTopic(INPUT, 3);
        GroupClients.awaitCoordinators(cluster.admin());
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static StreamsMember member(String user, String group, Topology topology) {
        return new StreamsMember(group, topology, request -> cluster.call(user, request));
    }

    private static String awaitFailure(StreamsMember member) {
        return member.await(answer -> String.valueOf(answer.status()).contains("not created"))
                .status()
                .toString();
    }

    @Test
    void memberGetsItsTasksOnceItMayCreateItsChangelog() throws Exception {
        String changelog = "c".repeat(249);
        StreamsMember member = member("ann", "sums", StreamsMember.topology(INPUT, changelog));
        cluster.add(
                allow("ann", AclOperation.READ, ResourceType.GROUP, "sums"),
                allow("ann", AclOperation.READ, ResourceType.TOPIC, INPUT));
        assertThat(member.beat().errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        AclBinding sees = allow("ann", AclOperation.DESCRIBE, ResourceType.TOPIC, changelog);
        cluster.add(sees);
        assertThat(awaitFailure(member)).contains(changelog + " (the client needs CREATE");

        cluster.add(allow("ann", AclOperation.CREATE, ResourceType.TOPIC, changelog));

        assertThat(member.awaitTasks()).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(cluster.image().topic(changelog).partitions()).hasSize(3);
        assertThat(settings(new ConfigResource(ConfigResource.Type.TOPIC, changelog)))
                .containsEntry("cleanup.policy", "compact");
        AbstractRequest describe = new StreamsGroupDescribeRequest.Builder(
                        new StreamsGroupDescribeRequestData().setGroupIds(List.of("sums")))
                .build();
        assertThat(cluster.call("ann", describe).toString()).contains(changelog);
        cluster.remove(sees);
        AbstractResponse hidden = cluster.call("ann", describe);
        assertThat(hidden.errorCounts()).containsOnlyKeys(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(hidden.toString()).doesNotContain(changelog);
    }

    /** Topics are created within the member's quota (Q1.3). The first one overdraws it, as on Kafka. */
    @Test
    void internalTopicsCountAgainstTheQuotaOfTheirMember() throws Exception {
        cluster.add(
                allow("eve", AclOperation.READ, ResourceType.GROUP, "*"),
                allow("eve", AclOperation.ALL, ResourceType.TOPIC, "*"));
        cluster.admin()
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "eve")),
                        List.of(new ClientQuotaAlteration.Op("controller_mutation_rate", 0.001)))))
                .all()
                .get();
        assertThat(awaitFailure(member("eve", "metered", StreamsMember.topology(INPUT, "metered-1", "metered-2"))))
                .containsIgnoringCase("quota");
    }

    /** The status MISSING_INTERNAL_TOPICS carries the reasons (Q1.4). */
    @Test
    void memberLearnsWhyTopicsAreMissing() {
        Topology topology = StreamsMember.topology(INPUT, "a", "b", "c", "d", "e");
        topology.subtopologies().get(0).stateChangelogTopics().forEach(topic -> topic.setReplicationFactor((short) 2));

        assertThat(awaitFailure(member(AuthorizedCluster.ADMIN, "wide", topology)))
                .contains("not created: a (INVALID_REPLICATION_FACTOR", ") and 2 more");
    }

    /** A topology with an illegal name or an internal topic of the brokers is invalid (Q1.2). */
    @Test
    void badTopologiesAreRefused() {
        Topology twice = StreamsMember.topology(INPUT);
        twice.subtopologies().add(twice.subtopologies().get(0).duplicate().setSubtopologyId("1"));
        for (Topology topology : List.of(
                twice,
                StreamsMember.topology("__consumer_offsets"),
                StreamsMember.topology(INPUT, "__transaction_state"),
                StreamsMember.topology(INPUT, "no name"),
                StreamsMember.topology(INPUT, "x".repeat(32_000), "y".repeat(32_000)))) {
            assertThat(member(AuthorizedCluster.ADMIN, "bad", topology).beat().errorCode())
                    .isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY.code());
        }
    }

    /** A group's settings override the broker's (Q1.6). The controllers have their own list of these keys. */
    @Test
    void everyKeyOfAGroupCanBeSet() throws Exception {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "tuned");
        Map<String, String> settings = settings(group);
        settings.put("streams.heartbeat.interval.ms", "7000");
        List<AlterConfigOp> changes = new ArrayList<>();
        settings.forEach(
                (key, value) -> changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));

        cluster.admin().incrementalAlterConfigs(Map.of(group, changes)).all().get();

        assertThat(settings(group)).isEqualTo(settings).containsKey("streams.num.standby.replicas");
        member(AuthorizedCluster.ADMIN, "tuned", StreamsMember.topology(INPUT))
                .await(answer -> answer.heartbeatIntervalMs() == 7_000);
    }

    private static Map<String, String> settings(ConfigResource resource) throws Exception {
        Map<String, String> values = new HashMap<>();
        cluster.admin()
                .describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .entries()
                .forEach(entry -> values.put(entry.name(), entry.value()));
        return values;
    }
}
