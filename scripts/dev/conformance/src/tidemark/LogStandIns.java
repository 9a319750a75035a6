package io.tidemark.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.Mockito.mock;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import kafka.cluster.Partition;
import kafka.log.LogManager;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.server.IntegrationTestUtils;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.mockito.stubbing.Answer;
import scala.Option;

/**
 * Stands where tests expect the logs of one Kafka broker. It has the facts that the protocol shows too: whether the
 * broker leads a partition, the log start offset of its replica (Fetch), its producers (DescribeProducers), and its
 * config (DescribeConfigs).
 */
final class LogStandIns {
    /** The last version that names topics. */
    private static final short FETCH_VERSION = 12;

    private final int broker;
    private final Nodes nodes;
    private final Insides insides;

    LogStandIns(int broker, Nodes nodes, Insides insides) {
        this.broker = broker;
        this.nodes = nodes;
        this.insides = insides;
    }

    ReplicaManager replicaManager() {
        return standIn(
                ReplicaManager.class,
                Map.of(
                        "localLog", call -> Option.apply(log(call.getArgument(0))),
                        "onlinePartition", call -> Option.apply(partition(call.getArgument(0)))));
    }

    LogManager logManager() {
        return standIn(
                LogManager.class,
                Map.of("getLog", call -> Option.apply(log(call.getArgument(0))), "getLog$default$2", call -> false));
    }

    private Partition partition(TopicPartition partition) {
        return standIn(
                Partition.class,
                Map.of("leaderLogIfLocal", call -> Option.apply(leads(partition) ? log(partition) : null)));
    }

    private UnifiedLog log(TopicPartition partition) {
        ProducerStateManager producers =
                standIn(ProducerStateManager.class, Map.of("activeProducers", call -> producers(partition)));
        return standIn(
                UnifiedLog.class,
                Map.of(
                        "logStartOffset", call -> logStartOffset(partition),
                        "producerStateManager", call -> producers,
                        "config", call -> config(partition.topic())));
    }

    private LogConfig config(String topic) throws IOException {
        DescribeConfigsRequestData request = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topic)
                        .setConfigurationKeys(null)));
        DescribeConfigsResponse response = IntegrationTestUtils.connectAndReceive(
                new DescribeConfigsRequest.Builder(request).build(),
                nodes.ports().get(broker));
        var row = response.data().results().get(0);
        assertEquals(Errors.NONE, Errors.forCode(row.errorCode()), "DescribeConfigs of " + topic);
        Map<String, String> values = new HashMap<>();
        row.configs().forEach(config -> values.put(config.name(), config.value()));
        return new LogConfig(values);
    }

    private <T> T standIn(Class<T> type, Map<String, Answer<?>> methods) {
        return mock(type, call -> {
            String method = call.getMethod().getName();
            if (!methods.containsKey(method)) {
                throw insides.reach(type.getSimpleName() + "." + method);
            }
            return methods.get(method).answer(call);
        });
    }

    private boolean leads(TopicPartition partition) {
        Nodes.Metadata seen = nodes.metadata().get(broker);
        Nodes.Topic topic = seen == null ? null : seen.topics().get(partition.topic());
        return topic != null && topic.partitions().get(partition.partition()).leader() == broker;
    }

    private long logStartOffset(TopicPartition partition) throws IOException {
        FetchRequestData request = new FetchRequestData()
                .setReplicaId(FetchRequest.DEBUGGING_CONSUMER_ID)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(partition.topic())
                        .setPartitions(
                                List.of(new FetchRequestData.FetchPartition().setPartition(partition.partition())))));
        FetchResponse response = IntegrationTestUtils.connectAndReceive(
                new FetchRequest(request, FETCH_VERSION), nodes.ports().get(broker));
        return response.data().responses().get(0).partitions().get(0).logStartOffset();
    }

    private Map<Long, ProducerStateEntry> producers(TopicPartition partition) throws IOException {
        DescribeProducersRequest.Builder request =
                new DescribeProducersRequest.Builder(new DescribeProducersRequestData());
        request.addTopic(partition.topic()).partitionIndexes().add(partition.partition());
        DescribeProducersResponse response = IntegrationTestUtils.connectAndReceive(
                request.build(), nodes.ports().get(broker));
        var row = response.data().topics().get(0).partitions().get(0);
        assertEquals(Errors.NONE, Errors.forCode(row.errorCode()), "DescribeProducers of " + partition);
        Map<Long, ProducerStateEntry> producers = new HashMap<>();
        for (var producer : row.activeProducers()) {
            long open = producer.currentTxnStartOffset();
            producers.put(
                    producer.producerId(),
                    new ProducerStateEntry(
                            producer.producerId(),
                            (short) producer.producerEpoch(),
                            producer.coordinatorEpoch(),
                            producer.lastTimestamp(),
                            open < 0 ? OptionalLong.empty() : OptionalLong.of(open)));
        }
        return producers;
    }
}
