package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.ClusterView;
import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.log.LogSettings;
import io.tidemark.broker.log.TopicSettings;
import io.tidemark.broker.loop.MetadataPublisher;
import io.tidemark.broker.replica.Explanation;
import io.tidemark.broker.replica.LeaderLease;
import io.tidemark.broker.replica.ReplicaSettings;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** B25: the writes of a leader become slow, and its followers fetch each record after 15 ms. */
@Tag("core")
class SlowWritesTest extends HandDrivenBroker {
    private static final List<Integer> FOLLOWERS = List.of(2, 3);
    private static final ReplicaSettings SETTINGS =
            new ReplicaSettings(1, 30_000, 100, 50, 500, 1000, 20, LeaderLease.endless());

    /** Writes of 100 ms make neither a timer nor such followers late enough. Only their own duration shows them. */
    @ParameterizedTest
    @CsvSource({"100, 30, HAND_OVER", "5000, 1,", "10, 300,"})
    void leaderHandsOverAfterManySlowWrites(long eachMs, int writes, Explanation.Change change) {
        FOLLOWERS.forEach(id -> quorum.register(id, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", id)));
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", 1, 3, List.of(), Map.of())), false, "test"));
        TopicState topic = quorum.get().topic("t");
        new MetadataPublisher(SETTINGS, TopicSettings.defaults(LogSettings.DEFAULTS), partitions).publish(quorum.get());
        settle();
        for (int i = 0; i < 300; i++) {
            replicate(topic);
            nowMs += 40;
            turn();
        }

        quorum.silence();
        writeMs = eachMs;
        for (int i = 0; i < writes; i++) {
            replicate(topic);
        }

        Explanation.Pending pending = loop.host(topic.partition(0).id())
                .replica()
                .explain(new MonoTime(nowMs))
                .leadership()
                .pending();
        assertThat(pending == null ? null : pending.change()).isEqualTo(change);
    }

    private void replicate(TopicState topic) {
        send(topic, 0);
        turn();
        nowMs += 15;
        long end = loop.host(topic.partition(0).id()).log().logEndOffset();
        FetchRequest.PartitionData row =
                new FetchRequest.PartitionData(ClusterView.uuid(topic.id()), end, 0, 1 << 20, Optional.empty());
        for (int id : FOLLOWERS) {
            long epoch = quorum.get().broker(id).epoch();
            fetch.handle(new FakeCall(FetchRequest.Builder.forReplica(
                            FETCH_VERSION, id, epoch, 0, 1, Map.of(new TopicPartition("t", 0), row))
                    .build(FETCH_VERSION)));
        }
        settle();
    }
}
