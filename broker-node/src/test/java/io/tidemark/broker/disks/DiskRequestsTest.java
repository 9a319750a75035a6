package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import io.tidemark.broker.net.RawClient;
import io.tidemark.config.DiskConfig;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's requests that cordon directories and move replicas, sent to one broker with two disks. */
@Tag("cluster")
class DiskRequestsTest {
    private static final ConfigResource BROKER = broker("1");

    private static BrokerCluster cluster;
    private static Admin admin;
    private static String first;
    private static String second;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        first = root.resolve("a").toString();
        second = root.resolve("b").toString();
        cluster = new BrokerCluster(
                root, 1, 1, Map.of(), id -> id == 1 ? Map.of("log.dirs", first + "," + second) : Map.of());
        admin = GroupClients.admin(cluster);
    }

    @AfterEach
    void uncordon() throws Exception {
        edit(OpType.DELETE, null);
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void cordonIsAListAndHoldsForTheNextRequest() throws Exception {
        edit(OpType.APPEND, first);
        edit(OpType.APPEND, second);
        assertThatThrownBy(creation()::get)
                .hasCauseInstanceOf(InvalidReplicationFactorException.class)
                .hasMessageContaining("cordoned");
        edit(OpType.SUBTRACT, first + ",/removed");
        creation().get();
        assertThat(shown())
                .extracting(ConfigEntry::value, ConfigEntry::type, ConfigEntry::source)
                .containsExactly(second, ConfigEntry.ConfigType.LIST, ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG);
    }

    @Test
    void starStandsAlone() throws Exception {
        assertThatThrownBy(() -> edit(OpType.SET, "*," + first)).hasCauseInstanceOf(InvalidRequestException.class);
        edit(OpType.SET, "*");
        assertThatThrownBy(() -> edit(OpType.APPEND, first)).hasCauseInstanceOf(InvalidRequestException.class);
        assertThat(shown().value()).isEqualTo("*");
    }

    @Test
    void olderAlterConfigsChecksEachResourceByItself() throws Exception {
        assertThat(replace("/unknown", BROKER)).containsExactly(Errors.INVALID_REQUEST);
        assertThat(replace(first, broker("2"))).containsExactly(Errors.INVALID_REQUEST);
        assertThat(replace("*", broker(""), BROKER)).containsOnly(Errors.INVALID_REQUEST, Errors.NONE);
        assertThatThrownBy(creation()::get).hasCauseInstanceOf(InvalidReplicationFactorException.class);
    }

    @Test
    void moveOfFarMorePartitionsThanExistIsRefused() {
        assertThatThrownBy(move(10)::get).hasCauseInstanceOf(ReplicaNotAvailableException.class);
        assertThatThrownBy(move(6_000)::get).hasCauseInstanceOf(InvalidRequestException.class);
    }

    private static Future<Void> move(int partitions) {
        return admin.alterReplicaLogDirs(IntStream.range(0, partitions)
                        .boxed()
                        .collect(Collectors.toMap(index -> new TopicPartitionReplica("t", index, 1), index -> first)))
                .all();
    }

    private static ConfigResource broker(String name) {
        return new ConfigResource(ConfigResource.Type.BROKER, name);
    }

    private static void edit(OpType operation, String value) throws Exception {
        AlterConfigOp edit = new AlterConfigOp(new ConfigEntry(DiskConfig.CORDONED, value), operation);
        admin.incrementalAlterConfigs(Map.of(BROKER, List.of(edit))).all().get();
    }

    private static Set<Errors> replace(String value, ConfigResource... resources) throws Exception {
        AlterConfigsRequest.Config config = new AlterConfigsRequest.Config(
                List.of(new AlterConfigsRequest.ConfigEntry(DiskConfig.CORDONED, value)));
        try (RawClient client = new RawClient(Utils.getPort(cluster.bootstrap()))) {
            return client.call(
                            new AlterConfigsRequest.Builder(Maps.toMap(List.of(resources), resource -> config), false)
                                    .build())
                    .errorCounts()
                    .keySet();
        }
    }

    private static ConfigEntry shown() throws Exception {
        return admin.describeConfigs(List.of(BROKER)).all().get().get(BROKER).get(DiskConfig.CORDONED);
    }

    private static Future<Void> creation() {
        return admin.createTopics(
                        List.of(new NewTopic("t", 1, (short) 1)), new CreateTopicsOptions().validateOnly(true))
                .all();
    }
}
