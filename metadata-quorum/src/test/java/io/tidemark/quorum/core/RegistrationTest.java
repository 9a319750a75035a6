package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.CopyState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.MetadataRecord.BrokerRegistered;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.DirectoryState;
import io.tidemark.model.metadata.QuorumCommand.LogRef;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.quorum.core.TestCluster.Return;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * R7.1-R7.3, with the takeover of B5 and the evidence of B1 for intact logs. Without evidence, an ELR membership has to wait for
 * the floor.
 */
@Tag("core")
class RegistrationTest {
    private TestCluster c;

    @BeforeEach
    void threeBrokersWithMinIsrTwo() {
        c = TestCluster.baseline(3, 2, false);
    }

    private static RegisterBroker with(
            RegisterBroker r,
            String clusterId,
            List<String> dirs,
            long previous,
            String boot,
            boolean uncut,
            int level) {
        return new RegisterBroker(
                clusterId,
                r.brokerId(),
                r.incarnationId(),
                dirs,
                r.endpoints(),
                r.rack(),
                previous,
                boot,
                uncut,
                level,
                level,
                List.of());
    }

    private RegisterBroker fresh(int id, List<String> dirs) {
        return TestCluster.registration(id, "new-incarnation", dirs, -1, "", false);
    }

    private void refused(RegisterBroker command, ErrorCode error) {
        assertThat(c.run(command))
                .isInstanceOfSatisfying(
                        QuorumReply.Refused.class,
                        refused -> assertThat(refused.error()).isEqualTo(error));
        assertThat(c.lastRecords).isEmpty();
    }

    @Test
    void aForeignClusterIsRefusedFirst() {
        refused(with(fresh(1, List.of()), "other", List.of(), -1, "", false, 9), ErrorCode.INCONSISTENT_CLUSTER_ID);
    }

    @Test
    void directoryIdsArePresentUniqueAndNotInUse() {
        refused(fresh(4, List.of()), ErrorCode.INVALID_REGISTRATION);
        refused(fresh(4, List.of("a", "a")), ErrorCode.INVALID_REGISTRATION);
        refused(fresh(4, List.of("a", "")), ErrorCode.INVALID_REGISTRATION);
        refused(fresh(4, List.of("a", "dir-2")), ErrorCode.INVALID_REGISTRATION);
        assertThat(c.run(fresh(4, List.of("a", "b")))).isInstanceOf(QuorumReply.Registered.class);
    }

    @Test
    void aBrokerThatCannotReadTheFinalizedLevelIsRefused() {
        refused(
                with(
                        fresh(4, List.of("a")),
                        TestCluster.CLUSTER_ID,
                        List.of("a"),
                        -1,
                        "",
                        false,
                        MetadataLevel.LATEST + 1),
                ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void liveSessionIsReplacedOnlyByTheSameDirectory() {
        c.liveSessions.add(2);
        refused(fresh(2, List.of("replacement")), ErrorCode.DUPLICATE_BROKER_REGISTRATION);
        c.liveSessions.clear();
        assertThat(c.run(fresh(2, List.of("replacement")))).isInstanceOf(QuorumReply.Registered.class);
        assertThat(c.m()).isEqualTo("M{L=1 LE=0 PE=1 ISR=[1, 3] ELR=[] LKE=[]}");
        assertThat(c.image.broker(2).directoryIds()).containsExactly("replacement");
    }

    @Test
    void aCopiedDirectoryIsRefusedWhileTheOldOneAnswers() {
        c.liveSessions.add(2);
        c.answering.add(2);
        refused(fresh(2, List.of("dir-2")), ErrorCode.DUPLICATE_BROKER_REGISTRATION);
        c.answering.clear();
        assertThat(c.run(fresh(2, List.of("dir-2")))).isInstanceOf(QuorumReply.Registered.class);
        assertThat(c.m()).as("its session still ran").isEqualTo("M{L=1 LE=0 PE=1 ISR=[1, 3] ELR=[] LKE=[]}");
    }

    @Test
    void takeoverEndsTheOldLeaderInTheSameEntry() {
        long old = c.epoch(1);
        c.liveSessions.add(1);
        c.register(1, Return.SAME_BOOT);
        assertThat(c.m()).isEqualTo("M{L=2 LE=1 PE=1 ISR=[2, 3] ELR=[] LKE=[]}");
        assertThat(c.epoch(1)).isGreaterThan(old);
    }

    @Test
    void cleanShutdownOfAnotherDirectoryIsNoEvidence() {
        putTwoIntoElr();
        staysEligible(false, c.epoch(2), c.image.broker(2).bootEvidence(), true, List.of("another"));
    }

    @Test
    void sameIncarnationKeepsItsEpochAndState() {
        long epoch = c.epoch(2);
        c.shutDown(2);
        BrokerState before = c.image.broker(2);
        RegisterBroker again = TestCluster.registration(
                2, before.incarnationId(), List.of("dir-2", "dir-2b"), -1, before.bootEvidence(), true);
        assertThat(c.run(again)).isEqualTo(new QuorumReply.Registered(epoch));
        assertThat(c.lastRecords).hasSize(1).first().isInstanceOf(BrokerRegistered.class);
        BrokerState after = c.image.broker(2);
        assertThat(after.epoch()).isEqualTo(epoch);
        assertThat(after.fenced()).isFalse();
        assertThat(after.shutdownIndex()).isEqualTo(before.shutdownIndex());
        assertThat(after.directoryIds()).containsExactly("dir-2", "dir-2b");
        assertThat(c.run(again)).as("nothing to amend").isEqualTo(new QuorumReply.Registered(epoch));
        assertThat(c.lastRecords).isEmpty();
    }

    /** Fences 3, then 2, so that broker 2 is eligible. */
    private void putTwoIntoElr() {
        c.fence(3);
        c.fence(2);
        assertThat(c.m()).isEqualTo("M{L=1 LE=0 PE=2 ISR=[1] ELR=[2] LKE=[]}");
    }

    private void staysEligible(boolean kept, long previousEpoch, String boot, boolean uncut, List<String> dirs) {
        staysEligible(kept, previousEpoch, boot, uncut, dirs, new DirectoryState(c.epoch(2), List.of()));
    }

    private void staysEligible(
            boolean kept, long previousEpoch, String boot, boolean uncut, List<String> dirs, DirectoryState directory) {
        RegisterBroker command = TestCluster.registration(2, "another", dirs, previousEpoch, boot, uncut);
        assertThat(c.run(TestCluster.of(command, List.of(), directory))).isInstanceOf(QuorumReply.Registered.class);
        assertThat(c.m())
                .isEqualTo(
                        kept
                                ? "M{L=1 LE=0 PE=2 ISR=[1] ELR=[2] LKE=[]}"
                                : "M{L=1 LE=0 PE=3 ISR=[1] ELR=[2] LKE=[] UNPROVEN=[2]}");
    }

    @Test
    void cleanShutdownKeepsEligibility() {
        putTwoIntoElr();
        staysEligible(true, c.epoch(2), "", false, List.of("dir-2"));
    }

    @Test
    void cleanShutdownOfAnEarlierIncarnationIsNoEvidence() {
        putTwoIntoElr();
        staysEligible(false, c.epoch(2) - 1, "", true, List.of("dir-2"));
    }

    @Test
    void sameBootWithoutTruncationKeepsEligibility() {
        putTwoIntoElr();
        staysEligible(true, -1, c.image.broker(2).bootEvidence(), true, List.of("dir-2"));
    }

    @Test
    void sameBootWithTruncationIsNoEvidence() {
        putTwoIntoElr();
        staysEligible(false, -1, c.image.broker(2).bootEvidence(), false, List.of("dir-2"));
    }

    /** On the same boot, with a clean-shutdown marker or without. */
    @Test
    void olderCopyOfTheDirectoryIsNoEvidence() {
        putTwoIntoElr();
        long earlier = c.epoch(2) - 1;
        DirectoryState older = new DirectoryState(earlier, List.of());
        staysEligible(false, earlier, c.image.broker(2).bootEvidence(), true, List.of("dir-2"), older);
        assertThat(c.lastCause.reason()).isEqualTo("new incarnation, logs possibly incomplete");
    }

    /** The registered process was killed before the answer to its registration arrived, and so was the next one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void directoryWithAnEarlierEpochKeepsEligibilityIfItNamesTheRegisteredIncarnation(boolean named) {
        putTwoIntoElr();
        String first = named ? c.image.broker(2).incarnationId() : "earlier";
        DirectoryState unanswered = new DirectoryState(c.epoch(2) - 1, List.of(), List.of(first, "never heard of"));
        staysEligible(named, -1, c.image.broker(2).bootEvidence(), true, List.of("dir-2"), unanswered);
    }

    @Test
    void doubtedLogIsUnprovenInATrustedDirectory() {
        putTwoIntoElr();
        DirectoryState missing = new DirectoryState(c.epoch(2), List.of(new LogRef("t", 0), new LogRef("gone", 7)));
        staysEligible(false, c.epoch(2), "", true, List.of("dir-2"), missing);
        assertThat(c.lastCause.reason()).isEqualTo("new incarnation, clean shutdown, but records are missing in t-0");
    }

    @Test
    void doubtedLogDoesNotAffectOthers() {
        c.createTopic("u", List.of(List.of(1, 2, 3)), Map.of("min.insync.replicas", "2"));
        putTwoIntoElr();
        DirectoryState missing = new DirectoryState(c.epoch(2), List.of(new LogRef("u", 0)));
        staysEligible(true, c.epoch(2), "", true, List.of("dir-2"), missing);
        assertThat(c.image.topic("u").partition(0).waitsForFloor(2)).isTrue();
    }

    /**
     * An exact floor counts more than the broker's own evidence: a segment may have been truncated, or a directory
     * lost.
     */
    @Test
    void anIntactLogThatEndsBelowAnExactFloorLosesEligibility() {
        for (boolean exact : new boolean[] {true, false}) {
            c = TestCluster.baseline(3, 2, false);
            putTwoIntoElr();
            c.report(Floor.known(100, 0, exact));
            c.register(2, Return.CLEAN, 60, 0, 0);
            assertThat(c.state().elr())
                    .as("an inexact floor may lie above what sound logs hold (C9)")
                    .isEqualTo(exact ? List.of() : List.of(2));
            assertThat(c.state().lastKnownElr()).isEqualTo(exact ? List.of(2) : List.of());
        }
    }

    @Test
    void anotherBootIsNoEvidence() {
        putTwoIntoElr();
        staysEligible(false, -1, "another boot", true, List.of("dir-2"));
    }

    /** After a loss of power, a broker vouches for the logs of which it acknowledged only synced records. */
    @Test
    void anotherBootKeepsEligibilityOfSyncedLogs() {
        for (String doubted : List.of("u", "t")) {
            c = TestCluster.baseline(3, 2, false);
            c.run(TestCluster.registration(2, "first", List.of("dir-2"), -1, "boot 1 since run 1", true));
            c.unfence(2);
            c.alter(1, 0, 1, 1, 2, 3);
            c.fence(3);
            c.fence(2);
            DirectoryState directory = new DirectoryState(c.epoch(2), List.of(new LogRef(doubted, 0)));
            RegisterBroker back =
                    TestCluster.registration(2, "second", List.of("dir-2"), -1, "boot 2 since run 1", true);
            c.run(TestCluster.of(back, List.of(), directory));
            assertThat(c.state().waitsForFloor(2)).isEqualTo(doubted.equals("t"));
            assertThat(c.lastCause.reason())
                    .isEqualTo("new incarnation, another boot, so only synced logs are known to be complete");
        }
    }

    @Test
    void replacedDirectoryIsNoEvidence() {
        putTwoIntoElr();
        staysEligible(false, -1, c.image.broker(2).bootEvidence(), true, List.of("replacement"));
    }

    @Test
    void emptyEvidenceMatchesNothing() {
        c.run(TestCluster.registration(2, "without evidence", List.of("dir-2"), -1, "", true));
        c.unfence(2);
        c.alter(1, 0, 1, 1, 2, 3);
        c.fence(3);
        c.fence(2);
        assertThat(c.m()).isEqualTo("M{L=1 LE=0 PE=4 ISR=[1] ELR=[2] LKE=[]}");
        c.run(TestCluster.registration(2, "another", List.of("dir-2"), -1, "", true));
        assertThat(c.m()).isEqualTo("M{L=1 LE=0 PE=5 ISR=[1] ELR=[2] LKE=[] UNPROVEN=[2]}");
    }

    @Test
    void anIntactReturnLeavesTheIsrAndEntersTheElr() {
        c.fence(3);
        c.register(2, Return.SAME_BOOT);
        assertThat(c.m()).isEqualTo("M{L=1 LE=0 PE=2 ISR=[1] ELR=[2] LKE=[]}");
        assertThat(c.lastRecords.getLast()).isInstanceOf(BrokerRegistered.class);
    }

    @Test
    void registrationBeforeTheBootstrapIsRefused() {
        c = new TestCluster();
        refused(fresh(1, List.of("dir-1")), ErrorCode.NOT_CONTROLLER);
        c = TestCluster.bootstrapped(Map.of());
        assertThat(c.run(fresh(1, List.of("dir-1")))).isInstanceOf(QuorumReply.Registered.class);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "40, 41", "2147483647, 1"})
    void r7152_leaderEpochRisesAboveThatOfAReportedLog(int ofLog, int expected) {
        CopyState before = c.image.partition(c.partition()).copy();
        c.register(1, Return.UNCLEAN, 10, ofLog, 0);
        PartitionState state = c.image.partition(c.partition());
        assertThat(state.leaderEpoch()).isEqualTo(expected);
        assertThat(state.copy()).isEqualTo(before);
        assertThat(state.leader()).isEqualTo(2);
    }

    @Test
    void r7152_leaderEpochOfADeletedTopicRisesTooBecauseItCanBeRestored() {
        PartitionId id = c.partition();
        c.force(new MetadataRecord.TopicHidden(id.topicId(), 0, "", Long.MAX_VALUE));
        ReplicaReport log = new ReplicaReport(1, id, 0, 10, EpochHistory.of(40, 0));
        c.run(TestCluster.with(c.returning(1, Return.UNCLEAN), List.of(log)));
        assertThat(c.image.partition(id).leaderEpoch()).isEqualTo(41);
        assertThat(c.image.topic(id.topicId())).isNull();
    }
}
