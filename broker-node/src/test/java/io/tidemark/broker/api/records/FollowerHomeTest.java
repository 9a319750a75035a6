package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.net.ListenerSettings;
import io.tidemark.broker.net.LoopHost;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.NetSettings;
import io.tidemark.broker.net.RawClient;
import io.tidemark.broker.net.peer.FollowerFetchers;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.KafkaIds;
import io.tidemark.node.MonoClock;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The loop on which the first fetch of a connection is handled. The first connection begins on loop 0. */
@Tag("cluster")
class FollowerHomeTest {
    private static final int LOOPS = 4;
    private static final int HOME = 2;
    private static final int FOLLOWER = 7;
    private static final int CONSUMER = -1;
    private static final Uuid TOPIC = new Uuid(1, 2);

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final List<Integer> handledOn = new CopyOnWriteArrayList<>();
    private final NetServer server = new NetServer(NetSettings.defaults(LOOPS), failures::add);
    private final Partitions partitions = new Partitions(IntStream.range(0, LOOPS)
            .mapToObj(index -> new PartitionLoop(index, LOOPS, MonoClock.SYSTEM, null, LoopSettings.BARE))
            .toList());
    private int port;

    @BeforeEach
    void start() throws IOException {
        FollowerFetchers.Settings settings = new FollowerFetchers.Settings(1, () -> 1, "L", 500, 1, 1 << 20, 1 << 20);
        for (PartitionLoop loop : partitions.loops()) {
            LoopHost host = server.loops().get(loop.index());
            loop.wire(partitions, new FollowerFetchers(loop, endpoint -> null, () -> ClusterImage.EMPTY, settings));
            loop.hostedBy(host, host.ownWatch());
            host.host(loop);
        }
        LoopBoundHandler handler = new LoopBoundHandler(() -> ClusterImage.EMPTY, partitions, call -> {
            handledOn.add(call.loopIndex());
            call.respond(FetchResponse.of(new FetchResponseData()));
        });
        port = server.bind(ListenerSettings.plaintext("L", "127.0.0.1", 0), handler::handle);
    }

    @AfterEach
    void stop() {
        server.close();
        assertThat(failures).isEmpty();
    }

    @Test
    void followerMovesToTheLoopOfItsPartitions() throws IOException {
        assertThat(loopOfFirstFetch(FOLLOWER, 3)).isEqualTo(HOME);
    }

    @Test
    void followerWhoseFetchNeedsATurnOfItsOwnMoves() throws IOException {
        assertThat(loopOfFirstFetch(FOLLOWER, 1_500)).isEqualTo(HOME);
    }

    @Test
    void consumerStays() throws IOException {
        assertThat(loopOfFirstFetch(CONSUMER, 3)).isZero();
    }

    private int loopOfFirstFetch(int replica, int rows) throws IOException {
        List<FetchRequestData.FetchPartition> ofHome = IntStream.range(0, LOOPS * rows)
                .filter(number -> partitions
                                .loopOf(new PartitionId(KafkaIds.topicId(TOPIC), number))
                                .index()
                        == HOME)
                .mapToObj(number -> new FetchRequestData.FetchPartition().setPartition(number))
                .toList();
        FetchRequestData fetch = new FetchRequestData()
                .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(replica))
                .setSessionEpoch(0)
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopicId(TOPIC).setPartitions(ofHome)));
        try (RawClient client = new RawClient(port)) {
            client.call(new FetchRequest(fetch, (short) 17));
        }
        assertThat(handledOn).hasSize(1);
        return handledOn.get(0);
    }
}
