package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.TestBroker;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.net.peer.FollowerFetchers;
import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.LoopSettings;
import io.tidemark.broker.partition.loop.MetadataPublisher;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.broker.storage.log.SetAsideRecords;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.MonoTime;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A move takes replicas from broker 1, which has led them with five committed records. The test answers for broker 2,
 * their next leader (B27).
 */
@Tag("core")
class MovedReplicaTest extends HandDrivenBroker {
    private final List<Link> links = new ArrayList<>();
    private final Queue<PeerCallback> questions = new ArrayDeque<>();

    private final class Link implements PeerLink {
        private boolean open = true;

        @Override
        public boolean usable() {
            return open;
        }

        @Override
        public void send(AbstractRequest request, PeerCallback callback) {
            questions.add(callback);
        }

        @Override
        public void close() {
            open = false;
        }
    }

    private record Response(AbstractResponse body) implements PeerResponse {
        @Override
        public void retainFrame() {}

        @Override
        public void releaseFrame() {}

        @Override
        public int heldBytes() {
            return 0;
        }
    }

    @BeforeEach
    void connect() {
        quorum.apply(new MetadataRecord.LevelFinalized(MetadataLevel.FEATURE, MetadataLevel.LATEST));
        quorum.register(2, "", new Endpoint(TestBroker.LISTENER, "127.0.0.1", 2));
        wire();
    }

    private void wire() {
        loop.wire(
                partitions,
                new FollowerFetchers(
                        loop,
                        endpoint -> {
                            links.add(new Link());
                            return links.getLast();
                        },
                        publisher::image,
                        new FollowerFetchers.Settings(1, () -> 1, TestBroker.LISTENER, 500, 1, 1 << 20, 1 << 20)));
    }

    private PartitionId written(String name) {
        quorum.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(name, -1, -1, List.of(List.of(1)), Map.of())), false, "test"));
        TopicState topic = quorum.get().topic(name);
        publish();
        for (int i = 0; i < 5; i++) {
            assertThat(produce(topic).baseOffset()).isEqualTo(i);
        }
        return topic.partition(0).id();
    }

    private void elect(PartitionId id, boolean unclean) {
        quorum.apply(change(id, null, List.of(1, 2), List.of(1, 2), false));
        quorum.apply(change(id, 2, List.of(2), List.of(2), unclean));
    }

    private static MetadataRecord change(
            PartitionId id, Integer leader, List<Integer> isr, List<Integer> replicas, boolean unclean) {
        return new MetadataRecord.PartitionChanged(
                id, leader, isr, null, null, unclean, replicas, null, null, null, null);
    }

    private void publish() {
        publisher.publish(quorum.get());
        settle();
    }

    /** Replaces the loop by one that has found the log at its start, and has had no metadata for it. */
    private void restart(PartitionId id) {
        PartitionHost before = loop.host(id);
        TopicSettings settings = TopicSettings.defaults(LogSettings.DEFAULTS);
        loop = new PartitionLoop(0, 1, () -> new MonoTime(nowMs), loop.ports(), LoopSettings.BARE);
        partitions = new Partitions(List.of(loop));
        publisher = new MetadataPublisher(ReplicaSettings.defaults(1), settings, partitions);
        wire();
        loop.recovered(id, before.name(), settings, ReplicaSettings.defaults(1), new OpenedLog(before.log(), 5, false));
        publisher.publish(quorum.get());
        publisher.removeStrays(host -> Removal.DELETE);
        settle();
    }

    private void answer(FetchResponseData.PartitionData row) {
        assertThat(questions).as("the questions to the leader").isNotEmpty();
        questions
                .remove()
                .answered(new Response(FetchResponse.of(new FetchResponseData()
                        .setResponses(
                                List.of(new FetchResponseData.FetchableTopicResponse().setPartitions(List.of(row)))))));
        settle();
    }

    private void leaderEndsTheEpochAt(long offset) {
        answer(new FetchResponseData.PartitionData()
                .setDivergingEpoch(
                        new FetchResponseData.EpochEndOffset().setEpoch(0).setEndOffset(offset)));
    }

    private void pass(long ms) {
        nowMs += ms;
        settle();
    }

    private Path data() {
        return partitions.directories().only().path();
    }

    /** Checks that the log is gone, and returns what is left of it. */
    private List<OffsetRange> setAside() throws IOException {
        assertThat(loop.leaving()).isEmpty();
        assertThat(data().resolve("t-0")).doesNotExist();
        assertThat(links).noneMatch(Link::usable);
        return new SetAsideRecords(new RealDisk(), data())
                .list().stream().map(SetAsideRecords.Range::offsets).toList();
    }

    @ParameterizedTest(name = "the broker returns after the move: {0}")
    @ValueSource(booleans = {false, true})
    void recordsThatTheWinnerOfAnUncleanElectionLacksAreSetAside(boolean returns) throws IOException {
        PartitionId id = written("t");
        elect(id, true);
        if (returns) {
            restart(id);
        } else {
            publish();
        }
        leaderEndsTheEpochAt(3);
        assertThat(setAside()).containsExactly(new OffsetRange(3, 5));
    }

    @Test
    void logsThatTheLeaderHasAreDeletedAndShareOneConnection() throws IOException {
        List.of(written("t"), written("u")).forEach(id -> elect(id, true));
        publish();
        leaderEndsTheEpochAt(5);
        leaderEndsTheEpochAt(9);
        assertThat(setAside()).isEmpty();
        assertThat(links).hasSize(1);
    }

    @Test
    void moveAfterACleanElectionAsksNobody() throws IOException {
        elect(written("t"), false);
        publish();
        assertThat(setAside()).isEmpty();
        assertThat(links).isEmpty();
    }

    @Test
    void questionIsRepeatedAfterAnErrorAndAfterAFailure() throws IOException {
        elect(written("t"), true);
        publish();
        answer(new FetchResponseData.PartitionData().setErrorCode(Errors.UNKNOWN_LEADER_EPOCH.code()));
        pass(1_000);
        questions.remove().failed(new IOException("connection refused"));
        pass(1_000);
        leaderEndsTheEpochAt(4);
        assertThat(setAside()).containsExactly(new OffsetRange(4, 5));
    }

    @Test
    void wholeLogIsSetAsideIfTheLeaderIsSilent() throws IOException {
        elect(written("t"), true);
        publish();
        pass(9_000);
        assertThat(data().resolve("t-0")).exists();
        pass(1_000);
        questions.remove().failed(new IOException("timed out"));
        pass(1_000);
        assertThat(setAside()).containsExactly(new OffsetRange(0, 5));
    }

    @Test
    void diskWithoutRoomForACopyKeepsTheFolder() throws IOException {
        elect(written("t"), true);
        partitions.directories().only().room().update(1L << 30, 0);
        publish();
        leaderEndsTheEpochAt(3);
        assertThat(setAside()).isEmpty();
        assertThat(data()).isDirectoryContaining("glob:**/t-0.*-unknown");
    }
}
