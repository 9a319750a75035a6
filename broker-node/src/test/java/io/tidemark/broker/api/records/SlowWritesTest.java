package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.partition.loop.MetadataPublisher;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** B25: the writes of a leader become slow, and its followers fetch each record after 15 ms. */
@Tag("cluster")
class SlowWritesTest extends HandDrivenBroker {
    private static final List<Integer> FOLLOWERS = List.of(2, 3);
    private static final ReplicaSettings SETTINGS = ReplicaSettings.of(1, 30_000, 100, 1000, LeaderLease.endless());

    /**
     * Writes of 100 ms make neither a timer nor such followers late enough. Only their own duration shows them. With
     * many partitions a turn of the loop is much longer than each write. Partitions without writes wait for it, too.
     */
    @ParameterizedTest
    @CsvSource({
        "1, 1, 100, 30, HAND_OVER",
        "1, 1, 5000, 1,",
        "1, 1, 10, 300,",
        "6, 6, 100, 5, HAND_OVER",
        "6, 1, 100, 30, HAND_OVER",
        "6, 6, 1000, 5, HAND_OVER",
        "6, 6, 1000, 1,"
    })
    void leaderHandsOverAfterManySlowWrites(int count, int busy, long eachMs, int turns, Explanation.Change change) {
        TopicState topic = warmedUp(count);

        writeMs = eachMs;
        for (int i = 0; i < turns; i++) {
            replicate(topic, numbers().subList(0, busy));
        }

        assertThat(loop.hosts()).hasSize(count);
        assertPending(change);
    }

    /** The connection of follower 2 lies on the other loop, so its fetches wait while that loop writes. */
    @Test
    void slowWritesOfAnotherLoopAreNotBlamedOnTheFollowerThatWaitsThere() throws IOException {
        directory.close();
        start(2);
        TopicState topic = warmedUp(8);
        PartitionLoop other = partitions.loop(1);

        for (int round = 0; round < 3; round++) {
            numbers().forEach(partition -> send(topic, partition));
            turn();
            fetchAs(3, topic, numbers());
            for (int step = 1; step <= 160; step++) {
                nowMs += 9;
                turn();
                if (step % 40 == 0) {
                    other.refreshTime();
                    other.wroteSlowly(400);
                }
            }
            fetchAs(2, topic, numbers());
            settle();
        }

        assertPending(Explanation.Change.HAND_OVER);
    }

    /** Creates a topic, and replicates its partitions on the first loop until their leader knows the usual delays. */
    private TopicState warmedUp(int count) {
        FOLLOWERS.forEach(id -> quorum.register(id, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", id)));
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", count, 3, List.of(), Map.of())), false, "test"));
        TopicState topic = quorum.get().topic("t");
        new MetadataPublisher(SETTINGS, TopicSettings.defaults(LogSettings.DEFAULTS), partitions).publish(quorum.get());
        settle();
        for (int i = 0; i < 300; i++) {
            replicate(topic, numbers());
            nowMs += 40;
            turn();
        }
        quorum.silence();
        return topic;
    }

    /** Returns the partitions of the first loop. */
    private List<Integer> numbers() {
        return loop.hosts().stream().map(host -> host.id().partition()).sorted().toList();
    }

    private void assertPending(Explanation.Change change) {
        assertThat(loop.hosts()).isNotEmpty().allSatisfy(host -> {
            Explanation.Pending pending =
                    host.replica().explain(new MonoTime(nowMs)).leadership().pending();
            assertThat(pending == null ? null : pending.change()).isEqualTo(change);
        });
    }

    private void replicate(TopicState topic, List<Integer> numbers) {
        numbers.forEach(partition -> send(topic, partition));
        turn();
        nowMs += 15;
        FOLLOWERS.forEach(id -> fetchAs(id, topic, numbers));
        settle();
    }

    private void fetchAs(int follower, TopicState topic, List<Integer> numbers) {
        Map<TopicPartition, FetchRequest.PartitionData> rows = new HashMap<>();
        for (int partition : numbers) {
            long end = loop.host(topic.partition(partition).id()).log().logEndOffset();
            rows.put(
                    new TopicPartition("t", partition),
                    new FetchRequest.PartitionData(KafkaIds.uuid(topic.id()), end, 0, 1 << 20, Optional.empty()));
        }
        long epoch = quorum.get().broker(follower).epoch();
        fetch.handle(new FakeCall(FetchRequest.Builder.forReplica(FETCH_VERSION, follower, epoch, 0, 1, rows)
                .build(FETCH_VERSION)));
    }
}
