package io.tidemark.quorum.core.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import io.tidemark.model.Reachable;
import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.FileDefaults;
import io.tidemark.model.metadata.MoveReason;
import io.tidemark.model.metadata.NodeHeap;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.PlacementChoice;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RackSettings;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks on a small cluster which replicas the balancer moves and within which limits (R7.110 to R7.113), and when it
 * purges deleted topics (R7.87).
 */
@Tag("cluster")
class BalancerTest {
    private static final long GIB = LoadedCluster.GIB;
    private final LoadedCluster c = new LoadedCluster(1);

    /** One broker for each letter, which is its rack. A disk has 100 GiB. */
    private void brokers(String racks) {
        racks.chars().forEach(rack -> c.add(Character.toString(rack), 100 * GIB));
    }

    private void assertObstacle(String words) {
        assertThat(c.report().obstacles()).anyMatch(obstacle -> obstacle.contains(words));
    }

    private PartitionState first() {
        return c.image.topic("t").partition(0);
    }

    private QuorumReply retire(int id) {
        return c.run(new QuorumCommand.RetireBroker(id, true, ""));
    }

    private void delete(String topic) {
        c.run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef(topic, TopicId.ZERO)), ""));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1 << 20})
    void newBrokerGetsItsShareOfEachTopicAndOfTheLeadersAtOnce(long bytes) {
        brokers("aaa");
        c.topic("t", 24, bytes);
        c.topic("u", 30, bytes);
        c.minutes(1);
        brokers("a");
        c.minutes(4);
        assertThat(c.replicas()).allMatch(count -> count >= 37 && count <= 42);
        assertThat(c.report().brokers()).allMatch(broker -> broker.leaders() == 13 || broker.leaders() == 14);
        assertThat(c.image.topic("t").partitions().stream()
                        .filter(state -> state.replicas().contains(4))
                        .count())
                .isBetween(15L, 19L);
        assertThat(c.moves).isEqualTo(c.replicas().get(3));
    }

    @ParameterizedTest
    @CsvSource({"4, false", "3, true", "1, true"})
    void slowTargetIsFilledButLeadsOnlyIfOthersAreSlowToo(int firstSlow, boolean leads) {
        brokers("aaa");
        c.topic("t", 48, 1 << 20);
        c.minutes(1);
        brokers("a");
        c.stuck.add(4);
        c.minutes(1);
        IntStream.rangeClosed(firstSlow, 4).forEach(c.slow::add);
        c.minutes(1);
        assertThat(c.image.reassigning())
                .isNotEmpty()
                .allMatch(id -> c.image.partition(id).isMovingTo(4));
        c.stuck.clear();
        c.settle();
        assertThat(c.replicas().get(3)).isGreaterThan(32);
        assertThat(c.image.topic("t").partitions().stream().anyMatch(state -> state.leader() == 4))
                .isEqualTo(leads);
        assertThat(c.report().obstacles().toString().contains("broker 4 writes slowly"))
                .isEqualTo(!leads);

        c.slow.clear();
        c.settle();
        assertThat(c.report().brokers().get(3).leaders()).isGreaterThan(10);
    }

    @Test
    void brokerThatWaitsToBeFilledStaysNewAlthoughItGetsNewTopics() {
        brokers("aaa");
        c.topic("t", 50, 1);
        c.lose(1);
        c.minutes(1);
        c.back(1);
        brokers("a");
        c.minutes(1);
        c.topic("u", 20, 1);

        c.minutes(8);

        assertThat(c.replicas().get(3)).isGreaterThan(45);
    }

    /** The replicas of a lost disk are rebuilt where there is room (D8). */
    @ParameterizedTest
    @CsvSource({"OFFLINE, 20", "GIVEN_UP, 10"})
    void replicasOfADiskThatWasGivenUpAreRebuiltAsFarAsThereIsRoom(DiskState.Status status, int left) {
        brokers("aaa");
        c.topic("t", 20, GIB);
        c.minutes(1);
        BrokerState broker = c.image.broker(1);
        c.run(new QuorumCommand.ReportDisks(
                1,
                broker.epoch(),
                1,
                Stream.of(
                                c.image.disks().of(broker).disks().get(0).with(status),
                                new DiskState("new", "/new", DiskState.Status.ONLINE, false, 100 * GIB, 25 * GIB, ""))
                        .map(disk -> new DiskReport(disk, List.of()))
                        .toList(),
                Map.of(),
                ""));

        c.step(10_000);

        assertThat(c.image.partitionsOf(1))
                .filteredOn(id -> c.image.disks().isOffline(1, id))
                .hasSize(left);
    }

    @Test
    void fourLargeMovesRunAtATimeAndTheForecastCoversAll() {
        brokers("aaa");
        c.topic("t", 40, GIB);
        brokers("a");
        c.step(10_000);
        BalanceReport report = c.report();
        assertThat(c.image.reassigning()).hasSize(Admission.MOVES_PER_BROKER);
        c.settle();
        assertThat(report.bytesLeft()).isEqualTo(c.movedBytes);
        assertThat(report.secondsLeft()).isEqualTo(c.movedBytes / 100_000_000 + 1);
    }

    @ParameterizedTest
    @CsvSource({"balance.mode, advise, only advises", "balance.paused.until.ms, 99999999, paused"})
    void onlyARetirementBeginsWhileItIsHeld(String key, String value, String obstacle) {
        c.set(key, value);
        brokers("aaa");
        c.topic("t", 30, 1);
        brokers("a");
        c.minutes(30);
        assertThat(c.moves).isZero();
        assertThat(c.report().moves()).isNotEmpty();
        assertObstacle(obstacle);
        retire(1);
        c.settle();
        assertThat(c.replicas()).containsExactly(0, 30, 30, 30);
    }

    @Test
    void pinnedPartitionsStayUntilTheyAreFreed() {
        brokers("aaaa");
        c.topic("t", 30, 1, 1, 2, 3);
        c.minutes(30);
        assertThat(c.moves).isZero();
        assertObstacle("unpin");
        c.run(new QuorumCommand.Unpin("t", ""));
        c.settle();
        assertThat(c.replicas().get(3)).isGreaterThan(20);
    }

    @Test
    void absentBrokerIsReplacedAfterItsTimeAlsoInPinnedAndHiddenTopicsAndIsNewWhenItReturns() {
        brokers("aaaa");
        c.topic("t", 2, 1, 1, 2, 3);
        c.topic("u", 40, 1);
        c.topic("gone", 4, 1);
        delete("gone");
        c.lose(1);
        c.minutes(14);
        assertThat(c.moves).isZero();
        assertObstacle("counts as lost in 2 min");
        c.minutes(4);
        assertThat(c.replicas()).containsExactly(0, 46, 46, 46);
        assertThat(first().placing()).isEqualTo(PlacementChoice.PINNED);
        c.back(1);
        c.minutes(2);
        assertThat(c.replicas().get(0)).isGreaterThan(27);
    }

    @ParameterizedTest
    @CsvSource({"aabbcc, fewer racks", "aaaaa, network"})
    void lostRackAndManyLostBrokersAreAwaited(String racks, String obstacle) {
        brokers(racks);
        c.topic("t", 30, 1);
        c.lose(1);
        c.lose(2);
        c.minutes(60);
        assertThat(c.moves).isZero();
        assertObstacle(obstacle);
    }

    @Test
    void wholeRackCanRetireButNotMoreBrokersThanTopicsSpare() {
        brokers("abbc");
        c.topic("t", 30, 1);
        retire(1);
        c.topic("u", 30, 1);
        c.settle();
        assertThat(c.replicas()).containsExactly(0, 60, 60, 60);
        assertThat(c.moves).as("the new topic has avoided it").isEqualTo(30);
        assertThat(retire(2).toString()).contains("replication factor of 3");
        assertThat(retire(9).toString()).contains("not registered");
    }

    private void set(String key, String value) {
        QuorumCommand.ConfigEdit edit = new QuorumCommand.ConfigEdit(QuorumCommand.ConfigEdit.Kind.SET, key, value);
        c.run(new QuorumCommand.AlterConfigs(
                List.of(new QuorumCommand.ConfigChange(ConfigResource.CLUSTER_DEFAULT, false, List.of(edit))),
                false,
                ""));
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "1, 1"})
    void threeAndOneBecomeTwoAndTwoIfTheTopicWantsRacks(String racks, long inSecondRack) {
        brokers("aaabb");
        c.topic("t", 1, 1, 1, 2, 3, 4);
        c.run(new QuorumCommand.Unpin("", ""));
        set(RackSettings.MIN, racks);
        c.settle();
        assertThat(first().replicas().stream().filter(id -> id > 3).count()).isEqualTo(inSecondRack);
    }

    @Test
    void retirementTakesNoRackThatTheTopicWants() {
        brokers("aaab");
        c.topic("t", 4, 1);
        set(RackSettings.MIN, "2");
        retire(4);
        c.minutes(60);
        assertThat(c.moves).isZero();
        assertObstacle("add a broker to the rack b");
    }

    @Test
    void leadersMoveToThePreferredRackAndShareItExceptPinnedOnes() {
        brokers("aabb");
        c.emptyTopic("t", 40, 4);
        c.topic("pinned", 1, 0, 1, 2, 3, 4);
        set(RackSettings.PREFERRED, "b");
        c.minutes(60);
        assertThat(c.report().brokers()).map(broker -> broker.leaders()).containsExactly(1, 0, 20, 20);
        assertThat(c.image.topic("t").partitions())
                .allMatch(state -> state.replicas().get(1) > 2);
        assertThat(c.movedBytes).isZero();
    }

    @Test
    void newRackGetsAReplicaOfEachPartition() {
        brokers("aabb");
        c.topic("t", 30, 1);
        brokers("c");
        c.settle();
        assertThat(c.image.topic("t").partitions()).allMatch(state -> c.racks(state.replicas()) == 3);
        assertThat(c.moves).isEqualTo(30);
    }

    @Test
    void fullDiskComesDownToEightyPercentWithPinnedPartitionsLast() {
        brokers("aaaa");
        c.topic("t", 84, GIB, 1);
        c.topic("free", 1, 2 * GIB, 1);
        c.run(new QuorumCommand.Unpin("free", ""));
        c.minutes(1);
        c.topic("new", 9, 0);
        c.settle();
        assertThat(c.bytes(1)).isEqualTo(80 * GIB);
        assertThat(c.replicas().get(0)).isEqualTo(80);
    }

    /** R7.140. */
    @Test
    void noTargetGetsMoreReplicasThanItsHeapAllows() {
        brokers("a");
        c.file = new FileDefaults(true, Map.of(NodeHeap.KEY, "1"));
        brokers("a");
        c.topic("t", 50, 0, 1);
        retire(1);
        c.settle();
        assertThat(c.image.partitionsOf(2))
                .as("within nine tenths of the budget")
                .hasSize(34);
        assertObstacle("allow no further replica");
    }

    @Test
    void noTargetIsFilledBeyondItsLimit() {
        brokers("aa");
        c.topic("t", 10, 5 * GIB, 1);
        c.topic("u", 1, 71 * GIB, 2);
        retire(1);
        c.settle();
        assertThat(c.bytes(2)).isEqualTo(86 * GIB);
        assertObstacle("beyond 90 %");
    }

    @ParameterizedTest
    @CsvSource({"stuck, 11, copied nothing", "lost, 3, is lost", "full, 1, full disk", "retiring, 1, retires"})
    void hopelessMoveIsCancelledAndGoesElsewhere(String trouble, int minutes, String cause) {
        brokers("aaaaaa");
        c.topic("t", 1, GIB, 1, 2, 3);
        c.stuck.add(4);
        retire(1);
        c.minutes(1);
        assertThat(first().replicas()).containsExactly(4, 2, 3, 1);
        switch (trouble) {
            case "lost" -> c.lose(4);
            case "full" -> c.topic("big", 1, 91 * GIB, 4);
            case "retiring" -> retire(4);
            default -> {}
        }
        c.minutes(minutes);
        assertThat(first().replicas()).containsExactly(1, 2, 3);
        assertThat(c.causes).anyMatch(words -> words.startsWith("cancels") && words.contains(cause));
        c.settle();
        assertThat(first().replicas()).containsExactly(5, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void moveWaitsForTheMinIsrAndReplacesALostReplicaInstead(boolean returns) {
        brokers("aaaaaa");
        c.topic("t", 1, GIB, 1, 2, 3);
        c.lose(2);
        c.lose(3);
        retire(1);
        c.minutes(5);
        assertThat(first().isr()).containsExactly(1, 4);
        assertObstacle("waits for more replicas");
        if (returns) {
            c.back(2);
        } else {
            c.minutes(11);
        }
        assertThat(first().replicas()).isEqualTo(returns ? List.of(4, 2, 3) : List.of(1, 4, 3));
        c.settle();
        assertThat(first().isr()).hasSize(3).doesNotContain(1);
    }

    @ParameterizedTest
    @CsvSource({"aaaa, advise, true", "abaa, on, true", "aaaa, on, false"})
    void moveDoesNotWaitForAnAbsentBrokerThatRetiresOrIsUnregistered(String racks, String mode, boolean retires) {
        c.set("balance.mode", mode);
        brokers(racks);
        c.topic("t", 1, GIB, 1, 2);
        retire(1);
        c.minutes(1);
        c.lose(2);
        c.run(retires ? new QuorumCommand.RetireBroker(2, true, "") : new QuorumCommand.UnregisterBroker(2, ""));
        c.minutes(30);
        assertThat(first().replicas()).containsExactlyInAnyOrder(3, 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitingMoveReplacesALostReplicaOfAnotherRackOnceThatRackHasABroker(boolean atOnce) {
        brokers(atOnce ? "abab" : "aba");
        c.topic("t", 1, GIB, 1, 2);
        retire(1);
        c.minutes(1);
        c.lose(2);
        if (!atOnce) {
            c.minutes(60);
            assertThat(first().replicas()).contains(2);
            brokers("b");
        }
        c.minutes(30);
        assertThat(first().replicas()).containsExactlyInAnyOrder(3, 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sourceOfAWaitingMoveKeepsEligibilityDuringARestart(boolean returns) {
        brokers("aaaaaaaaa");
        c.topic("t", 1, GIB, 1, 2, 3);
        c.lose(2);
        c.lose(3);
        retire(1);
        c.minutes(5);
        c.lose(1);
        c.minutes(5);
        assertThat(first().elr()).containsExactly(1);
        if (returns) {
            c.lose(4);
            c.back(1);
            assertThat(first().leader()).isEqualTo(1);
            c.back(4);
        }
        c.minutes(30);
        assertThat(first().replicas()).hasSize(3).doesNotContain(1, 2, 3);
    }

    /** Brokers 2 and 3 are lost, and 1 and 4 have the only copies. An operator may take the move over. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitingMoveKeepsAnAbsentSourceThatHasTheOnlySecondCopy(boolean takenOver) {
        c.set("balance.mode", "advise");
        brokers("aaaa");
        c.topic("t", 1, GIB, 1, 2, 3);
        c.lose(2);
        c.lose(3);
        retire(1);
        c.minutes(5);
        if (takenOver) {
            c.run(new QuorumCommand.AlterReassignments(
                    List.of(new QuorumCommand.Reassignment(first().id(), List.of(4, 2, 3))), false, "operator"));
        }
        c.lose(1);
        c.minutes(30);
        assertThat(first().isr()).containsExactly(4);
        assertThat(first().elr()).containsExactly(1);
        c.back(2);
        c.minutes(5);
        assertThat(first().replicas()).containsExactly(4, 2, 3);
    }

    @ParameterizedTest
    @CsvSource({"2, false", "3, false", "2, true", "3, true"})
    void eligibleReplicasOfTwoBrokersThatAreGoneHoldUpNoRepairOrRetirement(int minIsr, boolean retires) {
        c.set("min.insync.replicas", minIsr);
        brokers("aaaaaa");
        c.topic("t", 1, GIB, 1, 2, 3);
        c.lose(2);
        c.lose(3);
        if (retires) {
            c.set("balance.mode", "advise");
            c.set("balance.replace.after.ms", 86_400_000);
            retire(2);
            retire(3);
        }
        c.minutes(25);
        assertThat(first().replicas()).containsExactlyInAnyOrder(1, 4, 5);
    }

    @Test
    void retirementOfADeadSourceEndsWhileAnotherReplicaIsAwaited() {
        c.set("balance.mode", "advise");
        c.set("min.insync.replicas", 3);
        brokers("aaaa");
        c.topic("t", 1, GIB, 1, 2, 3);
        c.lose(2);
        c.lose(3);
        retire(2);
        c.minutes(14);
        assertThat(first().elr()).contains(2);
        c.minutes(3);
        assertThat(first().replicas()).containsExactly(1, 4, 3);
    }

    @Test
    void waitingMoveEndsAlthoughItsTargetRetires() {
        brokers("aaaaa");
        c.topic("t", 1, GIB, 1, 2);
        c.lose(2);
        retire(1);
        c.minutes(5);
        retire(3);
        c.minutes(30);
        assertThat(first().replicas()).containsExactlyInAnyOrder(4, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void purgeForRoomAwaitsTheFilesOfTheLastOne(boolean filesGo) {
        brokers("a");
        c.topic("t", 1, 86 * GIB, 1);
        for (String name : List.of("older", "newer")) {
            c.topic(name, 1, 3 * GIB, 1);
            delete(name);
            c.nowMs++;
        }
        c.minutes(1);
        c.unlisted = 3 * GIB;
        c.minutes(2);
        assertThat(c.image.undo().deletions()).map(Deletion::name).containsExactly("newer");
        c.unlisted = filesGo ? 0 : c.unlisted;
        c.minutes(2);
        assertThat(c.image.undo().deletions()).hasSize(filesGo ? 1 : 0);
    }

    @Test
    void halfAReportGoesWithItsBroker() {
        brokers("aaaa");
        c.topic("t", 1, GIB, 1, 2, 3);
        QuorumQuery.ReplicaLoad row = new QuorumQuery.ReplicaLoad(first().id(), 4711, 0, 0);
        QuorumQuery.DiskLoad disk = new QuorumQuery.DiskLoad(GIB, GIB, false);
        c.balancer.reported(
                c.image,
                new QuorumQuery.Load(1, c.image.broker(1).epoch(), disk, 0, false, 0, 2, List.of(row)),
                new MonoTime(c.nowMs));
        assertThat(Reachable.from(c.balancer)).contains(row);
        c.lose(1);
        c.run(new QuorumCommand.UnregisterBroker(1, ""));
        c.minutes(1);
        assertThat(Reachable.from(c.balancer)).doesNotContain(row);
    }

    @Test
    void unregisteredBrokersAreReplacedHoweverManyTheyAre() {
        brokers("aaaaa");
        c.topic("t", 1, GIB, 1, 2, 3);
        for (int id : List.of(1, 2)) {
            c.lose(id);
            c.run(new QuorumCommand.UnregisterBroker(id, ""));
        }
        c.minutes(30);
        assertThat(first().replicas()).containsExactlyInAnyOrder(3, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deletedTopicThatHoldsUpARetirementNamesTheWayOut(boolean reassigned) {
        brokers("aaaa");
        c.topic("t", 1, GIB, 1);
        c.lose(reassigned ? 2 : 1);
        if (reassigned) {
            c.run(new QuorumCommand.AlterReassignments(
                    List.of(new QuorumCommand.Reassignment(first().id(), List.of(2))), false, ""));
        }
        delete("t");
        retire(1);
        c.minutes(1);
        assertObstacle("purge the topic");
    }

    @Test
    void retirementNamesTheReassignmentThatItWaitsFor() {
        brokers("aaaa");
        c.topic("t", 1, GIB, 1);
        c.stuck.add(2);
        c.run(new QuorumCommand.AlterReassignments(
                List.of(new QuorumCommand.Reassignment(first().id(), List.of(2))), false, ""));
        retire(1);
        c.minutes(1);
        assertObstacle("t-0 cannot leave broker 1: a client is reassigning it");
    }

    @Test
    void clientTakesAMoveOverAndAStaleMoveIsDropped() {
        brokers("aaaaa");
        c.topic("t", 1, GIB, 1, 2, 3);
        c.run(new QuorumCommand.Unpin("", ""));
        c.stuck.addAll(List.of(4, 5));
        IntFunction<QuorumCommand> move = epoch -> new QuorumCommand.MoveReplicas(
                List.of(new QuorumCommand.ReplicaMove(first().id(), epoch, 1, 4, MoveReason.EVEN)), "");
        c.run(move.apply(0));
        assertThat(first().reassigning()).isFalse();
        c.run(move.apply(1));
        assertThat(first().isMovingTo(4)).isTrue();
        c.run(new QuorumCommand.AlterReassignments(
                List.of(new QuorumCommand.Reassignment(first().id(), List.of(5, 2, 3))), false, ""));
        c.minutes(30);
        assertThat(first().adding()).containsExactly(5);
        assertThat(first().placing()).isEqualTo(PlacementChoice.PINNED);
    }

    @Test
    void gapMustLastTenMinutesOfCalm() {
        brokers("aa");
        c.topic("t", 30, 1, 1);
        c.topic("u", 10, 1, 2);
        c.run(new QuorumCommand.Unpin("", ""));
        c.minutes(9);
        c.lose(2);
        c.minutes(1);
        c.back(2);
        c.minutes(15);
        assertThat(c.moves).isZero();
        c.minutes(3);
        assertThat(c.replicas()).containsExactly(21, 19);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 3000, 80, 1380, 2",
        "1, 3000, 80, 1440, 0",
        "1, 3000, 86, 2, 1",
        "1, 3000, 90, 2, 0",
        "1, 300, 95, 2, 2",
        "5001, 0, 0, 2, 1"
    })
    void deletedTopicsGoInTimeOrForRoomTheOldestFirst(int partitions, long mib, long otherGib, int minutes, int left) {
        brokers("a");
        c.topic("t", 1, otherGib * GIB, 1);
        for (String name : List.of("older", "newer")) {
            c.topic(name, partitions, mib << 20, 1);
            delete(name);
            c.nowMs++;
        }
        c.minutes(minutes);
        assertThat(c.image.undo().deletions())
                .map(Deletion::name)
                .isEqualTo(List.of("older", "newer").subList(2 - left, 2));
        assertThat(c.balancer.warning(new WallTime(c.nowMs)).isPresent()).isEqualTo(minutes == 2 && left < 2);
    }
}
