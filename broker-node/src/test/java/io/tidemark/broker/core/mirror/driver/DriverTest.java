package io.tidemark.broker.core.mirror.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.Reachable;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuotaEntity;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the driver round by round. The group {@code g} reads the topic {@code in} and writes {@code out}. */
@Tag("core")
class DriverTest {
    private static final Driver.Times TIMES = new Driver.Times(10_000, 600_000, 900_000);
    private static final Mirror.Settings ALL =
            new Mirror.Settings(ScriptedSource.ID, List.of("in", "o*"), 0, -1, Map.of(), true);

    private final ScriptedSource source = new ScriptedSource();
    private final ScriptedCopy copy = new ScriptedCopy();
    private Driver driver = new Driver("old", source, copy, TIMES);
    private String token = "";

    @BeforeEach
    void start() {
        order(new MirrorOrder.Start("old", Mirror.NO_VERSION, ALL));
        source.ends("in", 100);
        source.ends("out", 0);
        copy.ends.put("in", 100L);
        assertThat(round().caughtUp()).isTrue();
    }

    private void order(MirrorOrder order) {
        assertThat(copy.submit(new QuorumCommand.OrderMirror(order, "test")))
                .isNotInstanceOf(QuorumReply.Refused.class);
    }

    private long version() {
        return copy.image().mirrors().named("old").version();
    }

    private MirrorStatus round() {
        return roundAfter(1_000);
    }

    private MirrorStatus roundAfter(long ms) {
        copy.nowMs += ms;
        return driver.round(token).orElseThrow();
    }

    /** Returns the local offset after a round in which the source has that one. */
    private Long copied(long atSource) {
        source.offsets.put("g", atSource);
        round();
        return copy.offsets.get("g");
    }

    private void complete() {
        order(new MirrorOrder.Complete(
                "old",
                version(),
                Stream.of("in", "out")
                        .map(name -> new MirrorOrder.Fork(
                                name,
                                copy.image().topic(name).partition(0).leaderEpoch(),
                                List.of(copy.ends.getOrDefault(name, 0L))))
                        .toList()));
    }

    private static Acl acl(int type, String name) {
        return new Acl((byte) type, name, Acl.LITERAL, "User:a", "*", (byte) 8, (byte) 3);
    }

    /** Kafka's pull request 15910: a lagging group got no offset until it had caught up once. */
    @Test
    void laggingGroupGetsItsOffsetWithItsEpoch() {
        assertThat(copied(1)).isEqualTo(1);
        assertThat(copy.committed.get(0).leaderEpoch()).isEqualTo(source.epoch);
    }

    /** Kafka's pull request 13178: a copied offset lay beyond the log, and the lag was negative. */
    @Test
    void offsetBeyondTheLogIsClampedUntilTheLogReachesIt() {
        assertThat(copied(150)).isEqualTo(100);
        assertThat(copy.committed.get(0).leaderEpoch()).isEqualTo(-1);
        assertThat(round().notes()).singleElement().asString().contains("group g", "in-0 from 150 to 100");
        grow(200);
        assertThat(copied(150)).isEqualTo(150);
        assertThat(round().notes()).isEmpty();
    }

    private void grow(long end) {
        source.ends("in", end);
        copy.ends.put("in", end);
    }

    @Test
    void shareGroupWithoutLagStartsAtTheEndUntilItIsSetBack() {
        source.lag = 0L;
        assertThat(copied(80)).isEqualTo(100);
        grow(110);
        source.lag = 10L;
        assertThat(copied(80)).isEqualTo(100);
        assertThat(round().notes()).isEmpty();
        source.lag = 30L;
        assertThat(copied(80)).isEqualTo(80);
    }

    @Test
    void shareGroupSkipsNoRecordThatCameAfterItsLagWasRead() {
        source.lag = 0L;
        grow(110);
        assertThat(copied(80)).isEqualTo(100);
    }

    @Test
    void switchGetsTheExactStartOfAShareGroupInOneRound() {
        order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
        grow(110);
        source.lag = 0L;
        source.offsets.put("g", 80L);
        token = "t";
        assertThat(round().driver().synced()).isEqualTo("t");
        assertThat(copy.offsets).containsEntry("g", 110L);
    }

    @Test
    void shareGroupThatMayRepeatRecordsIsNamedAlsoAfterTheSwitch() {
        source.lag = 1L;
        assertThat(copied(0)).isZero();
        order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
        complete();
        assertThat(round().notes()).singleElement().asString().contains("share group g", "99 finished records", "in-0");
    }

    @Test
    void groupsThatCannotBeReadBlockNoNewTopic() {
        source.groupsFail = true;
        source.ends("other", 0);
        assertThat(round().topicCount()).isEqualTo(3);
        assertThat(roundAfter(10_000).obstacles()).containsExactly("no groups");
    }

    @Test
    void topicThatCannotBeReadBlocksNoOtherButHoldsTheOffsets() {
        source.topics.remove("out");
        source.leftOut = Map.of("out", "cannot read out");
        source.ends("other", 0);
        assertThat(copied(5)).isNull();
        assertThat(round().topicCount()).isEqualTo(3);
        assertThat(round().obstacles()).containsExactly("cannot read out");
        source.leftOut = Map.of();
        source.ends("out", 0);
        assertThat(copied(5)).isEqualTo(5);
    }

    @Test
    void offsetThatTheSourceCannotTellHoldsUpTheSwitchButNoOtherGroup() {
        source.offsets.put("broken", SourceCluster.Offset.FAILED);
        token = "t";
        assertThat(copied(5)).isEqualTo(5);
        assertThat(round().driver().synced()).isEmpty();
        assertThat(roundAfter(10_000).obstacles()).singleElement().asString().contains("group broken in in");
    }

    /** Strimzi's issue 5533: offsets stopped for good after one broker of the source was away. */
    @Test
    void offsetsGoOnAfterASourceBrokerWasAway() {
        source.ends("out", -1);
        assertThat(copied(5)).isNull();
        assertThat(round().driver().offsetsHeldBy()).contains("out-0 has no leader at the source");
        source.ends("out", 10);
        assertThat(copied(6)).isNull();
        source.ends("out", 20);
        copy.ends.put("out", 10L);
        assertThat(copied(7)).isEqualTo(6);
    }

    @Test
    void offsetsWaitForTheirOutputAndAdvanceUnderLoad() {
        for (long i = 1; i <= 5; i++) {
            source.ends("out", 10 * i);
            copy.ends.put("out", 10 * i - 1);
            assertThat(copied(i)).isEqualTo(i == 1 ? null : i - 1);
        }
        assertThat(round().notes()).contains("group offsets wait: out-0 is at offset 49 of 50");
        source.clusterId = null;
        copy.ends.put("out", 50L);
        assertThat(round().obstacles()).containsExactly("no answer");
        assertThat(copy.offsets).containsEntry("g", 5L);
    }

    @Test
    void openTransactionHoldsOffsetsUntilItIsOverdue() {
        copy.openAt.put("in", 90L);
        assertThat(copied(5)).isNull();
        assertThat(round().driver().offsetsHeldBy()).isEqualTo("in-0 has an open transaction at offset 90");
        roundAfter(TIMES.longestTransactionMs());
        assertThat(copy.offsets).containsEntry("g", 5L);
    }

    @Test
    void divergedPartitionHoldsNothingAndClampsToItsCut() {
        source.ends("in", 300);
        copy.stops.put("in", new MirrorProgress.Stop(MirrorProgress.Cause.DIVERGED, "it diverges", 80, false));
        assertThat(copied(250)).isEqualTo(80);
        assertThat(round().obstacles()).singleElement().asString().contains("in-0: it diverges", "mirror rewind old");
    }

    @Test
    void offsetThatARewindHasLoweredIsCopiedAgain() {
        copied(90);
        copy.offsets.put("g", 80L);
        order(new MirrorOrder.Rewind("old", version(), List.of(new MirrorOrder.CutBack("in", 0, 80)), List.of()));
        assertThat(copied(90)).isEqualTo(90);
    }

    @Test
    void offsetsOfAnotherTopicOrClusterAreNotCopied() {
        source.clusterId = "other";
        assertThat(copied(5)).isNull();
        source.clusterId = ScriptedSource.ID;
        source.topics.put("in", new SourceCluster.Topic(new TopicId(8, 8), List.of(new EpochAndOffset(0, 9)), 1, true));
        assertThat(copied(5)).isNull();
    }

    @Test
    void offsetGoesBackOnlyIfTheDriverSawThat() {
        assertThat(copied(50)).isEqualTo(50);
        copy.withMembers.add("g");
        assertThat(copied(40)).isEqualTo(50);
        assertThat(round().driver().busyGroups()).containsExactly("g");
        copy.withMembers.clear();
        assertThat(copied(41)).isEqualTo(41);
        copy.offsets.put("g", 70L);
        assertThat(copied(30)).as("it has read further here").isEqualTo(70);
        driver = new Driver("old", source, copy, TIMES);
        assertThat(copied(20)).isEqualTo(70);
        assertThat(round().notes()).anyMatch(line -> line.contains("further here") && line.endsWith(": g"));
    }

    @Test
    void statusAdvisesNoResetOfAGroupThatHasGotMembers() {
        copy.offsets.put("g", 70L);
        copied(20);
        copy.withMembers.add("g");
        copied(21);
        assertThat(round().driver().busyGroups()).containsExactly("g");
        assertThat(round().notes()).noneMatch(line -> line.contains("further here"));
        copy.withMembers.clear();
        assertThat(round().notes()).anyMatch(line -> line.contains("further here"));
    }

    @Test
    void quietMirrorWritesNothingButRefreshesOffsetsDaily() {
        copied(5);
        long index = copy.image().index();
        roundAfter(TIMES.settingsMs());
        assertThat(copy.image().index()).isEqualTo(index);
        assertThat(copy.committed).hasSize(1);
        roundAfter(86_400_000);
        assertThat(copy.committed).hasSize(2);
    }

    @Test
    void tokenReturnsOnlyAfterACompleteLaterReading() {
        order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
        source.ends("out", 1);
        copied(5);
        token = "t";
        copy.ends.put("out", 1L);
        source.ends("other", 0);
        assertThat(copied(6)).isEqualTo(5);
        assertThat(round().driver().synced()).as("a topic is missing").isEmpty();
        source.topics.remove("other");
        source.pending = true;
        assertThat(round().driver().synced()).as("an offset is pending").isEmpty();
        source.pending = false;
        source.groupProblems = List.of("a coordinator is away");
        assertThat(round().driver().synced()).isEmpty();
        assertThat(roundAfter(10_000).driver().problems()).isEqualTo(source.groupProblems);
        source.groupProblems = List.of();
        assertThat(round().driver().synced()).isEqualTo("t");
        assertThat(copy.offsets).containsEntry("g", 6L);
    }

    @Test
    void afterASwitchOffsetsStopAtTheForkAndLaterRecordsAreReported() {
        order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
        complete();
        copy.ends.put("in", 500L);
        assertThat(copied(90)).isEqualTo(90);
        source.ends("in", 101);
        assertThat(copied(101)).isEqualTo(100);
        source.clusterId = null;
        assertThat(round().obstacles()).singleElement().asString().startsWith("in-0: the source has records beyond");
    }

    @Test
    void driverThatHasMissedAnUndoCopiesNoOffsetWhoseOutputIsMissing() {
        order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
        complete();
        assertThat(copied(60)).isEqualTo(60);
        ClusterImage switched = copy.image();
        order(new MirrorOrder.Step("old", version(), MirrorOrder.Kind.BEGIN_UNDO));
        order(new MirrorOrder.Step("old", version(), MirrorOrder.Kind.UNDO));
        copy.stale = switched;
        source.ends("out", 5);
        assertThat(copied(90)).isEqualTo(60);
    }

    @Test
    void groupWithLocalMembersCostsTheControllersNothingAfterASwitch() {
        order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
        complete();
        copy.withMembers.add("g");
        copied(60);
        copy.commands = 0;
        copied(60);
        assertThat(copy.commands).isZero();
    }

    @Test
    void forcedSwitchEndsOffsetsAndARejoinedSourceIsNoLeak() {
        order(new MirrorOrder.Step("old", version(), MirrorOrder.Kind.FORCE));
        complete();
        source.ends("out", 5);
        assertThat(copied(5)).isNull();
        assertThat(round().obstacles()).singleElement().asString().contains("out-0", "rejoin");
        source.epoch = copy.image().topic("out").partition(0).copy().firstOwnEpoch();
        source.ends("out", 9);
        assertThat(round().obstacles()).isEmpty();
    }

    @Test
    void partitionsAndLeaderEpochsFollow() {
        source.epoch = 600;
        source.ends("out", 0, 0);
        round();
        assertThat(copy.image().topic("out").partitions()).hasSize(2).allMatch(state -> state.leaderEpoch() >= 1_600);
    }

    /** Kafka's pull request 10652: two mirrors with equal names passed records in a circle. */
    @Test
    void localTopicOfTheSameNameIsReportedAndLeftAlone() {
        order(new MirrorOrder.Drop("old", version(), List.of("own")));
        copy.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("own", 1, 1, List.of(), Map.of())), false, ""));
        order(new MirrorOrder.Start(
                "old", version(), new Mirror.Settings(ScriptedSource.ID, List.of("*"), 0, -1, Map.of(), true)));
        source.ends("own", 9);
        assertThat(copied(5)).isEqualTo(5);
        assertThat(round().obstacles()).singleElement().asString().startsWith("topic own: a local topic has this name");
        assertThat(copy.image().topic("own").copied()).isFalse();
    }

    @Test
    void ownAndDifferingSettingsAreCopied() {
        source.settings = new SourceCluster.Settings(
                Map.of(
                        "retention.ms",
                        "-3600000",
                        "segment.ms",
                        "1000",
                        "flush.ms",
                        "1000",
                        "min.insync.replicas",
                        "3",
                        "vendor.key",
                        "x",
                        "old.key",
                        "y"),
                Set.of("segment.ms", "min.insync.replicas", "vendor.key"));
        assertThat(roundAfter(TIMES.settingsMs()).notes())
                .singleElement()
                .asString()
                .contains("vendor.key=x", "in, out");
        assertThat(copy.image().configs(ConfigResource.topic("in")))
                .isEqualTo(Map.of("retention.ms", "-1", "segment.ms", "1000"));
    }

    @Test
    void newCopyGetsTheReplicasAndTheMinIsrOfItsSource() {
        copy.start(2);
        source.replicas = 2;
        source.settings = new SourceCluster.Settings(Map.of("min.insync.replicas", "2"), Set.of());
        source.ends("other", 0);
        roundAfter(TIMES.settingsMs());
        assertThat(copy.image().topic("other").partition(0).replicas()).hasSize(2);
        assertThat(copy.image().topic("other").partition(0).minIsr()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void copyFollowsARiseOfTheSourcesReplicasUnlessTheyMayBeMoving(boolean settled) {
        copy.start(2);
        source.replicas = 2;
        source.settled = settled;
        source.ends("in", 100);
        roundAfter(TIMES.settingsMs());
        copy.submit(new QuorumCommand.AddReplicas(
                List.of(copy.image().topic("in").partition(0).id())));
        assertThat(copy.image().topic("in").partition(0).replicas()).hasSize(settled ? 2 : 1);
        int commands = copy.commands;
        roundAfter(TIMES.settingsMs());
        assertThat(copy.commands).isEqualTo(commands);
    }

    @Test
    void fenceThatRisesDuringARoundIsNotCopied() {
        source.beforeSettings = () -> {
            order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
            source.settings =
                    new SourceCluster.Settings(Map.of("max.message.bytes", "78"), Set.of("max.message.bytes"));
        };
        assertThat(driver.round("t")).isEmpty();
        assertThat(roundAfter(TIMES.settingsMs()).obstacles()).containsExactly(MirrorStatus.UNDER_WAY);
        assertThat(copy.image().configs(ConfigResource.topic("in"))).isEmpty();
    }

    @Test
    void aclsComeBeforeTheirTopicAndOnlyCopiedOnesAreDeleted() {
        Acl local = acl(3, "g");
        copy.submit(new QuorumCommand.CreateAcls(List.of(new MetadataRecord.AclCreated(new UUID(1, 1), local)), ""));
        source.acls.addAll(List.of(local, acl(2, "other"), acl(2, "left-out"), acl(Acl.CLUSTER, "kafka-cluster")));
        source.ends("other", 0);
        copy.authorizer = false;
        assertThat(round().obstacles()).singleElement().asString().contains("--no-acls");
        assertThat(copy.image().topic("other")).isNull();
        copy.authorizer = true;
        assertThat(round().topicCount()).isEqualTo(3);
        assertThat(copy.image().access().acls().values()).containsExactlyInAnyOrder(local, acl(2, "other"));
        source.acls.clear();
        roundAfter(TIMES.settingsMs());
        assertThat(copy.image().access().acls().values()).containsExactly(local);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deniedRangeHoldsNewTopicsUntilItIsReplacedOrNoAclsAreCopied(boolean replaced) {
        Function<String, Acl> denial =
                host -> new Acl(Acl.TOPIC, "other", Acl.LITERAL, "User:a", host, (byte) 3, Acl.DENY);
        source.acls.add(denial.apply("192.0.2.0/31"));
        source.ends("other", 0);
        assertThat(round().obstacles()).singleElement().asString().contains("replace these ACLs", "--no-acls");
        assertThat(copy.image().topic("other")).isNull();

        List<Acl> single = Stream.of("192.0.2.0", "192.0.2.1").map(denial).toList();
        if (replaced) {
            source.acls.clear();
            source.acls.addAll(single);
        } else {
            order(new MirrorOrder.Start(
                    "old", version(), new Mirror.Settings(ScriptedSource.ID, ALL.patterns(), 0, -1, Map.of(), false)));
        }
        assertThat(round().obstacles()).isEmpty();
        assertThat(copy.image().topic("other")).isNotNull();
        assertThat(copy.image().access().acls().values())
                .containsExactlyInAnyOrderElementsOf(replaced ? single : List.of());
    }

    @Test
    void quotasAreSetAndRemoved() {
        source.quotas = Map.of(QuotaEntity.of(Map.of("user", "a")), Map.of("producer_byte_rate", 1e6));
        roundAfter(TIMES.settingsMs());
        assertThat(copy.image().access().quotas()).isEqualTo(source.quotas);
        source.quotas = Map.of();
        roundAfter(TIMES.settingsMs());
        assertThat(copy.image().access().quotas()).isEmpty();
    }

    @Test
    void topicHasCaughtUpAtTheTimeOfTheReadingThatItReaches() {
        Function<String, Long> noted = name ->
                copy.image().mirrors().topic(copy.image().topic(name).id()).caughtUpMs();
        source.ends("out", 10);
        roundAfter(TIMES.caughtUpMs());
        long readMs = copy.nowMs;
        assertThat(noted.apply("in")).isEqualTo(readMs);
        assertThat(noted.apply("out")).isLessThan(readMs);
        source.ends("out", 20);
        copy.ends.put("out", 10L);
        round();
        assertThat(noted.apply("out")).isEqualTo(readMs);
        source.settings =
                new SourceCluster.Settings(Map.of("delete.retention.ms", "40000"), Set.of("delete.retention.ms"));
        roundAfter(TIMES.settingsMs());
        assertThat(noted.apply("in")).isEqualTo(copy.nowMs);
    }

    @Test
    void compactedTopicNotesItsEndsButNotFromAFormerTopicOfItsName() {
        TopicId id = copy.image().topic("out").id();
        source.settings = new SourceCluster.Settings(Map.of("cleanup.policy", "compact"), Set.of("cleanup.policy"));
        source.ends("out", 10);
        copy.ends.put("out", 10L);
        copy.formerIds.put("out", new TopicId(7, 7));
        roundAfter(TIMES.caughtUpMs());
        assertThat(copy.image().mirrors().topic(id).caughtUpEnds()).isEmpty();
        copy.formerIds.clear();
        round();
        assertThat(copy.image().mirrors().topic(id).caughtUpEnds()).containsOnly(10L);
    }

    @Test
    void divergenceIsNotedUntilTheSourceContinuesTheLog() {
        TopicId id = copy.image().topic("in").id();
        copy.stops.put("in", new MirrorProgress.Stop(MirrorProgress.Cause.DIVERGED, "lacks", 40, false));
        round();
        assertThat(copy.image().mirrors().topic(id).finding(0).divergedAt()).isEqualTo(40);
        copy.stops.clear();
        round();
        assertThat(copy.image().mirrors().topic(id).findings()).isEmpty();
    }

    @Test
    void lossOutlastsTheLeaderAndTheDriverThatSawIt() {
        copy.lost = 7;
        round();
        copy.lost = 0;
        driver = new Driver("old", source, copy, TIMES);
        assertThat(round().notes()).anyMatch(line -> line.startsWith("topic in lacks 7 offsets"));
    }

    @Test
    void silenceOfAFailingSourceCountsAsDelay() {
        copy.silentMs = 60_000;
        copy.stops.put("in", new MirrorProgress.Stop(MirrorProgress.Cause.SOURCE_FAILS, "no answer", -1, false));
        assertThat(round().delayMs()).isEqualTo(60_000);
    }

    @Test
    void groupThatIsSetBackAfterTheSwitchStaysThere() {
        order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
        complete();
        copied(90);
        round();
        copy.committed.clear();
        roundAfter(86_400_000);
        assertThat(copy.committed).as("an untouched offset must not expire").hasSize(1);
        copy.offsets.put("g", 10L);
        token = "t";
        round();
        roundAfter(86_400_000);
        assertThat(copy.offsets).containsEntry("g", 10L);
    }

    @Test
    void topicThatTheSourceGetsAfterTheSwitchIsReported() {
        order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
        complete();
        source.ends("other", 0, 3);
        assertThat(round().obstacles()).singleElement().asString().startsWith("other-1: the source has records");
        source.topics.remove("other");
        assertThat(round().obstacles()).isEmpty();
    }

    @Test
    void switchThatNobodyEndsIsReported() {
        order(new MirrorOrder.BeginSwitch("old", version(), "fence"));
        assertThat(round().obstacles()).singleElement().asString().contains("may refuse writes");
    }

    @Test
    void droppedTopicIsForgotten() {
        copied(5);
        source.ends("in", 200);
        roundAfter(TIMES.caughtUpMs());
        TopicId dropped = copy.image().topic("in").id();
        assertThat(Reachable.from(driver, source, copy)).contains(dropped);
        order(new MirrorOrder.Drop("old", version(), List.of("in")));
        roundAfter(TimeUnit.DAYS.toMillis(1));
        assertThat(Reachable.from(driver, source, copy)).doesNotContain(dropped);
    }
}
