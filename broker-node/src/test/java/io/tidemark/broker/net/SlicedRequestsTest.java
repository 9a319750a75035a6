package io.tidemark.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.BrokerCluster;
import io.tidemark.server.GroupClients;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests and responses that take several turns of several loops lose no record, and keep their order (X22). */
@Tag("cluster")
class SlicedRequestsTest {
    /** More than a slice for each of two loops. */
    private static final int PARTITIONS = 600;

    private static final int LAST = PARTITIONS - 1;

    @Test
    void batchesKeepTheirOrderOnTheLeaderAndItsFollower(@TempDir Path root) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster(root, 1, 2, Map.of("num.network.threads", "2"))) {
            Map<Integer, List<Integer>> replicas = new HashMap<>();
            IntStream.range(0, PARTITIONS).forEach(partition -> replicas.put(partition, List.of(1, 2)));
            try (Admin admin = GroupClients.admin(cluster)) {
                NewTopic topic = new NewTopic(WideRequests.TOPIC, replicas).configs(Map.of("min.insync.replicas", "1"));
                admin.createTopics(List.of(topic)).all().get();
            }
            awaitRecords(cluster, 0);
            cluster.stop(2);
            awaitIsrs(cluster, 1);
            try (RawClient client = firstBroker(cluster)) {
                // The second request would reach its partition long before the first does.
                List<AbstractRequest> requests = List.of(produce(1, 0, 0), produce(1, 1, LAST));
                sendTogether(client, requests);
                assertThat(client.receive(requests.get(0), 0).errorCounts()).isEqualTo(Map.of(Errors.NONE, PARTITIONS));
                assertThat(client.receive(requests.get(1), 1).errorCounts()).isEqualTo(Map.of(Errors.NONE, 1));
                ProduceRequest others = new ProduceRequest(WideRequests.produce(0, LAST, i -> batch(1)), (short) 9);
                sendTogether(client, List.of(others, produce(0, 2, 0)));
            }
            awaitRecords(cluster, 3);

            cluster.start(2);
            awaitIsrs(cluster, 2);
            cluster.stop(1);
            awaitRecords(cluster, 3);
            assertThat(cluster.fatal()).isEmpty();
        }
    }

    private static ProduceRequest produce(int acks, int sequence, int firstPartition) {
        return new ProduceRequest(
                WideRequests.produce(acks, PARTITIONS, i -> i < firstPartition ? null : batch(sequence)), (short) 9);
    }

    private static MemoryRecords batch(int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(new byte[1]));
    }

    private static void sendTogether(RawClient client, List<AbstractRequest> requests) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        requests.forEach(request -> bytes.writeBytes(client.frame(request)));
        client.send(bytes.toByteArray());
    }

    private static RawClient firstBroker(BrokerCluster cluster) throws IOException {
        return new RawClient(Integer.parseInt(cluster.bootstrap().split("[:,]", -1)[1]));
    }

    private static void awaitIsrs(BrokerCluster cluster, int size) {
        Awaitility.await("ISRs of " + size)
                .atMost(BrokerCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> cluster.image().topic(WideRequests.TOPIC).partitions().stream()
                        .allMatch(partition -> partition.isr().size() == size));
    }

    /** Waits until one fetch finds the first sequence numbers in every partition. */
    private static void awaitRecords(BrokerCluster cluster, int count) {
        Awaitility.await().atMost(BrokerCluster.PATIENCE).ignoreExceptions().untilAsserted(() -> {
            try (RawClient client = firstBroker(cluster)) {
                FetchResponse response =
                        (FetchResponse) client.call(new FetchRequest(WideRequests.fetch(PARTITIONS, 0), (short) 11));
                assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
                assertThat(response.data().responses().get(0).partitions())
                        .hasSize(PARTITIONS)
                        .allSatisfy(row -> {
                            List<Integer> sequences = new ArrayList<>();
                            FetchResponse.recordsOrFail(row)
                                    .batches()
                                    .forEach(batch -> sequences.add(batch.baseSequence()));
                            assertThat(sequences)
                                    .isEqualTo(IntStream.range(0, count).boxed().toList());
                        });
            }
        });
    }
}
