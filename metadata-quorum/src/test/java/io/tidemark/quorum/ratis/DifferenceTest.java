package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.codec.QueryCodec.QueryFailedException;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.Stamp;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Controllers notice that their metadata differs, and only a majority outvotes one (R7.120 to R7.122). */
@Tag("long")
class DifferenceTest {
    @TempDir
    private Path root;

    private QuorumHarness quorum;

    @AfterEach
    void stop() {
        quorum.close();
        assertThat(quorum.failures()).isEmpty();
    }

    private void start(int controllers) {
        quorum = QuorumHarness.withCore(root, controllers, QuorumHarness.SESSION_MS);
    }

    private void writeUntil(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(QuorumHarness.PATIENCE).until(() -> {
            WrongRecords.nudge(quorum.servers());
            return condition.call();
        });
    }

    private static boolean isOutvoted(QuorumServer server) {
        return server.difference().filter(Difference::outvoted).isPresent();
    }

    private List<QuorumServer> allBut(QuorumServer wrong) {
        return quorum.servers().stream().filter(server -> server != wrong).toList();
    }

    /** Returns when every controller has compared the stamp of an entry that is written after this call. */
    private void awaitComparisons() {
        long index = quorum.order(new QuorumCommand.NoOp()).index();
        writeUntil(
                "later stamps",
                () -> quorum.servers().stream()
                        .allMatch(server ->
                                server.machine().stamps().question().own().index() >= index));
    }

    @Test
    void outvotedFollowerServesNobodyAndStillVotes() throws Exception {
        start(3);
        QuorumServer wrong = quorum.follower();
        WrongRecords.EXTRA_RECORD.plantIn(wrong);
        writeUntil("the verdict", () -> isOutvoted(wrong));

        try (HarnessClient client = new HarnessClient(quorum)) {
            assertThatThrownBy(() -> client.poll(wrong.nodeId(), 0, 0))
                    .isInstanceOf(QueryFailedException.class)
                    .hasMessageContaining("than the majority of the controllers");
            assertThatThrownBy(() -> client.status(wrong.nodeId())).isInstanceOf(QueryFailedException.class);
        }
        // The other follower must have the whole log, or it would not get this controller's vote.
        Awaitility.await()
                .atMost(QuorumHarness.PATIENCE)
                .until(() -> quorum.servers().stream()
                                .map(QuorumServer::endIndex)
                                .distinct()
                                .count()
                        == 1);
        quorum.kill(quorum.leader().nodeId());
        assertThat(quorum.leader()).isNotSameAs(wrong);
        assertThat(quorum.order(new QuorumCommand.NoOp()).index()).isPositive();
    }

    @Test
    void outvotedFollowerRefusesToTakeOver() {
        start(3);
        QuorumServer wrong = quorum.follower();
        AtomicInteger mayLeave = new AtomicInteger();
        wrong.inquiry().whenItMayLeave(difference -> mayLeave.incrementAndGet());
        WrongRecords.OTHER_TIP.plantIn(wrong);
        writeUntil("the verdict", () -> mayLeave.get() > 0);
        QuorumServer leader = quorum.leader();
        quorum.kill(allBut(wrong).stream()
                .filter(server -> server != leader)
                .findAny()
                .orElseThrow()
                .nodeId());
        quorum.order(new QuorumCommand.NoOp());

        assertThat(leader.handOver()).isFalse();
        assertThat(quorum.leader()).isSameAs(leader);
    }

    @ParameterizedTest
    @EnumSource
    void wrongActiveControllerGivesWay(WrongRecords fault) {
        start(3);
        QuorumServer wrong = quorum.leader();
        fault.plantIn(wrong);
        writeUntil(
                "a successor", () -> isOutvoted(wrong) && allBut(wrong).stream().anyMatch(QuorumServer::leads));
        writeUntil(
                "agreement",
                () -> allBut(wrong).stream()
                        .noneMatch(server -> server.machine().stamps().inDoubt()));

        // The log keeps the wrong stamps, and a restart replays them.
        int restarted = allBut(wrong).stream()
                .filter(server -> !server.leads())
                .findAny()
                .orElseThrow()
                .nodeId();
        quorum.stop(restarted);
        quorum.startNode(restarted);
        awaitComparisons();
        assertThat(quorum.server(restarted).stampMismatches()).isPositive();
        writeUntil(
                "agreement",
                () -> allBut(wrong).stream()
                        .noneMatch(server -> server.machine().stamps().inDoubt()));
    }

    @Test
    void twoControllersGoOnUntilTheThirdDecides() {
        start(3);
        int third = quorum.follower().nodeId();
        quorum.kill(third);
        QuorumServer wrong = quorum.follower();
        WrongRecords.EXTRA_RECORD.plantIn(wrong);
        writeUntil(
                "a dispute",
                () -> quorum.servers().stream()
                        .allMatch(server -> server.difference().isPresent()));
        awaitComparisons();
        assertThat(quorum.servers()).noneMatch(DifferenceTest::isOutvoted);

        quorum.startNode(third);
        writeUntil(
                "the verdict",
                () -> isOutvoted(wrong)
                        && allBut(wrong).stream()
                                .allMatch(server -> server.difference().isEmpty()));
    }

    @Test
    void restartEndsADisputeOfTwoControllers() {
        start(2);
        QuorumServer wrong = quorum.follower();
        WrongRecords.EXTRA_RECORD.plantIn(wrong);
        writeUntil(
                "a dispute",
                () -> quorum.servers().stream()
                        .allMatch(server -> server.difference().isPresent()));
        assertThat(quorum.servers()).noneMatch(DifferenceTest::isOutvoted);

        quorum.stop(wrong.nodeId());
        quorum.startNode(wrong.nodeId());
        awaitComparisons();
        writeUntil(
                "agreement",
                () -> quorum.servers().stream()
                        .allMatch(server -> server.difference().isEmpty()));
    }

    @Test
    void voidEntriesSnapshotsAndANewQuorumRaiseNoAlarm() throws Exception {
        GhostClock clock = new GhostClock();
        quorum = QuorumHarness.withCoreAndClock(root, 3, clock);
        clock.haunt(quorum.leader());
        writeUntil("a void entry", () -> quorum.servers().stream().allMatch(server -> server.voidEntries() > 0));
        quorum.takeSnapshots();
        int restarted = quorum.follower().nodeId();
        quorum.stop(restarted);
        quorum.startNode(restarted);
        awaitComparisons();
        assertThat(quorum.servers()).allMatch(server -> server.stampMismatches() == 0);

        quorum.beginAnew(quorum.export(restarted, root.resolve("image")));
        awaitComparisons();
        assertThat(quorum.servers()).allMatch(server -> server.stampMismatches() == 0);
    }

    @Test
    void clusterBelowTheLevelWritesAndSendsNothingNew() throws Exception {
        quorum = QuorumHarness.withCoreAtLevel(root, MetadataLevel.STAMPS - 1);
        quorum.order(new QuorumCommand.NoOp());
        QuorumServer server = quorum.leader();
        try (HarnessClient client = new HarnessClient(quorum)) {
            assertThat(client.entries(server.nodeId()))
                    .hasSizeGreaterThan(1)
                    .allMatch(entry -> entry.stamp().equals(Stamp.NONE));
        }
        assertThat(server.status().members()).isEmpty();
    }

    @Test
    void statusNamesTheMembers() {
        start(1);
        assertThat(quorum.leader().status().members()).containsExactly(101);
    }
}
