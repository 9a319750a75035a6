package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.SavedOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With {@code undo.retention.ms}, the controller hides a deleted topic until it is restored or purged (R7.84 to R7.86).
 */
@Tag("core")
class UndoTest {
    private final TestCluster c = TestCluster.baseline(3, 2, false);
    private final TopicId id = c.topicId("t");

    private void delete(String topic) {
        c.run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef(topic, TopicId.ZERO)), "me"));
    }

    private void hide() {
        c.setTopicConfig("t", Deletion.RETENTION, "" + Long.MAX_VALUE);
        delete("t");
    }

    private ErrorCode restore(String name, boolean replace) {
        return new QuorumReply.Answer(
                        0,
                        c.run(new QuorumCommand.RestoreTopic(
                                c.image.undo().deletion(id).ref(), name, replace, 1, "")))
                .error();
    }

    @AfterEach
    void snapshotHoldsTheSameState() {
        c.start(4);
        c.run(new QuorumCommand.RetireBroker(4, true, ""));
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(c.image)).digest()).isEqualTo(c.image.digest());
    }

    @Test
    void withoutARetentionAndForInternalTopicsDeletingErases() {
        c.createTopic("__consumer_offsets", List.of(List.of(1)), Map.of(Deletion.RETENTION, "5"));
        delete("t");
        delete("__consumer_offsets");
        assertThat(c.image.allTopics()).isEmpty();
    }

    @Test
    void hiddenTopicFailsOverAndComesBackWithItsSettings() {
        hide();
        assertThat(Arrays.asList(c.image.topic("t"), c.image.topic(id), c.image.topic(HiddenName.of(id))))
                .containsOnlyNulls();
        assertThat(c.image.configs(ConfigResource.topic("t"))).isEmpty();
        c.fence(1);
        assertThat(restore("t", false)).isEqualTo(ErrorCode.NONE);
        assertThat(c.m()).startsWith("M{L=2 LE=3");
        assertThat(c.state().minIsr()).isEqualTo(2);
        assertThat(c.topicId("t")).isEqualTo(id);
    }

    @ParameterizedTest
    @CsvSource({
        "t, false, TOPIC_ALREADY_EXISTS",
        "t, true, NONE",
        "free, true, NONE",
        "a.b, true, POLICY_VIOLATION",
        "a_b, false, INVALID_TOPIC_EXCEPTION",
        "~x, false, INVALID_TOPIC_EXCEPTION",
        "__transaction_state, false, INVALID_TOPIC_EXCEPTION"
    })
    void restoreNeverErasesATopic(String name, boolean replace, ErrorCode expected) {
        hide();
        c.createTopic("t", List.of(List.of(1)), Map.of());
        c.createTopic("a.b", List.of(List.of(1)), Map.of());
        c.setTopicConfig("a.b", Protection.KEY, "true");
        assertThat(restore(name, replace)).isEqualTo(expected);
        assertThat(c.image.anyTopic(id).name()).isEqualTo(expected == ErrorCode.NONE ? name : HiddenName.of(id));
        assertThat(c.image.allTopics()).hasSize(3);
    }

    @Test
    void latePurgeSparesATopicThatWasRestoredMeanwhile() {
        hide();
        QuorumCommand late = new QuorumCommand.PurgeTopics(
                List.of(c.image.undo().deletion(id).ref()), "", "");
        restore("t", false);
        assertThat(c.run(late)).isInstanceOf(QuorumReply.Refused.class);
        delete("t");
        assertThat(c.run(late)).isInstanceOf(QuorumReply.Refused.class);
        assertThat(c.image.hiddenTopics()).containsKey(id);
    }

    @ParameterizedTest
    @CsvSource({"t, true", "hidden, true", "last, true", "other, false"})
    void doubtUnderAnyFormerNameCosts(String folder, boolean doubted) {
        hide();
        restore("second", false);
        delete("second");
        restore("last", false);
        c.fence(2, 3);
        c.run(TestCluster.of(
                c.returning(3, TestCluster.Return.CLEAN),
                List.of(),
                new QuorumCommand.DirectoryState(
                        c.epoch(3),
                        List.of(new QuorumCommand.LogRef(folder.replace("hidden", HiddenName.of(id)), 0)))));
        assertThat(c.lastCause.reason().contains("records are missing")).isEqualTo(doubted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void savedOffsetsAreLimitedNeverGoBackAndEnd(boolean restored) {
        hide();
        assertThat(c.run(new QuorumCommand.SaveOffsets(
                                id,
                                IntStream.rangeClosed(0, Undo.MOST_OFFSETS)
                                        .mapToObj(n -> new SavedOffset("g" + n, 0, 7, 1, "", 5))
                                        .toList()))
                        .toString())
                .contains("1 offsets exceed");
        c.run(new QuorumCommand.SaveOffsets(
                id, List.of(new SavedOffset("g0", 0, 8, 1, "", 4), new SavedOffset("g1", 0, 8, 1, "", 6))));
        assertThat(List.of("g0", "g1"))
                .map(group -> c.image.undo().offsets(id, group).get(0).offset())
                .containsExactly(7L, 8L);
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(c.image)).undo().offsets(id))
                .hasSize(Undo.MOST_OFFSETS);
        if (restored) {
            restore("t", false);
        }
        c.run(new QuorumCommand.PurgeTopics(List.of(c.image.undo().deletion(id).ref()), "", ""));
        assertThat(c.image.undo().topicsWithOffsets()).isEmpty();
        assertThat(c.image.anyTopic(id) != null).isEqualTo(restored);
    }

    @Test
    void offsetThatReplacesAShorterOneKeepsToTheLimit() {
        hide();
        c.run(new QuorumCommand.SaveOffsets(id, List.of(new SavedOffset("g", 0, 7, 1, "", 5))));
        SavedOffset longer = new SavedOffset("g", 0, 8, 1, "x".repeat(Undo.MOST_TEXT), 6);

        c.run(new QuorumCommand.SaveOffsets(id, List.of(longer)));
        assertThat(c.image.undo().offsets(id)).containsExactly(new SavedOffset("g", 0, 8, 1, "", 6));
    }
}
