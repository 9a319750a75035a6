package io.tidemark.broker.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.api.FakeCall;
import io.tidemark.broker.api.FakeQuorum;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The internal topics of a streams group are created with one attempt for a name at a time (Q1.3), and with a pause
 * after a failure (Q1.4).
 */
@Tag("core")
class StreamsTopicsTest {
    private static final long RETRY_MS = 10_000;

    private final FakeQuorum quorum = new FakeQuorum();
    private long nowMs;
    private final StreamsTopics topics =
            new StreamsTopics(quorum, quorum, quorum, () -> new MonoTime(nowMs), new TopicConfigs(1, Map.of()));

    private Map<String, String> create(int count, int partitions) {
        return topics.create(
                FakeCall.ofProduce(),
                IntStream.range(0, count)
                        .mapToObj(i -> new CreatableTopic()
                                .setName("t" + i)
                                .setNumPartitions(partitions)
                                .setReplicationFactor((short) -1))
                        .toList(),
                RETRY_MS);
    }

    private List<Integer> submitted() {
        return quorum.commands.stream()
                .map(command -> ((QuorumCommand.CreateTopics) command).topics().size())
                .toList();
    }

    @Test
    void nameRestsAfterAFailure() {
        assertThat(create(1, 1).get("t0")).contains("INVALID_REPLICATION_FACTOR");
        quorum.register(1, "");
        nowMs = RETRY_MS - 1;
        assertThat(create(1, 1)).containsOnlyKeys("t0");
        assertThat(submitted()).hasSize(1);

        nowMs = RETRY_MS;

        assertThat(create(1, 1)).isEmpty();
        assertThat(create(1, 1)).isEmpty();
        assertThat(quorum.get().topic("t0")).isNotNull();
        assertThat(submitted()).hasSize(2);
    }

    @Test
    void largeTopologyTakesSeveralHeartbeatsAndNoNameIsTriedTwice() {
        quorum.silence();
        for (int beat = 0; beat < 4; beat++) {
            assertThat(create(5, 4_000)).isEmpty();
        }
        assertThat(submitted()).containsExactly(2, 2, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 10_001, Integer.MAX_VALUE})
    void impossibleTopicDoesNotReachTheControllers(int partitions) {
        assertThat(create(1, partitions).get("t0")).contains("1 to 10000 partitions");
        assertThat(submitted()).isEmpty();
    }

    @Test
    void nameThatAMirrorCopiesStaysFreeUntilTheSwitch() {
        quorum.register(1, "");
        mirror(Mirror.Phase.COPYING);
        assertThat(create(2, 1).get("t1")).contains("a mirror copies");
        assertThat(quorum.get().topic("t1")).isNull();
        mirror(Mirror.Phase.SWITCHED);
        assertThat(create(2, 1)).isEmpty();
        assertThat(quorum.get().topic("t1")).isNotNull();
    }

    private void mirror(Mirror.Phase phase) {
        var settings = new Mirror.Settings("source", List.of("*1"), 0, -1, Map.of(), true);
        quorum.apply(new MetadataRecord.MirrorSet(new Mirror("old", 1, 1, settings, phase, 0, "", List.of())));
    }
}
