package io.tidemark.broker.health.latency;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.net.RawClient;
import io.tidemark.node.HttpProbe;
import io.tidemark.server.BrokerCluster;
import io.tidemark.server.Scrape;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares a real broker's metrics of requests with the requests that a client has sent, and with Kafka's own MBeans. */
@Tag("cluster")
class RequestMetricsTest {
    private static final String METRIC = "kafka_network_requestmetrics_";
    private static final MBeanServer BEANS = ManagementFactory.getPlatformMBeanServer();

    @Test
    void eachRequestCountsOnceUnderKafkasNames(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of("health.port", "0"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            cluster.awaitIsr("orders", 0, 1);
            int port = Integer.parseInt(cluster.bootstrap().split(":")[1]);
            try (RawClient client = new RawClient(port)) {
                client.call(produce("orders", -1, 0));
                client.call(produce("orders", -1, 0)); // a duplicate
                client.call(produce("missing", 1, 0));
                client.call(new ListGroupsRequest.Builder(new ListGroupsRequestData()).build()); // on a worker
                client.send(produce("orders", 0, 1));
                client.send(FetchRequest.Builder.forConsumer(
                                (short) 12,
                                300,
                                1 << 20,
                                Map.of(
                                        new TopicPartition("orders", 0),
                                        new FetchRequest.PartitionData(
                                                Uuid.ZERO_UUID, 0, 0, 2 << 20, Optional.empty())))
                        .build((short) 12));
                client.send(produce("missing", 0, 0));
                assertThat(client.closedByPeer()).isTrue();
            }

            Awaitility.await()
                    .untilAsserted(() -> assertThat(Scrape.metrics(cluster.healthPort(1)))
                            .containsEntry(METRIC + "totaltimems_count{request=\"Produce\"}", 5.0)
                            .containsEntry(METRIC + "requests_total{request=\"Produce\",version=\"9\"}", 5.0)
                            .containsEntry(
                                    METRIC + "errors_total{request=\"Produce\",error=\"UNKNOWN_TOPIC_OR_PARTITION\"}",
                                    1.0)
                            .containsEntry(METRIC + "errors_total{request=\"Produce\",error=\"NONE\"}", 3.0)
                            .containsEntry(METRIC + "localtimems_count{request=\"ListGroups\"}", 1.0)
                            .containsEntry(METRIC + "totaltimems_count{request=\"Fetch\"}", 1.0)
                            .containsEntry(METRIC + "totaltimems_count{request=\"FetchConsumer\"}", 1.0)
                            .hasEntrySatisfying(
                                    METRIC + "totaltimems{request=\"Produce\",quantile=\"0.99\"}",
                                    ms -> assertThat(ms).isPositive())
                            .doesNotContainKey(METRIC + "totaltimems_count{request=\"FetchFollower\"}"));

            org.apache.kafka.network.metrics.RequestMetrics kafkas =
                    new org.apache.kafka.network.metrics.RequestMetrics("OfKafka");
            kafkas.requestRate(ApiKeys.LIST_GROUPS.latestVersion());
            kafkas.markErrorMeter(Errors.NONE, 1);
            Awaitility.await()
                    .atMost(BrokerCluster.PATIENCE)
                    .untilAsserted(() ->
                            assertThat(attributes("ListGroups")).isNotEmpty().isEqualTo(attributes("OfKafka")));
        }
    }

    @Test
    void pageRefusesABadTime(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 1, Map.of("health.port", "0"))) {
            for (String since : List.of("", "0s", "-1m", "61m", "soon", "9".repeat(30) + "s")) {
                HttpProbe.Reply reply = Scrape.get(cluster.healthPort(1), "/latency?since=" + since);
                assertThat(reply.status() + " " + reply.body()).as(since).startsWith("400 since needs a time");
            }
            assertThat(Scrape.get(cluster.healthPort(1), "/latency?since=1h&topic=%00&client=")
                            .body())
                    .contains("\"slowMs\":50");
        }
    }

    private static Set<String> attributes(String request) throws JMException {
        Set<String> all = new TreeSet<>();
        for (ObjectName bean :
                BEANS.queryNames(new ObjectName("kafka.network:type=RequestMetrics,*,request=" + request), null)) {
            for (MBeanAttributeInfo attribute : BEANS.getMBeanInfo(bean).getAttributes()) {
                all.add(bean.toString().replace(request, "") + " " + attribute.getName());
            }
        }
        // This attribute is only a word for the unit, which no meter of Tidemark has.
        all.removeIf(attribute -> attribute.endsWith(" EventType"));
        return all;
    }

    private static ProduceRequest produce(String topic, int acks, int sequence) {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(30_000);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.withIdempotentRecords(
                                        Compression.NONE,
                                        7,
                                        (short) 0,
                                        sequence,
                                        new SimpleRecord(System.currentTimeMillis(), new byte[1]))))));
        return new ProduceRequest(data, (short) 9);
    }
}
