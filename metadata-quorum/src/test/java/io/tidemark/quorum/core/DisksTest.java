package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.EpochHistory;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.BrokerDisks;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.LocalChanges;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.ReplicaReport;
import io.tidemark.model.metadata.Site;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks how the controller tracks the disk of each replica through failures, moves and rebuilds (D2 to D10). Broker 1
 * has the disks a, b and c, and its replica of t-0 is on a.
 */
@Tag("core")
class DisksTest {
    private static final long GIB = 1L << 30;

    private final TestCluster c = TestCluster.bootstrapped(Map.of());
    private int number;

    @BeforeEach
    void start() {
        restart("a b c", true);
        c.start(2);
        c.createTopic("t", List.of(List.of(1, 2)), Map.of("min.insync.replicas", "2"));
    }

    /** A disk is a letter, with + if it has the log, ? if it misses the log, - if it is offline, and ! if it is cordoned. Earlier ones have more room. */
    private List<DiskReport> disks(String words) {
        return Stream.of(words.split(" "))
                .map(word -> new DiskReport(
                        new DiskState(
                                word.substring(0, 1),
                                "/" + word.charAt(0),
                                word.contains("-") ? DiskState.Status.OFFLINE : DiskState.Status.ONLINE,
                                word.contains("!"),
                                100 * GIB,
                                ('e' - word.charAt(0)) * 10 * GIB,
                                ""),
                        c.epoch(1),
                        true,
                        word.contains("?")
                                ? new QuorumCommand.DirectoryState(
                                        c.epoch(1), List.of(new QuorumCommand.LogRef("t", 0)), List.of())
                                : QuorumCommand.DirectoryState.UNKNOWN,
                        word.contains("+")
                                ? List.of(new ReplicaReport(1, c.partition(), 0, 10, EpochHistory.of(0, 0)))
                                : List.<ReplicaReport>of()))
                .toList();
    }

    /** Each disk claims a clean shutdown. */
    private void restart(String disks, boolean complete) {
        assertThat(c.run(QuorumCommand.RegisterBroker.of(
                        TestCluster.CLUSTER_ID,
                        1,
                        "run" + ++number,
                        List.of(),
                        "",
                        new DiskReport.All(disks(disks), complete))))
                .isInstanceOf(QuorumReply.Registered.class);
        c.unfence(1);
    }

    private QuorumCommand.ReportDisks command(String disks, Site site) {
        return new QuorumCommand.ReportDisks(
                1, c.epoch(1), ++number, disks(disks), site == null ? Map.of() : Map.of(c.partition(), site), "");
    }

    private QuorumReply report(String disks, Site site) {
        return c.run(command(disks, site));
    }

    private String where() {
        BrokerDisks disks = c.image.disks().of(1);
        Site site = disks.site(c.partition());
        return site.directory()
                + (site.moving() ? ">" + site.target() : "")
                + (disks.isOffline(c.partition()) ? " offline" : "")
                + (c.state().report(1) == null ? "" : c.state().report(1).isNothing() ? " lost" : " doubted");
    }

    @ParameterizedTest
    @CsvSource({
        "'', a+ b c, true, a",
        "'', a+ b+ c, true, a",
        "'', a b+ c, true, b doubted",
        "'', b+ c, false, a offline",
        "'', b+ c, true, b doubted",
        "'', b c, true, b lost",
        "'', c, true, c lost",
        "'', a+, true, a",
        "b, a+ b c, true, a>b",
        "b, a b+ c, true, b",
        "b, a+ c, false, a",
        "b, b+ c, false, b",
        "b, a c+, false, a>b offline",
        "b, b c, false, a>b offline",
        "b, a+ b+ c, true, a doubted",
        "b, a b c, true, a>b",
        "b, a? b c, true, a>b lost",
        "b, a b? c, true, a>b lost"
    })
    void registrationFindsTheLogThatCounts(String target, String disks, boolean complete, String expected) {
        report("a b c", new Site("a", target, 0));

        restart(disks, complete);

        assertThat(where()).isEqualTo(expected);
        assertThat(c.state().isr()).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedDiskFencesItsReplicaAndReturnsDoubted(boolean byRestart) {
        report("a- b c", null);
        assertThat(c.state().leader()).isEqualTo(2);
        assertThat(c.alter(Floor.NONE, 2, 1)).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
        c.fence(2);
        assertThat(c.state().hasLeader()).isFalse();
        int epoch = c.state().leaderEpoch();

        if (byRestart) {
            restart("a+ b c", true);
        } else {
            report("a+ b c", null);
        }

        assertThat(where()).isEqualTo("a doubted");
        assertThat(c.state().leaderEpoch()).isEqualTo(byRestart ? epoch : epoch + 1);
    }

    @Test
    void failedTargetFencesOnlyAReplicaThatTheBrokerCannotPlace() {
        report("a b c", new Site("a", "b", 0));
        report("a b- c", new Site("a", "c", 0));
        assertThat(c.state().leader()).isEqualTo(1);

        report("a b- c-", null);

        assertThat(where()).isEqualTo("a>c offline");
        assertThat(c.state().leader()).isEqualTo(2);
    }

    @Test
    void leaderLearnsOfAFailedDiskOutsideItsIsr() {
        restart("a+ b c", true);
        ClusterImage before = c.image;

        report("a- b c", null);

        assertThat(LocalChanges.between(before, c.image, 2).eligibility()).containsExactly(c.state());
    }

    @Test
    void cordonOutlivesARestart() {
        report("a! b! c!", null);

        restart("a+ b c", true);

        assertThat(c.image.disks().isCordoned(1)).isTrue();
    }

    @Test
    void lateOrImpossibleReportsChangeNothing() {
        QuorumCommand late = command("a- b c", null);
        report("a b c", Site.in("c"));
        c.run(late);

        assertThat(List.of(report("b c", null), report("a- b- c-", null), report("a a b c", null)))
                .hasOnlyElementsOfType(QuorumReply.Refused.class);
        assertThat(where()).isEqualTo("a");
    }

    @ParameterizedTest
    @CsvSource({"true, b, false", "false, a offline, true"})
    void rebuildNeedsALeaderAndTakesEligibility(boolean led, String expected, boolean wasMember) {
        report("a- b c", null);
        if (!led) {
            c.fence(2);
        }

        c.run(new QuorumCommand.RebuildReplicas(1, Map.of(c.partition(), Site.in("b"))));

        assertThat(where()).isEqualTo(expected);
        assertThat(c.state().elr().contains(1)).isEqualTo(wasMember);
        report("b c", null);
        assertThat(where()).isEqualTo(led ? "b" : "b lost");
    }

    @ParameterizedTest
    @CsvSource({"a b c, '{a=22, b=12, c=2}'", "a! b c, '{b=23, c=13}'", "a b- c!, {a=36}"})
    void newReplicasGoWhereThereIsRoom(String disks, String counts) {
        report(disks, Site.in("a"));

        c.createTopic("u", Collections.nCopies(36, List.of(1)), Map.of());

        assertThat(c.image.topic("u").partitions().stream()
                        .collect(Collectors.groupingBy(
                                state -> c.image.disks().of(1).site(state.id()).directory(),
                                TreeMap::new,
                                Collectors.counting()))
                        .toString())
                .isEqualTo(counts);
    }

    @Test
    void failureAndReturnOfManyReplicasComeInParts() {
        c.createTopic("u", Collections.nCopies(9_000, List.of(1, 2)), Map.of("min.insync.replicas", "2"));
        for (String disks : List.of("a- b c", "a b c")) {
            QuorumCommand.ReportDisks command = command(disks, null);
            for (int part = 1; part <= 5; part++) {
                Decision decision = DiskChanges.decide(c.image, command, c.context(), new EntryBound(1_000, 1 << 20));
                c.fold(new MetadataEntry(c.image.tip(), 0, decision.cause(), decision.records(), decision.reply()));
                assertThat(decision.reply() instanceof QuorumReply.Done).isEqualTo(part == 5);
            }
        }
        assertThat(c.image.topic("u").partitions())
                .allMatch(state -> state.waitsForFloor(1)
                        == c.image.disks().of(1).site(state.id()).names("a"));
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(c.image)).digest()).isEqualTo(c.image.digest());
    }
}
