package io.tidemark.quorum.core;

import static io.tidemark.model.metadata.ErrorCode.INVALID_REQUEST;
import static io.tidemark.model.metadata.ErrorCode.INVALID_UPDATE_VERSION;
import static io.tidemark.model.metadata.ErrorCode.NONE;
import static io.tidemark.model.metadata.ErrorCode.POLICY_VIOLATION;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Settlement;
import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import io.tidemark.model.codec.CommandCodec;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.fuzz.TestSeed;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.CopyState.Mode;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.LeaderHistory;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.Mirror.Phase;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorOrder.Kind;
import io.tidemark.model.metadata.MirrorOrder.SourceTopic;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.model.metadata.MirroredTopic;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.files.KeyframeFile;
import io.tidemark.quorum.ratis.NewQuorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The controller keeps copies in line with a source, switches them, and refuses orders that come late. */
@Tag("cluster")
class MirrorDecisionsTest {
    private static final String OLD = "old";
    private static final String SOURCE_ID = new TopicId(1, 1).toString();

    private TestCluster c = TestCluster.baseline(3, 2, false);

    private static Mirror.Settings settings(String source, String... patterns) {
        return new Mirror.Settings(source, List.of(patterns), 0, 3, Map.of("min.insync.replicas", "2"), true);
    }

    private static SourceTopic source(String name, int partitions, int epoch) {
        return new SourceTopic(name, SOURCE_ID, partitions, epoch, Map.of());
    }

    private static SourceTopic configured(Map<String, String> configs) {
        return new SourceTopic("a", SOURCE_ID, 2, 7, configs);
    }

    /** Returns the error of the command, or of its first row. */
    private ErrorCode run(QuorumCommand command) {
        QuorumReply reply = c.run(command);
        if (reply instanceof QuorumReply.Rows rows) {
            return rows.rows().get(0).error();
        }
        return reply instanceof QuorumReply.Topics topics
                ? topics.results().get(0).error()
                : new QuorumReply.Answer(0, reply).error();
    }

    private ErrorCode give(MirrorOrder order) {
        return run(new QuorumCommand.OrderMirror(order, "me"));
    }

    private Mirror mirror() {
        return c.image.mirrors().named(OLD);
    }

    private long version() {
        return mirror() == null ? Mirror.NO_VERSION : mirror().version();
    }

    private TopicState a() {
        return c.image.topic("a");
    }

    private ErrorCode start(String... patterns) {
        return give(new MirrorOrder.Start(OLD, version(), settings("east", patterns)));
    }

    private ErrorCode follow(SourceTopic... topics) {
        return give(new MirrorOrder.Follow(OLD, version(), List.of(topics)));
    }

    private ErrorCode step(Kind kind) {
        return give(new MirrorOrder.Step(OLD, version(), kind));
    }

    private ErrorCode drop(String topic) {
        return give(new MirrorOrder.Drop(OLD, version(), List.of(topic)));
    }

    private ErrorCode anew(String... topics) {
        return give(new MirrorOrder.Rewind(OLD, version(), List.of(), List.of(topics)));
    }

    private ErrorCode cut(int partition) {
        return give(new MirrorOrder.Rewind(
                OLD, version(), List.of(new MirrorOrder.CutBack("a", partition, 40)), List.of()));
    }

    private ErrorCode seal(String topic, String by, long version, boolean sealed) {
        return give(new MirrorOrder.Seal(by, version, List.of(c.topicId(topic).toString()), sealed));
    }

    private ErrorCode rejoin(String topic, Integer... firstOwnEpochs) {
        MirrorOrder.Successor successor =
                new MirrorOrder.Successor(c.topicId(topic).toString(), SOURCE_ID, 5_000, List.of(firstOwnEpochs));
        return give(new MirrorOrder.Rejoin(OLD, version(), settings("east", "*"), List.of(successor), 0));
    }

    private ErrorCode set(String key, String value) {
        List<ConfigEdit> edits = List.of(new ConfigEdit(ConfigEdit.Kind.SET, key, value));
        return run(new QuorumCommand.AlterConfigs(
                List.of(new QuorumCommand.ConfigChange(ConfigResource.topic("a"), false, edits)), false, ""));
    }

    private ErrorCode delete(String topic) {
        return run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef(topic, TopicId.ZERO)), ""));
    }

    private ErrorCode grow(String topic) {
        return run(
                new QuorumCommand.CreatePartitions(List.of(new QuorumCommand.Growth(topic, 5, List.of())), false, ""));
    }

    /** Begins a switch, and returns the order that completes it. */
    private MirrorOrder switching() {
        give(new MirrorOrder.BeginSwitch(OLD, version(), "a fence"));
        return new MirrorOrder.Complete(
                OLD,
                version(),
                List.of(new MirrorOrder.Fork(
                        "a",
                        a().epochSum(),
                        Collections.nCopies(a().partitions().size(), 50L))));
    }

    @BeforeEach
    void copyOneTopic() {
        assertThat(List.of(start("*"), follow(source("a", 2, 7)))).containsOnly(NONE);
    }

    @AfterEach
    void snapshotHoldsTheSameState() {
        ClusterImage read = SnapshotCodec.decode(SnapshotCodec.encode(c.image));
        assertThat(read.digest()).isEqualTo(c.image.digest());
        assertThat(MirrorView.of(read, topic -> true)).isEqualTo(MirrorView.of(c.image, topic -> true));
    }

    @Test
    void m5_m11_copyGrowsAndKeepsItsLeadInEpochs() {
        follow(source("a", 2, 507));
        assertThat(c.lastRecords).isEmpty();
        follow(source("a", 3, 508));
        assertThat(a().partitions()).hasSize(3).allSatisfy(state -> {
            assertThat(state.leaderEpoch()).isEqualTo(1_508);
            assertThat(state.copy()).isEqualTo(CopyState.MIRRORED);
            assertThat(state.minIsr()).isEqualTo(2);
        });
    }

    /** MirrorMaker 2 passed records in a circle (kafka 10652), and appended a re-created topic to its old copy (kafka 23091). */
    @Test
    void m5_m19_onlyTheTiedSourceTopicIsFollowed() {
        assertThat(follow(source("t", 9, 0), source("b", 1, 0))).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        assertThat(c.image.topic("t").copied()).isFalse();
        assertThat(c.image.topic("b").copied()).isTrue();
        assertThat(follow(new SourceTopic("a", new TopicId(2, 2).toString(), 9, 0, Map.of())))
                .isEqualTo(ErrorCode.INCONSISTENT_TOPIC_ID);
        assertThat(a().partitions()).hasSize(2);
    }

    @Test
    void largeSourceTakesSeveralEntries() {
        SourceTopic[] sources = {source("b", 6_000, 0), source("c", 1, 0)};
        assertThat(List.of(follow(sources), follow(sources))).containsExactly(ErrorCode.UNFINISHED, NONE);
        assertThat(c.image.topic("b").partitions().size()).isEqualTo(6_000);
        assertThat(c.image.topic("c").copied()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "a,a,true",
        "a,ab,false",
        "a.b,a_b,false",
        "a*,a,true",
        "*b,ab,true",
        "a*a,a,false",
        "a*b*c,abbc,true",
        "a*b*b,ab,false",
        "*,__consumer_offsets,false",
        "*,_schemas,true"
    })
    void starStandsForAnyText(String pattern, String topic, boolean matches) {
        start(pattern);
        assertThat(c.image.mirrors().reserves(topic)).isEqualTo(matches);
    }

    @Test
    void invalidOrdersChangeNothing() {
        ClusterImage before = c.image;
        assertThat(List.of(
                        start(),
                        start("a|b"),
                        give(new MirrorOrder.Start("../x", 0, settings("east", "*"))),
                        give(new MirrorOrder.Start("self", 0, settings(TestCluster.CLUSTER_ID, "*"))),
                        give(new MirrorOrder.Start(OLD, version(), settings("north", "*"))),
                        give(new MirrorOrder.Step("unknown", 0, Kind.FORCE)),
                        follow(source("b", 1, 0), source("b", 1, 0)),
                        follow(source("b", 0, 0)),
                        follow(source("~b", 1, 0)),
                        follow(source("a", 2, Integer.MAX_VALUE)),
                        follow(new SourceTopic("b", "no id", 1, 0, Map.of())),
                        follow(configured(Map.of("retention.ms", "long"))),
                        anew("a", "a"),
                        anew("a", "t"),
                        cut(2),
                        step(Kind.FINISH),
                        step(Kind.UNDO),
                        seal("a", "west", 1, true)))
                .doesNotContain(NONE);
        assertThat(c.image.hasValuesOf(before)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        // The mirror's replicas and min ISR; those of the source; those of the copy, among three brokers.
        "-1, '', 3, 2, 3, 2",
        "-1, '', 3, 3, 3, 3",
        "-1, '', 2, 2, 2, 2",
        "-1, '', 5, 4, 3, 3",
        "-1, 1,  3, 2, 3, 1",
        "1,  '', 3, 2, 1, 1",
        "3,  '', 2, 3, 3, 3"
    })
    void m6_copyIsNoLessProtectedThanItsSourceUnlessTheUserSaysSo(
            int replicas, String minIsr, int replicasOfSource, String minIsrOfSource, int expected, int expectedMin) {
        Map<String, String> own = minIsr.isEmpty() ? Map.of() : Map.of("min.insync.replicas", minIsr);
        give(new MirrorOrder.Start(OLD, version(), new Mirror.Settings("east", List.of("*"), 0, replicas, own, true)));
        MirrorOrder order = new MirrorOrder.Follow(
                OLD,
                version(),
                List.of(new SourceTopic(
                        "b",
                        new TopicId(3, 3).toString(),
                        2,
                        7,
                        Map.of("min.insync.replicas", minIsrOfSource),
                        replicasOfSource)));
        assertThat(run(CommandCodec.decodeCommand(CommandCodec.encode(new QuorumCommand.OrderMirror(order, "me")))))
                .isEqualTo(NONE);
        assertThat(c.image.topic("b").partitions()).hasSize(2).allSatisfy(state -> {
            assertThat(state.replicas()).hasSize(expected);
            assertThat(state.minIsr()).isEqualTo(expectedMin);
        });
    }

    @Test
    void m6_copyWithoutAMinIsrOfItsOwnGetsAHigherOneOfItsSource() {
        give(new MirrorOrder.Start(OLD, version(), new Mirror.Settings("east", List.of("*"), 0, 3, Map.of(), true)));
        String id = new TopicId(3, 3).toString();
        follow(new SourceTopic("b", id, 1, 7, Map.of("min.insync.replicas", "1")));
        assertThat(c.image.configs(ConfigResource.topic("b"))).isEmpty();
        follow(new SourceTopic("b", id, 1, 7, Map.of("min.insync.replicas", "3")));
        assertThat(c.image.topic("b").partition(0).minIsr()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        // The order; the min ISR of the renamed topic, of the source, and of the new copy.
        "rewind, 3, 2, 3",
        "rejoin, 3, 2, 3",
        "rejoin, 2, 1, 2",
        "rejoin, 1, 3, 3"
    })
    void m18_m31_topicThatIsCopiedAnewKeepsItsReplicasAndLocalSettings(
            String order, String own, String ofSource, int expected) {
        follow(configured(Map.of("retention.ms", "5")));
        assertThat(List.of(
                        set("min.insync.replicas", own),
                        set("remote.storage.enable", "true"),
                        set("undo.retention.ms", "777"),
                        set(Protection.KEY, "false")))
                .containsOnly(NONE);
        if (order.equals("rewind")) {
            give(new MirrorOrder.Start(
                    OLD, version(), new Mirror.Settings("east", List.of("*"), 0, -1, Map.of(), true)));
            assertThat(anew("a")).isEqualTo(NONE);
        } else {
            assertThat(List.of(step(Kind.FORCE), seal("a", "east", 1, true))).containsOnly(NONE);
            MirrorOrder.Successor successor =
                    new MirrorOrder.Successor(c.topicId("a").toString(), SOURCE_ID, 5_000, List.of());
            Mirror.Settings plain = new Mirror.Settings("east", List.of("*"), 0, -1, Map.of(), true);
            assertThat(give(new MirrorOrder.Rejoin(OLD, version(), plain, List.of(successor), 0)))
                    .isEqualTo(NONE);
        }
        SourceTopic small =
                new SourceTopic("a", SOURCE_ID, 2, 7, Map.of("min.insync.replicas", ofSource, "segment.ms", "6"), 1);
        // The second order finds the copy, and must take nothing from it.
        assertThat(List.of(follow(small), follow(small))).containsOnly(NONE);

        assertThat(c.image.configs(ConfigResource.topic("a")))
                .containsEntry("remote.storage.enable", "true")
                .containsEntry("undo.retention.ms", "777")
                .containsEntry("segment.ms", "6")
                .doesNotContainKeys("retention.ms", Protection.KEY);
        assertThat(a().partitions()).hasSize(2).allSatisfy(state -> {
            assertThat(state.replicas()).hasSize(3);
            assertThat(state.minIsr()).isEqualTo(expected);
        });
    }

    @Test
    void m18_lowerMinIsrOfARenamedTopicDoesNotCountAlsoIfTheSourceHasOnlyTheDefault() {
        c.force(new MetadataRecord.ConfigSet(ConfigResource.CLUSTER_DEFAULT, "min.insync.replicas", "3"));
        give(new MirrorOrder.Start(OLD, version(), new Mirror.Settings("east", List.of("*"), 0, 3, Map.of(), true)));
        assertThat(List.of(anew("a"), follow(configured(Map.of("min.insync.replicas", "3")))))
                .containsOnly(NONE);
        assertThat(c.image.topicConfig("a.before-rewind", "min.insync.replicas"))
                .isEqualTo("2");
        assertThat(a().partition(0).minIsr()).isEqualTo(3);
    }

    @Test
    void m18_refusalOfANewCopyNamesTheTopicFromWhichItTakesSettings() {
        c.force(new MetadataRecord.ConfigSet(ConfigResource.topic("a"), "preferred.leader.racks", "gone"));
        anew("a");
        MirrorOrder order = new MirrorOrder.Follow(OLD, version(), List.of(source("a", 2, 7)));
        QuorumReply.Rows reply = (QuorumReply.Rows) c.run(new QuorumCommand.OrderMirror(order, "me"));
        assertThat(reply.rows().getFirst().message()).contains("gone", "preferred.leader.racks from a.before-rewind");
    }

    @Test
    void m6_m15_clientsChangeOnlyLocalSettings() {
        follow(configured(Map.of("retention.ms", "5", "segment.ms", "6")));
        assertThat(List.of(set("retention.ms", "1"), delete("a"), grow("a"))).containsOnly(POLICY_VIOLATION);
        assertThat(set("min.insync.replicas", "3")).isEqualTo(NONE);
        follow(configured(Map.of("retention.ms", "7", "min.insync.replicas", "1")));
        assertThat(c.image.configs(ConfigResource.topic("a")))
                .isEqualTo(Map.of("retention.ms", "7", "min.insync.replicas", "3"));
    }

    @Test
    void m17_sourceProtectsACopyAndOnlyAUserLiftsThat() {
        SourceTopic guarded = configured(Map.of(
                Protection.KEY, "true", "retention.ms", "9", "retention.bytes", "-1", "cleanup.policy", "delete"));
        follow(guarded);
        assertThat(follow(configured(Map.of("retention.ms", "1")))).isEqualTo(NONE);
        assertThat(c.image.topicConfig("a", "retention.ms")).isEqualTo("9");
        assertThat(List.of(drop("a"), anew("a"), cut(0))).containsOnly(POLICY_VIOLATION);
        assertThat(List.of(set(Protection.KEY, "false"), follow(guarded), drop("a")))
                .containsOnly(NONE);
    }

    @Test
    void m6_mirrorDeletesOnlyItsOwnAcls() {
        List<Acl> acls = Stream.of("local", "copied")
                .map(name -> new Acl((byte) 2, name, Acl.LITERAL, "User:x", "*", (byte) 3, (byte) 3))
                .toList();
        run(new QuorumCommand.CreateAcls(List.of(new MetadataRecord.AclCreated(new UUID(1, 1), acls.get(0))), ""));
        give(new MirrorOrder.Acls(OLD, version(), acls, List.of()));
        assertThat(mirror().aclsIn(c.image.access())).containsExactly(acls.get(1));
        give(new MirrorOrder.Acls(OLD, version(), List.of(), acls));
        assertThat(c.image.access().acls().values()).containsExactly(acls.get(0));
    }

    @Test
    void m17_rewindEndsANotedDivergenceAndKeepsTheLostOffsets() {
        MirroredTopic.Finding found = new MirroredTopic.Finding(0, 7, 40);
        give(new MirrorOrder.Found(OLD, version(), List.of(new MirrorOrder.Findings("a", List.of(found)))));
        assertThat(c.image.mirrors().topic(a().id()).findings()).containsExactly(found);
        give(new MirrorOrder.Rewind(OLD, version(), List.of(new MirrorOrder.CutBack("a", 0, 40)), List.of()));
        assertThat(c.image.mirrors().topic(a().id()).findings()).containsExactly(new MirroredTopic.Finding(0, 7, -1));
    }

    @ParameterizedTest
    @CsvSource({"40, NONE", "41, INVALID_REQUEST"})
    void m18_rewindCutsNoRecordOfTheColdTier(long remoteEnd, ErrorCode error) {
        TierPointer pointer = new TierPointer(1, "m", 0, remoteEnd, 0, 7, 1, 0, 0, Settlement.NONE, 0);
        c.force(new MetadataRecord.PointerCommitted(a().partition(0).id(), pointer));
        assertThat(cut(0)).isEqualTo(error);
    }

    @Test
    void m20_timeOfCatchingUpNeitherFallsNorRunsAhead() {
        c.wall = new WallTime(70);
        give(new MirrorOrder.CaughtUp(OLD, version(), List.of(new MirrorOrder.Reached("a", List.of(8L))), 99));
        give(new MirrorOrder.CaughtUp(OLD, version(), List.of(new MirrorOrder.Reached("a", List.of(5L))), 10));
        assertThat(c.image.mirrors().topic(a().id()).caughtUpEnds()).containsExactly(8L);
        assertThat(c.image.mirrors().topic(a().id()).caughtUpMs()).isEqualTo(70);
    }

    @Test
    void m20_lateCopyStaysLateWhenItsTombstonesAreKeptLonger() {
        c.wall = new WallTime(c.image.mirrors().topic(a().id()).caughtUpMs() + 1_000);
        keepTombstones(100);
        give(new MirrorOrder.CaughtUp(OLD, version(), List.of(new MirrorOrder.Reached("a", List.of(8L))), c.wall.ms()));
        keepTombstones(200);
        assertThat(c.image.mirrors().topic(a().id()).caughtUpMs()).isEqualTo(c.wall.ms());

        c.wall = new WallTime(c.wall.ms() + 201);
        keepTombstones(86_400_000);
        assertThat(c.image.mirrors().topic(a().id()).caughtUpMs()).isEqualTo(MirroredTopic.LATE);
        assertThat(c.image.mirrors().topic(a().id()).caughtUpEnds()).containsExactly(8L);
    }

    @ParameterizedTest
    @CsvSource({
        "*, __amazon_msk_canary, false",
        "_*, _confluent-metrics, false",
        "*Metrics, __CruiseControlMetrics, false",
        "*, _schemas, true",
        "_confluent-metrics, _confluent-metrics, true",
        "_confluent-ksql*, _confluent-ksql-default__command_topic, true",
        "_confluent-ksql*, _confluent-metrics, false",
        "__amazon_msk_*, __amazon_msk_canary, true"
    })
    void m5_topicOfAProviderMustBeNamed(String pattern, String topic, boolean matches) {
        assertThat(settings("east", pattern).matches(topic)).isEqualTo(matches);
    }

    @Test
    void m5_topicOfAProviderThatHasACopyIsCopiedAnewAfterARewind() {
        String topic = "_confluent-command";
        start("*", topic);
        assertThat(give(new MirrorOrder.Follow(OLD, version(), List.of(source(topic, 1, 0)))))
                .isEqualTo(NONE);
        // A mirror of 0.4 has such a copy without a pattern that names it.
        assertThat(start("*")).isEqualTo(NONE);
        assertThat(mirror().matches(topic)).isFalse();
        assertThat(give(new MirrorOrder.Rewind(OLD, version(), List.of(), List.of(topic))))
                .isEqualTo(NONE);
        assertThat(mirror().matches(topic)).isTrue();
        assertThat(give(new MirrorOrder.Drop(OLD, version(), List.of("_confluent-metrics"))))
                .isEqualTo(NONE);
    }

    private void keepTombstones(long ms) {
        Map<String, String> configs = Map.of("delete.retention.ms", String.valueOf(ms));
        assertThat(give(new MirrorOrder.Follow(OLD, version(), List.of(configured(configs)))))
                .isEqualTo(NONE);
    }

    @Test
    void m2_m26_switchThatWasGivenUpCannotCompleteAndItsFenceIsNotCopied() {
        MirrorOrder late = switching();
        step(Kind.GIVE_UP);
        assertThat(give(late)).isEqualTo(INVALID_UPDATE_VERSION);
        MirrorOrder fenced =
                new MirrorOrder.Follow(OLD, version(), List.of(configured(Map.of("max.message.bytes", "78"))));
        give(fenced);
        step(Kind.FENCE_LIFTED);
        give(fenced);
        assertThat(c.image.topicConfig("a", "max.message.bytes")).isNull();
        assertThat(mirror().copiesSettings()).isTrue();
    }

    @Test
    void m26_switchNeedsAllTopicsWithTheLeadersThatWereChecked() {
        MirrorOrder complete = switching();
        c.fence(a().partition(0).leader());
        assertThat(give(complete)).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(give(new MirrorOrder.Complete(OLD, version(), List.of()))).isEqualTo(INVALID_REQUEST);
        assertThat(give(switching())).isEqualTo(NONE);
        assertThat(a().partitions()).allMatch(state -> state.copy().firstOwnEpoch() == state.leaderEpoch());
        assertThat(c.image.mirrors().topic(a().id()).forks()).containsExactly(50L, 50L);
    }

    @Test
    void m2_laterMirrorOfTheSameNameRefusesOldOrders() {
        MirrorOrder force = new MirrorOrder.Step(OLD, version(), Kind.FORCE);
        assertThat(List.of(give(force), step(Kind.FINISH), start("*"))).containsOnly(NONE);
        assertThat(give(force)).isEqualTo(INVALID_UPDATE_VERSION);
        assertThat(c.image.mirrors().of(a().id())).isNull();
    }

    @Test
    void m35_undoSealsAndThenCopiesOrGivesUp() {
        give(switching());
        CopyState own = a().partition(0).copy();
        step(Kind.BEGIN_UNDO);
        assertThat(a().mode()).isEqualTo(Mode.SEALED);
        step(Kind.GIVE_UP);
        assertThat(a().partition(0).copy()).isEqualTo(own);
        step(Kind.BEGIN_UNDO);
        step(Kind.UNDO);
        assertThat(a().partition(0).copy()).isEqualTo(CopyState.MIRRORED);
        assertThat(a().partition(0).history()).isEqualTo(LeaderHistory.NONE);
        assertThat(mirror().copiesSettings()).isFalse();
    }

    @Test
    void m18_rewindLeavesNoOtherReplicaEligibleUntilTheLeaderHasCut() {
        PartitionState before = a().partition(0);
        cut(0);
        PartitionState state = a().partition(0);
        assertThat(state.isr()).containsExactly(before.leader());
        assertThat(state.elr()).isEmpty();
        assertThat(state.recovering()).isTrue();
        assertThat(state.copy()).isEqualTo(CopyState.MIRRORED.rewound(before.leaderEpoch() + 1, 40));
        follow(source("a", 2, 900));
        assertThat(a().partition(0).copy()).isEqualTo(state.copy());
        snapshotHoldsTheSameState();
        MetadataRecord recovered = new PartitionChange(a().partition(0), broker -> true)
                .recovering(false)
                .build()
                .orElseThrow();
        c.fold(new MetadataEntry(c.image.tip(), 0, c.lastCause, List.of(recovered), new QuorumReply.Done()));
        assertThat(a().partition(0).copy().cutAt()).isEqualTo(CopyState.NO_TRUNCATION);
    }

    @Test
    void m18_topicsThatAreCopiedAnewKeepTheirRecordsUnderFreeNames() {
        String stem = "x".repeat(248);
        TopicId first = a().id();
        anew("a");
        follow(source("a", 1, 0), source(stem + 1, 1, 0), source(stem + 2, 1, 0));
        anew("a", stem + 1, stem + 2);
        assertThat(c.topicId("a.before-rewind")).isEqualTo(first);
        assertThat(c.image.topics().values())
                .hasSize(5)
                .allMatch(topic -> topic.mode() == Mode.WRITABLE && TopicNameRules.problem(topic.name()) == null);
        assertThat(c.image.mirrors().topicsOf(OLD)).isEmpty();
    }

    @Test
    void m18_renamedTopicKeepsItsAcls() {
        Acl denial = new Acl((byte) 2, "a", Acl.LITERAL, "User:x", "*", (byte) 3, (byte) 2);
        Acl grant = new Acl((byte) 2, "a", Acl.PREFIXED, "User:*", "*", (byte) 3, (byte) 3);
        give(new MirrorOrder.Acls(OLD, version(), List.of(denial, grant), List.of()));
        anew("a");
        assertThat(c.image.access().acls().values())
                .map(Acl::toString)
                .containsExactlyInAnyOrder(grant.toString(), denial.toString(), denial + ".before-rewind");
        assertThat(mirror().aclsIn(c.image.access())).containsExactlyInAnyOrder(denial, grant);
    }

    @Test
    void droppedCopyCanBeRestoredAndIsNotCopiedAgain() {
        set(Deletion.RETENTION, "1000");
        TopicId id = a().id();
        assertThat(List.of(drop("a"), drop("t"), start("*"))).containsOnly(NONE);
        assertThat(c.image.anyTopic(id).deleted()).isTrue();
        assertThat(c.image.topic("t")).isNotNull();
        assertThat(follow(source("a", 1, 0))).isEqualTo(INVALID_REQUEST);
        assertThat(List.of(start("*", "a"), follow(source("a", 1, 0)))).containsOnly(NONE);
    }

    @Test
    void m21_switchedTopicRefusesOnlyTheProducerIdsThatThisClusterHasCounted() {
        step(Kind.FORCE);
        assertThat(a().partition(0).copy().refusesProducer(0)).isFalse();
        c = new TestCluster();
        c.run(new QuorumCommand.Bootstrap(MetadataLevel.UNIQUE_PRODUCER_IDS - 1, Map.of()));
        List.of(1, 2, 3).forEach(c::start);
        c.fold(new MetadataEntry(
                c.image.tip(),
                0,
                c.lastCause,
                List.of(
                        new MetadataRecord.ProducerIdsAllocated(1, c.epoch(1), 1_000),
                        new MetadataRecord.LevelFinalized(MetadataLevel.LOWEST)),
                new QuorumReply.Done()));
        c.run(new QuorumCommand.AllocateProducerIds(1, c.epoch(1)));
        copyOneTopic();
        step(Kind.FORCE);
        assertThat(a().partition(0).copy().refusesProducer(999)).isTrue();
        assertThat(a().partition(0).copy().refusesProducer(1_000)).isFalse();
    }

    @Test
    void m2_recoveredControllersHaltUntilANewStart(@TempDir Path folder) throws IOException {
        long index = c.image.index();
        byte[] bytes = SnapshotCodec.encode(c.image);
        Path file = Files.write(folder.resolve(KeyframeFile.nameOf(1, index)), bytes);
        Files.writeString(KeyframeFile.digestOf(file), KeyframeFile.md5(bytes) + " *" + file.getFileName() + "\n");
        NewQuorum.Beginning from = NewQuorum.Beginning.read(file, "id");
        c.image = SnapshotCodec.decode(from.bytes());
        assertThat(List.of(from.recovery().index() + 1, from.index(), c.image.index()))
                .containsOnly(index + 1);
        assertThat(mirror().phase()).isEqualTo(Phase.HALTED);
        assertThat(follow(source("a", 3, 0))).isEqualTo(INVALID_REQUEST);
        assertThat(List.of(start("*"), follow(source("a", 3, 0)))).containsOnly(NONE);
    }

    private String refusal(MirrorOrder order) {
        return c.run(new QuorumCommand.OrderMirror(order, "me")).toString();
    }

    private static MirrorOrder another(String name, String source, String... patterns) {
        return new MirrorOrder.Start(name, Mirror.NO_VERSION, settings(source, patterns));
    }

    private long versionOf(String name) {
        return c.image.mirrors().named(name).version();
    }

    /** Returns names that together exceed the limit for the patterns, and that for the dropped topics. */
    private static List<String> longNames() {
        return IntStream.range(0, MirrorChange.MAX_TEXT / 200)
                .mapToObj(i -> "x".repeat(200) + i)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"true, WRITABLE", "false, COPIED"})
    void haltedMirrorIsForcedOrStartedAgain(boolean hadSwitched, Mode mode) {
        c.fold(MirrorDecisions.halt(c.image));
        assertThat(refusal(new MirrorOrder.BeginSwitch(OLD, version(), "a fence")))
                .contains("repeat 'tidemark mirror start'", "switch --force");
        assertThat(hadSwitched ? step(Kind.FORCE) : start("*")).isEqualTo(NONE);
        assertThat(a().mode()).isEqualTo(mode);
        assertThat(hadSwitched ? step(Kind.FINISH) : give(switching())).isEqualTo(NONE);
    }

    @Test
    void mirrorOfAnotherSourceStartsUnderAnotherName() {
        assertThat(refusal(new MirrorOrder.Start(OLD, version(), settings("north", "n*"))))
                .contains("choose another name");
        assertThat(give(another("north", "north", "n*"))).isEqualTo(NONE);
    }

    @Test
    void finishedMirrorMakesRoomForAnother() {
        IntStream.range(1, 100).forEach(i -> give(another("m" + i, "east", "m" + i)));
        assertThat(refusal(another("last", "east", "last"))).contains("at most 100 mirrors; finish one");
        give(new MirrorOrder.Step("m1", versionOf("m1"), Kind.FINISH));
        assertThat(give(another("last", "east", "last"))).isEqualTo(NONE);
    }

    @Test
    void starReplacesTooManyPatterns() {
        assertThat(refusal(new MirrorOrder.Start(
                        OLD, version(), settings("east", longNames().toArray(String[]::new)))))
                .contains("too long; use *");
        assertThat(start("x*")).isEqualTo(NONE);
        assertThat(longNames()).allMatch(mirror()::matches);
    }

    @Test
    void valuesOfSettingsCountTowardsTheLimitOfThePatterns() {
        Map<String, String> configs = Map.of("cleanup.policy", "x".repeat(MirrorChange.MAX_TEXT));
        Mirror.Settings settings = new Mirror.Settings("east", List.of("x*"), 0, 3, configs, true);
        assertThat(refusal(new MirrorOrder.Start(OLD, version(), settings))).contains("settings are too long");
    }

    @Test
    void narrowerPatternsMakeRoomForADrop() {
        List<String> names = longNames();
        give(new MirrorOrder.Drop(OLD, version(), names.subList(0, 1_000)));
        List<String> rest = names.subList(1_000, names.size());
        follow(rest.stream().map(name -> source(name, 1, 0)).toArray(SourceTopic[]::new));
        assertThat(refusal(new MirrorOrder.Drop(OLD, version(), rest))).contains("narrower patterns");
        assertThat(List.of(start("a"), give(new MirrorOrder.Drop(OLD, version(), rest))))
                .containsOnly(NONE);
        assertThat(c.image.mirrors().topicsOf(OLD)).hasSize(1);
    }

    @Test
    void secondMirrorTakesTheTopicsThatTheFirstHasNoRoomFor() {
        SourceTopic[] many = IntStream.range(1, MirrorChange.MAX_TOPICS)
                .mapToObj(i -> source("s" + i, 1, 0))
                .toArray(SourceTopic[]::new);
        ErrorCode result;
        do {
            result = follow(many);
        } while (result == ErrorCode.UNFINISHED);
        List<SourceTopic> last = List.of(source("last", 1, 0));
        assertThat(refusal(new MirrorOrder.Follow(OLD, version(), last))).contains("start a second one");
        give(another("second", "east", "last"));
        assertThat(give(new MirrorOrder.Follow("second", versionOf("second"), last)))
                .isEqualTo(NONE);
        assertThat(c.image.mirrors().of(c.topicId("last")).name()).isEqualTo("second");
    }

    @Test
    void severalMirrorsShareANoteThatIsTooLongForOne() {
        String half = "x".repeat(Mirror.MAX_FENCE_LENGTH / 2 + 1);
        follow(source("b", 1, 0));
        assertThat(refusal(new MirrorOrder.BeginSwitch(OLD, version(), half + half)))
                .contains("use several mirrors");
        assertThat(List.of(
                        drop("b"),
                        give(another("second", "east", "b")),
                        give(new MirrorOrder.Follow("second", versionOf("second"), List.of(source("b", 1, 0)))),
                        give(new MirrorOrder.BeginSwitch(OLD, version(), half)),
                        give(new MirrorOrder.BeginSwitch("second", versionOf("second"), half))))
                .containsOnly(NONE);
    }

    @Test
    void m27_lateOrForeignOrdersNeitherLiftNorSetASeal() {
        seal("t", "west", 1, true);
        assertThat(List.of(seal("t", "west", 3, true), seal("t", "west", 3, true)))
                .containsOnly(NONE);
        assertThat(seal("t", "west", 2, false)).isEqualTo(INVALID_UPDATE_VERSION);
        seal("t", "north", 9, false);
        assertThat(List.of(seal("t", "north", 10, true), delete("t"), grow("t")))
                .containsOnly(POLICY_VIOLATION);
        seal("t", "west", 4, false);
        assertThat(seal("t", "west", 3, true)).isEqualTo(INVALID_UPDATE_VERSION);
        assertThat(c.state().copy()).isEqualTo(CopyState.NONE);
        assertThat(c.state().leaderEpoch()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"2,t,COPIED,6000", "1,t.before-rewind,WRITABLE,4"})
    void m31_oldSourceBecomesACopyUnlessTheEpochsOverlap(int firstOwn, String name, Mode mode, int epoch) {
        step(Kind.FORCE);
        assertThat(rejoin("t", firstOwn)).isEqualTo(INVALID_REQUEST);
        seal("t", "east", 1, true);
        assertThat(rejoin("t", firstOwn)).isEqualTo(NONE);
        assertThat(c.image.topic(name).mode()).isEqualTo(mode);
        assertThat(c.image.topic(name).partition(0).leaderEpoch()).isEqualTo(epoch);
    }

    @Test
    void m16_rejoinNotesTheEpochOfTheTakeover() {
        c = new TestCluster();
        c.run(new QuorumCommand.Bootstrap(MetadataLevel.LOWEST, Map.of()));
        List.of(1, 2, 3).forEach(c::start);
        c.createTopic("a", List.of(List.of(1, 2, 3)), Map.of());
        seal("a", "east", 1, true);

        assertThat(rejoin("a", 7)).isEqualTo(NONE);

        assertThat(c.image.mirrors().topic(a().id()).takeoverEpoch(0)).isEqualTo(7);
    }

    @Test
    void m31_manyAclsAreAdoptedInSeveralEntries() {
        run(new QuorumCommand.CreateAcls(
                IntStream.range(0, 3_000)
                        .mapToObj(i -> new MetadataRecord.AclCreated(
                                new UUID(1, i),
                                new Acl(
                                        Acl.TOPIC,
                                        i % 2 == 0 ? "a" : "t",
                                        Acl.LITERAL,
                                        "User:" + i,
                                        "*",
                                        (byte) 3,
                                        Acl.DENY)))
                        .toList(),
                ""));
        assertThat(List.of(step(Kind.ADOPT_ACLS), step(Kind.ADOPT_ACLS))).containsExactly(ErrorCode.UNFINISHED, NONE);
        assertThat(mirror().aclsIn(c.image.access()))
                .hasSize(1_500)
                .allMatch(acl -> acl.name().equals("a"));
        assertThat(c.image.access().acls()).hasSize(3_000);
    }

    @Test
    void anySequenceOfOrdersKeepsModesAndPhasesInStep() {
        Random random = new Random(TestSeed.of("MirrorDecisionsTest"));
        List<Runnable> orders = new ArrayList<>(List.of(
                () -> start("*", "p" + random.nextInt(2)),
                () -> give(switching()),
                this::switching,
                () -> drop("a"),
                () -> anew("a"),
                () -> cut(0),
                () -> delete("a"),
                () -> grow("a"),
                () -> set("retention.ms", "" + random.nextInt(9)),
                () -> seal("a", "east", c.image.index(), random.nextBoolean()),
                () -> rejoin("a", 9_000, 9_000),
                () -> c.fold(MirrorDecisions.halt(c.image))));
        Stream.of(Kind.values()).forEach(kind -> orders.add(() -> step(kind)));
        for (int i = 0; i < 1_000; i++) {
            if (a() == null && (follow(source("a", 2, 7)) != NONE || a() == null)) {
                c.createTopic("a", List.of(List.of(1)), Map.of());
            }
            orders.get(random.nextInt(orders.size())).run();
            for (TopicState topic : c.image.topics().values()) {
                Mirror owner = c.image.mirrors().of(topic.id());
                assertThat(topic.copied())
                        .isEqualTo(owner != null && !owner.phase().switched());
                assertThat(topic.partitions()).allMatch(state -> state.copy().mode() == topic.mode());
            }
        }
    }
}
