package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.api.share.ShareHandler;
import io.tidemark.broker.api.share.ShareSessions;
import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.coordinator.group.GroupSettings;
import io.tidemark.broker.coordinator.share.LocalCoordinator;
import io.tidemark.broker.coordinator.share.Queues;
import io.tidemark.broker.coordinator.share.ShareContext;
import io.tidemark.broker.coordinator.share.SharePeers;
import io.tidemark.broker.coordinator.share.ShareStates;
import io.tidemark.broker.coordinator.share.StoredStates;
import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;

/** A broker that leads the partitions of one share group, and is its coordinator. The group has one member. */
abstract class QueueBroker extends ManyLoopsBroker {
    static final String GROUP = "workers";
    private static final GroupSettings SETTINGS = new GroupSettings(Map.of());

    final StoredStates states = new StoredStates(SETTINGS.share().coordinator());

    /** Handles each request about a state. A test replaces it to let calls fail or hang. */
    Function<AbstractRequest, CompletableFuture<AbstractResponse>> coordinator = this::serveAtOnce;

    TopicState topic;

    private final String member = new Uuid(1, 1).toString();
    private ShareHandler handler;
    private int epoch;

    /** Creates a topic with that many partitions, in which the group begins at offset 0. */
    void openQueues(int loops, int count) throws IOException {
        restart(loops, LogSettings.DEFAULTS);
        quorum.apply(new MetadataRecord.LevelFinalized(MetadataLevel.LATEST));
        topic = openTopic(count, 1);
        for (PartitionState partition : topic.partitions()) {
            states.initialize(GROUP, partition.id());
            states.write(GROUP, partition.id(), 0, new ShareMemory(0, List.of()));
        }
        startQueues();
    }

    /** Starts the queues with nothing but their stored states, as a new leader does. The next fetch opens a session. */
    void startQueues() {
        ShareContext context = new ShareContext(
                1,
                SETTINGS.share(),
                TopicSettings.defaults(LogSettings.DEFAULTS),
                quorum,
                partitions,
                quorum,
                quorum,
                new SharePeers(quorum, TestBroker.LISTENER, (from, endpoint) -> {
                    throw new AssertionError("the coordinator is on this broker");
                }),
                System::currentTimeMillis);
        LocalCoordinator local = new LocalCoordinator() {
            @Override
            public Optional<PartitionState> partitionOf(int keyHash) {
                return Optional.of(topic.partition(0));
            }

            @Override
            public CompletableFuture<AbstractResponse> serve(AbstractRequest request) {
                return coordinator.apply(request);
            }
        };
        Queues queues = new Queues(context, new ShareStates(context, local), new GroupConfigs(SETTINGS));
        handler = new ShareHandler(queues, new ShareSessions(10), 1 << 20);
        epoch = 0;
    }

    CompletableFuture<AbstractResponse> serveAtOnce(AbstractRequest request) {
        return CompletableFuture.completedFuture(states.serve(request));
    }

    /** @param named the number of partitions that the request names */
    FakeCall ask(int waitMs, int maxRecords, int named) {
        ShareFetchRequestData.FetchTopic rows =
                new ShareFetchRequestData.FetchTopic().setTopicId(KafkaIds.uuid(topic.id()));
        IntStream.range(0, named)
                .forEach(i -> rows.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(i)));
        ShareFetchRequestData request = new ShareFetchRequestData()
                .setGroupId(GROUP)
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

    static List<PartitionData> rows(FakeCall call) {
        assertThat(call.answer).as("it is answered").isDone();
        ShareFetchResponse response = (ShareFetchResponse) call.answer.join();
        assertThat(response.error()).isEqualTo(Errors.NONE);
        return response.data().responses().stream()
                .flatMap(one -> one.partitions().stream())
                .toList();
    }
}
