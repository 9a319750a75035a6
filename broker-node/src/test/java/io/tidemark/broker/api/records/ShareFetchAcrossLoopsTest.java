package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.api.share.ShareHandler;
import io.tidemark.broker.api.share.ShareSessions;
import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.coordinator.group.GroupSettings;
import io.tidemark.broker.coordinator.share.KafkasCoordinator;
import io.tidemark.broker.coordinator.share.Queues;
import io.tidemark.broker.coordinator.share.ShareContext;
import io.tidemark.broker.coordinator.share.SharePeers;
import io.tidemark.broker.coordinator.share.ShareStates;
import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts what a ShareFetch of many partitions waits for: other loops, and paused partitions (Q5.12). */
@Tag("core")
class ShareFetchAcrossLoopsTest extends ManyLoopsBroker {
    private final String member = new Uuid(1, 1).toString();

    private ShareHandler handler;
    private TopicState topic;
    private int epoch;

    /** The share coordinator on another broker. It says that the group begins at offset 0, and accepts every write. */
    private record Coordinator(PartitionLoop loop) implements PeerLink {
        @Override
        public boolean usable() {
            return true;
        }

        @Override
        public void send(AbstractRequest request, PeerCallback callback) {
            AbstractResponse response = request instanceof ReadShareGroupStateRequest
                    ? new ReadShareGroupStateResponse(
                            ReadShareGroupStateResponse.toResponseData(Uuid.ZERO_UUID, 0, 0, 1, List.of()))
                    : new WriteShareGroupStateResponse(WriteShareGroupStateResponse.toResponseData(Uuid.ZERO_UUID, 0));
            loop.post(() -> callback.answered(new Answer(response)));
        }

        @Override
        public void close() {}
    }

    private record Answer(AbstractResponse body) implements PeerResponse {
        @Override
        public void retainFrame() {}

        @Override
        public void releaseFrame() {}

        @Override
        public int heldBytes() {
            return 0;
        }
    }

    /** Opens a session with all partitions of a new topic, and then appends a record to each. */
    private void open(int loops, int count) throws IOException {
        restart(loops, LogSettings.DEFAULTS);
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        TopicId states = new TopicId(1, 2);
        quorum.apply(
                new MetadataRecord.LevelFinalized(MetadataLevel.LATEST),
                new MetadataRecord.TopicCreated(Topic.SHARE_GROUP_STATE_TOPIC_NAME, states),
                new MetadataRecord.PartitionCreated(
                        PartitionState.created(new PartitionId(states, 0), List.of(2), List.of(2), 2)));
        topic = openTopic(count, 1);
        GroupSettings settings = new GroupSettings(Map.of());
        ShareContext context = new ShareContext(
                1,
                settings.share(),
                TopicSettings.defaults(LogSettings.DEFAULTS),
                quorum,
                partitions,
                quorum,
                quorum,
                new SharePeers(quorum, TestBroker.LISTENER, (from, endpoint) -> new Coordinator(from)));
        Queues queues = new Queues(
                context, new ShareStates(context, new KafkasCoordinator(context)), new GroupConfigs(settings));
        handler = new ShareHandler(queues, new ShareSessions(10), 1 << 20);
        ask(0, 500, count);
        settle();
        IntStream.range(0, count).forEach(partition -> send(topic, partition));
        settle();
    }

    /** @param named the number of partitions that the request names */
    private FakeCall ask(int waitMs, int maxRecords, int named) {
        ShareFetchRequestData.FetchTopic rows =
                new ShareFetchRequestData.FetchTopic().setTopicId(KafkaIds.uuid(topic.id()));
        IntStream.range(0, named)
                .forEach(i -> rows.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(i)));
        ShareFetchRequestData request = new ShareFetchRequestData()
                .setGroupId("workers")
                .setMemberId(member)
                .setShareSessionEpoch(epoch++)
                .setMaxWaitMs(waitMs)
                .setMaxRecords(maxRecords)
                .setBatchSize(maxRecords);
        request.topics().add(rows);
        FakeCall call = new FakeCall(new ShareFetchRequest.Builder(request).build());
        handler.handle(call);
        return call;
    }

    private static List<Integer> served(FakeCall call) {
        assertThat(call.answer).as("it is answered").isDone();
        ShareFetchResponse response = (ShareFetchResponse) call.answer.join();
        assertThat(response.error()).isEqualTo(Errors.NONE);
        return response.data().responses().stream()
                .flatMap(one -> one.partitions().stream())
                .filter(row -> !row.acquiredRecords().isEmpty())
                .map(PartitionData::partitionIndex)
                .toList();
    }

    @Test
    void fetchVisitsEachLoopOnce() throws IOException {
        open(3, 12);
        handOffs = 0;

        FakeCall call = ask(FOR_EVER_MS, 500, 0);
        rounds();

        assertThat(served(call)).hasSize(12);
        assertThat(handOffs).as("to each other loop, and back").isEqualTo(2 * 2);
    }

    @Test
    void visitKeepsToTheLimitOfRecordsAndEveryPartitionGetsItsTurn() throws IOException {
        open(3, 12);
        IntStream.range(0, 12).forEach(partition -> send(topic, partition));
        settle();
        List<Integer> all = new ArrayList<>();

        for (int i = 0; i < 12; i++) {
            FakeCall call = ask(FOR_EVER_MS, 1, 0);
            rounds();
            assertThat(served(call)).hasSize(1);
            all.addAll(served(call));
        }

        assertThat(all).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void pausedPartitionHoldsUpNoOther(int loops) throws IOException {
        open(loops, 6);
        keepBusy(host(topic, 0));
        keepBusy(host(topic, 1));

        FakeCall others = ask(FOR_EVER_MS, 500, 0);
        rounds();
        assertThat(served(others)).containsExactly(2, 3, 4, 5);

        FakeCall resumed = ask(FOR_EVER_MS, 500, 6);
        rounds();
        assertThat(resumed.answer).isNotDone();
        blocking.remove().run();
        rounds();
        assertThat(served(resumed)).containsExactly(0);
    }
}
