package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.LocalChanges;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.CommitPointers;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.QuorumCommand.PointerCommit;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.Tiering;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The controller's rules for the cold tier. After each command, a snapshot must give the same state. */
@Tag("core")
class TierDecisionsTest {
    private static final ConfigResource TOPIC = ConfigResource.topic("t");
    private static final TierPointer FIRST = pointer(1, 10, 20, 30);

    private TestCluster c = TestCluster.baseline(3, 2, false);
    private final PartitionId id = c.partition();

    @BeforeEach
    void commitOnce() {
        alter(TOPIC, "TIER=true");
        run(new QuorumCommand.SetStoreId(1, c.epoch(1), "store"));
        assertThat(commit(FIRST)).isEqualTo(ErrorCode.NONE);
    }

    private static TierPointer pointer(long number, long start, long localStart, long end) {
        return new TierPointer(number, "m" + number, start, end, localStart, 7, 1_000, 4, 5, new Settlement(3, 2), 6);
    }

    /** Returns the error of the last row. */
    private ErrorCode run(QuorumCommand command) {
        QuorumReply reply = c.run(command);
        ClusterImage read = SnapshotCodec.decode(SnapshotCodec.encode(c.image));
        assertThat(read.digest()).isEqualTo(c.image.digest());
        assertThat(c.image.tier().changedSince(read.tier())).isEmpty();
        assertThat(read.tier().erased()).isEqualTo(c.image.tier().erased());
        assertThat(read.tier().storeId()).isEqualTo(c.image.tier().storeId());
        if (reply instanceof QuorumReply.Rows rows) {
            return rows.rows().getLast().error();
        }
        return reply instanceof QuorumReply.Topics topics
                ? topics.results().get(0).error()
                : new QuorumReply.Answer(0, reply).error();
    }

    private ErrorCode commit(TierPointer... pointers) {
        int epoch = c.image.partition(id) == null ? 0 : c.image.partition(id).leaderEpoch();
        return run(new CommitPointers(
                1,
                c.epoch(1),
                Stream.of(pointers)
                        .map(one -> new PointerCommit(id, epoch, one))
                        .toList()));
    }

    /** @param edits KEY=VALUE sets, and KEY deletes */
    private ErrorCode alter(ConfigResource resource, String edits) {
        List<ConfigEdit> all = Stream.of(edits.replace("TIER", Tiering.ENABLE)
                        .replace("DELETE", Tiering.DELETE_ON_DISABLE)
                        .split(" "))
                .map(edit -> (edit + "=").split("=", -1))
                .map(parts -> new ConfigEdit(
                        parts.length > 2 ? ConfigEdit.Kind.SET : ConfigEdit.Kind.DELETE, parts[0], parts[1]))
                .toList();
        return run(new QuorumCommand.AlterConfigs(
                List.of(new QuorumCommand.ConfigChange(resource, false, all)), false, ""));
    }

    private ErrorCode create(String topic, boolean tiered) {
        return run(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(topic, 1, 1, List.of(), Map.of(Tiering.ENABLE, "" + tiered))),
                false,
                ""));
    }

    private TopicId delete(String topic) {
        TopicId deleted = c.topicId(topic);
        run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef(topic, TopicId.ZERO)), ""));
        return deleted;
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # broker, change of its epoch, leader epoch, number, remote start, local start, remote end
            1,  0,  0, 2, 10, 20, 30, NONE
            1,  0,  0, 2, 50, 50, 50, NONE
            1, -1,  0, 2, 10, 20, 40, STALE_BROKER_EPOCH
            2,  0,  0, 2, 10, 20, 40, FENCED_LEADER_EPOCH
            1,  0, -1, 2, 10, 20, 40, FENCED_LEADER_EPOCH
            1,  0,  1, 2, 10, 20, 40, FENCED_LEADER_EPOCH
            1,  0,  0, 1, 10, 20, 40, INVALID_UPDATE_VERSION
            1,  0,  0, 3, 10, 20, 40, INVALID_UPDATE_VERSION
            1,  0,  0, 2,  9, 20, 30, INVALID_REQUEST
            1,  0,  0, 2, 10, 19, 30, INVALID_REQUEST
            1,  0,  0, 2, 10, 20, 29, INVALID_REQUEST
            1,  0,  0, 2, 10, 31, 30, INVALID_REQUEST
            1,  0,  0, 2, 21, 20, 30, INVALID_REQUEST
            """)
    void onlyTheLeaderCommitsTheNextPointer(
            int broker, int change, int epoch, long number, long start, long local, long end, ErrorCode expected) {
        TierPointer next = pointer(number, start, local, end);
        assertThat(run(new CommitPointers(
                        broker, c.epoch(broker) + change, List.of(new PointerCommit(id, epoch, next)))))
                .isEqualTo(expected);
        assertThat(c.image.tier().pointer(id)).isEqualTo(expected == ErrorCode.NONE ? next : FIRST);
    }

    @Test
    void oneCommandUsesANumberOnce() {
        assertThat(commit(pointer(2, 10, 20, 50), pointer(2, 10, 20, 40))).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(c.image.tier().pointer(id).remoteEnd()).isEqualTo(50);
    }

    @Test
    void commitAmongNineThousandPartitionsReachesOnlyItsOwnReplicas() {
        c.createTopic("many", Collections.nCopies(9_000, List.of(1, 2)), Map.of(Tiering.ENABLE, "true"));
        PartitionId one = new PartitionId(c.topicId("many"), 4_711);
        ClusterImage before = c.image;
        c.run(new CommitPointers(1, c.epoch(1), List.of(new PointerCommit(one, 0, FIRST))));
        assertThat(c.image.hasTopicsOf(before)).isTrue();
        assertThat(LocalChanges.between(before, c.image, 2))
                .isEqualTo(new LocalChanges(List.of(), List.of(), List.of(), List.of(), List.of(one)));
        assertThat(LocalChanges.between(before, c.image, 3).repointed()).isEmpty();
    }

    @Test
    void firstStoreIdStays() {
        assertThat(run(new QuorumCommand.SetStoreId(2, c.epoch(2), "store"))).isEqualTo(ErrorCode.NONE);
        assertThat(run(new QuorumCommand.SetStoreId(2, c.epoch(2), "other"))).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(c.image.tier().storeId()).isEqualTo("store");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            segment.ms=1,           TIER=false DELETE=TRUE,                        NONE
            DELETE=true,            TIER,                                          NONE
            segment.ms=1,           TIER=false,                                    INVALID_CONFIG
            DELETE=true,            TIER DELETE,                                   INVALID_CONFIG
            cleanup.policy=compact, TIER=false DELETE=true,                        INVALID_CONFIG
            cleanup.policy=compact, TIER=false DELETE=true cleanup.policy=delete,  INVALID_CONFIG
            segment.ms=1,           TIER=false DELETE=true cleanup.policy=compact, INVALID_CONFIG
            deletion.protection=true retention.ms=1 retention.bytes=1 cleanup.policy=delete, TIER DELETE=true, POLICY_VIOLATION
            """)
    void turningOffEmptiesThePointerOrIsRefused(String earlier, String edits, ErrorCode expected) {
        assertThat(alter(TOPIC, earlier)).isEqualTo(ErrorCode.NONE);
        assertThat(alter(TOPIC, edits)).isEqualTo(expected);
        assertThat(c.image.tier().pointer(id))
                .isEqualTo(
                        expected == ErrorCode.NONE
                                ? new TierPointer(
                                        2, "", 20, 20, 20, -1, 0, -1, -1, Settlement.NONE, 0, FIRST.remoteEnd())
                                : FIRST);
    }

    @Test
    void topicThatOneBrokerCompactsByDefaultKeepsTheTier() {
        alter(ConfigResource.broker(3), "log.cleanup.policy=compact");
        assertThat(alter(TOPIC, "TIER DELETE=true")).isEqualTo(ErrorCode.INVALID_CONFIG);
    }

    @Test
    void roundInFlightCannotCommitAfterTheTierWasOff() {
        alter(TOPIC, "TIER DELETE=true");
        assertThat(commit(pointer(3, 20, 20, 40))).isEqualTo(ErrorCode.INVALID_CONFIG);
        alter(TOPIC, "TIER=true");
        assertThat(commit(pointer(2, 20, 20, 40))).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
        assertThat(commit(pointer(3, 20, 20, 25))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void deletedTopicCommitsUntilItsPurgeLeavesANote() {
        alter(TOPIC, "undo.retention.ms=1000");
        delete("t");
        assertThat(commit(pointer(2, 10, 20, 40))).isEqualTo(ErrorCode.NONE);
        assertThat(c.image.tier().erased()).isEmpty();

        Deletion deletion = c.image.undo().deletions().iterator().next();
        run(new QuorumCommand.PurgeTopics(List.of(deletion.ref()), "", ""));
        assertThat(c.image.tier().erased()).isEqualTo(Map.of(id.topicId(), c.image.timestampMs()));
        assertThat(c.image.tier().pointer(id)).isEqualTo(TierPointer.NONE);
        assertThat(commit(FIRST)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

        run(new QuorumCommand.ForgetErased(2, c.epoch(2), List.of(id.topicId())));
        assertThat(c.image.tier().erased()).isEmpty();
    }

    @Test
    void everyTopicThatWasEverTieredLeavesANoteEvenWithoutACommit() {
        create("plain", false);
        create("on", true);
        create("off", true);
        alter(ConfigResource.topic("off"), "TIER DELETE=true");
        delete("plain");
        List<TopicId> tiered = List.of(delete("on"), delete("off"));
        assertThat(c.image.tier().erased()).containsOnlyKeys(tiered);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            store, 1, 9, 90, NONE
            other, 1, 9, 90, INVALID_REQUEST
            store, 0, 9, 90, INVALID_UPDATE_VERSION
            store, 1, 1, 90, INVALID_UPDATE_VERSION
            store, 1, 9, 29, INVALID_REQUEST
            """)
    void adoptionSkipsNumbersAndBeginsAnEpochAboveItsRecords(
            String store, long replaced, long number, long end, ErrorCode expected) {
        TierPointer found = pointer(number, 10, 20, end);
        assertThat(run(new QuorumCommand.AdoptPointers(
                        store, List.of(new QuorumCommand.Adoption(id, replaced, found)), "")))
                .isEqualTo(expected);
        assertThat(c.image.tier().pointer(id)).isEqualTo(expected == ErrorCode.NONE ? found : FIRST);
        assertThat(c.state().leaderEpoch()).isEqualTo(expected == ErrorCode.NONE ? 8 : 0);
    }

    @Test
    void internalTopicsAreNeverTiered() {
        for (String topic : PartitionGrowth.INTERNAL) {
            assertThat(create(topic, true)).isEqualTo(ErrorCode.INVALID_CONFIG);
            assertThat(create(topic, false)).isEqualTo(ErrorCode.NONE);
            assertThat(alter(ConfigResource.topic(topic), "TIER=true")).isEqualTo(ErrorCode.INVALID_CONFIG);
        }
    }
}
