package io.tidemark.broker.api;

import static io.tidemark.node.TestWaits.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.mirror.FormerSources;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.NetSettings;
import io.tidemark.broker.net.RawClient;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.PartitionState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The metadata of a producer can name another broker's port for the leader. The producer must then write nothing there,
 * and refresh its metadata.
 */
@Tag("cluster")
class SwappedPortsTest {
    private static final TopicId TOPIC = new TopicId(5, 6);

    private final List<Integer> writtenTo = new CopyOnWriteArrayList<>();

    @Test
    void recordReachesItsLeaderOnceThePortsAreCorrect() throws Exception {
        try (TestBroker first = new TestBroker(1, new FakeQuorum(), NetSettings.defaults(1), writes(1));
                TestBroker second = new TestBroker(2, first.quorum, NetSettings.defaults(1), writes(2))) {
            first.quorum.apply(
                    new MetadataRecord.TopicCreated("t", TOPIC),
                    new MetadataRecord.PartitionCreated(
                            PartitionState.created(new PartitionId(TOPIC, 0), List.of(2), List.of(2), 2)));
            first.quorum.register(1, "", endpoint(second));
            first.quorum.register(2, "", endpoint(first));
            Map<String, Object> settings = Map.of(
                    "bootstrap.servers", first.address(), "enable.idempotence", false, "reconnect.backoff.max.ms", 100);
            try (KafkaProducer<String, String> producer =
                    new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                assertThat(producer.partitionsFor("t")).hasSize(1);
                Future<RecordMetadata> record = producer.send(new ProducerRecord<>("t", "value"));
                assertThat(record).failsWithin(Duration.ofSeconds(2)).withThrowableOfType(TimeoutException.class);
                first.quorum.register(1, "", endpoint(first));
                first.quorum.register(2, "", endpoint(second));
                assertThat(record.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).offset())
                        .isEqualTo(7);
            }
        }
        assertThat(writtenTo).containsExactly(2);
    }

    @Test
    void connectionIsClosedAfterRebootstrapRequired() throws Exception {
        ApiVersionsRequest request = meantFor(TestApis.CLUSTER_ID, 2);
        try (TestBroker broker = new TestBroker();
                RawClient client = new RawClient(broker.port)) {
            assertThat(client.call(request).errorCounts()).containsOnlyKeys(Errors.REBOOTSTRAP_REQUIRED);
            assertThat(client.closedByPeer()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SWITCHED, source, NONE",
        "COPYING, source, REBOOTSTRAP_REQUIRED",
        "SWITCHED, other, REBOOTSTRAP_REQUIRED"
    })
    void clientOfASwitchedSourceIsAdmittedAlsoAfterTheMirrorHasEnded(
            Mirror.Phase phase, String cluster, Errors expected) throws Exception {
        Mirror.Settings settings = new Mirror.Settings("source", List.of("*"), 0, 1, Map.of(), false);
        FormerSources sources = new FormerSources();
        sources.follow(List.of(new Mirror("m", 1, 1, settings, phase, 0, "", List.of())));
        sources.follow(List.of());
        try (TestBroker broker = new TestBroker(
                        1, new FakeQuorum(), NetSettings.defaults(1), apis -> apis.formerClusters(sources::contains));
                RawClient client = new RawClient(broker.port)) {
            assertThat(client.call(meantFor(cluster, 7)).errorCounts()).containsOnlyKeys(expected);
        }
    }

    private static ApiVersionsRequest meantFor(String cluster, int broker) {
        return new ApiVersionsRequest(
                new ApiVersionsRequestData()
                        .setClientSoftwareName("c")
                        .setClientSoftwareVersion("1")
                        .setClusterId(cluster)
                        .setNodeId(broker),
                (short) 5);
    }

    /** Acknowledges every write and records which broker received it. */
    private UnaryOperator<ApiDispatcher.Builder> writes(int broker) {
        return apis -> apis.register(ApiKeys.PRODUCE, call -> {
            writtenTo.add(broker);
            acknowledge(call);
        });
    }

    private static void acknowledge(Call call) {
        ProduceResponseData answer = new ProduceResponseData();
        for (ProduceRequestData.TopicProduceData topic :
                ((ProduceRequest) call.body()).data().topicData()) {
            answer.responses()
                    .add(new ProduceResponseData.TopicProduceResponse()
                            .setTopicId(topic.topicId())
                            .setPartitionResponses(
                                    List.of(new ProduceResponseData.PartitionProduceResponse().setBaseOffset(7))));
        }
        call.respond(new ProduceResponse(answer));
    }

    private static Endpoint endpoint(TestBroker broker) {
        return new Endpoint(TestBroker.LISTENER, "127.0.0.1", broker.port);
    }
}
