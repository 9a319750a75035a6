package io.tidemark.quorum.core.balance;

import static io.tidemark.quorum.core.balance.LoadedCluster.TIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.DiskState;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The controller judges free space for each disk of a broker, not for their sum (D4, D13). Broker 1 has one large disk,
 * and broker 2 has 2a and 2b.
 */
@Tag("core")
class RoomTest {
    private static final long MIB = 1 << 20;

    private final LoadedCluster c = new LoadedCluster(1);

    @BeforeEach
    void firstBroker() {
        c.add("a", TIB);
    }

    private void secondBroker(long capacity, long freeOnA, long freeOnB) {
        c.addWithDisks(capacity * MIB, capacity * MIB);
        c.ballast.put("2a", (capacity - freeOnA) * MIB);
        c.ballast.put("2b", (capacity - freeOnB) * MIB);
    }

    private void retireFirst() {
        c.run(new QuorumCommand.RetireBroker(1, true, ""));
    }

    private PartitionState state(String topic) {
        return c.image.topic(topic).partitions().get(0);
    }

    private List<String> directories(String topic) {
        return c.image.topic(topic).partitions().stream()
                .filter(state -> state.replicas().contains(2))
                .map(state -> c.directoryOf(2, state.id()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void moveWaitsUntilOneDirectoryHasRoom(boolean oldBrokers) {
        c.oldBrokers = oldBrokers;
        secondBroker(140, 83, 69);
        c.topic("t", 1, 123 * MIB, 1);
        retireFirst();

        c.minutes(30);

        assertThat(c.causes).noneMatch(cause -> cause.contains("empties broker 1"));
        assertThat(c.report().obstacles())
                .anyMatch(words -> words.matches("t-0 cannot leave broker 1.*add a broker or a disk.*"));

        c.ballast.remove("2b");
        c.minutes(2);

        assertThat(state("t").replicas()).containsExactly(2);
        assertThat(directories("t")).containsExactly("2b");
    }

    @Test
    void retirementWaitsForThePresentSizes() {
        secondBroker(140, 83, 69);
        c.topic("t", 1, 0, 1);
        c.minutes(1);
        c.traffic.put(state("t").id(), new LoadedCluster.Traffic(123 * MIB, 0, 0));
        retireFirst();

        c.silent.add(1);
        c.step(1_000);
        c.silent.clear();
        c.step(1_000);

        assertThat(c.causes).noneMatch(cause -> cause.contains("empties broker 1"));
    }

    @Test
    void retirementDoesNotWaitLongForTheReportOfThatBroker() {
        secondBroker(140, 83, 69);
        c.topic("t", 1, MIB, 1);
        c.stuck.add(2);
        c.minutes(1);
        retireFirst();

        c.silent.add(1);
        c.step(1_000);
        c.step(5_000);

        assertThat(state("t").adding()).containsExactly(2);
    }

    @Test
    void retirementUsesASmallDiskBesideALargeFullOne() {
        c.addWithDisks(1_000 * MIB, 200 * MIB);
        c.ballast.put("2a", 980 * MIB);
        c.topic("t", 1, 123 * MIB, 1);
        retireFirst();

        c.minutes(2);

        assertThat(directories("t")).containsExactly("2b");
    }

    /** The metadata shows the disk with the bytes that were copied, and only a report says that these are the replica's. */
    @Test
    void newControllerKeepsAMoveWhoseTargetHasNotReportedYet() {
        secondBroker(1_000, 900, 300);
        c.topic("t", 1, 500 * MIB, 1);
        retireFirst();
        c.step(1_000);
        c.step(4_500);
        c.stuck.add(2);

        c.changeController();
        c.silent.add(2);
        c.step(5_000);
        c.step(5_000);

        assertThat(state("t").adding()).containsExactly(2);
    }

    @Test
    void replicaLandsWhereItFitsAlthoughNewPartitionsWentThere() {
        secondBroker(1_000, 900, 400);
        c.minutes(1);
        c.topic("new", 7, 0, 2);
        c.topic("t", 1, 500 * MIB, 1);
        retireFirst();

        c.minutes(2);

        assertThat(directories("t")).containsExactly("2a");
    }

    /** Each disk has room for one replica, and both together for three. */
    @ParameterizedTest
    @CsvSource({"false, 2", "true, 1"})
    void movesUnderWayKeepTheirRoom(boolean oneFileSystem, int moves) {
        secondBroker(1_000, 1_000, 1_000);
        if (oneFileSystem) {
            c.volumes.put("2b", "2a");
        }
        c.topic("t", 3, 500 * MIB, 1);
        c.stuck.add(2);
        retireFirst();

        c.minutes(5);

        assertThat(directories("t")).hasSize(moves).doesNotHaveDuplicates();
    }

    @Test
    void moveLeavesAConfiguredReserveFree() {
        c.reserve = 600 * MIB;
        secondBroker(1_000, 1_000, 1_000);
        c.topic("t", 1, 500 * MIB, 1);
        retireFirst();

        c.minutes(5);

        assertThat(state("t").replicas()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void moveIsCancelledOnceWhenItsRoomIsGone(boolean replicaGrows) {
        secondBroker(1_000, 900, 300);
        c.topic("t", 1, 500 * MIB, 1);
        c.stuck.add(2);
        retireFirst();
        c.minutes(1);
        assertThat(directories("t")).containsExactly("2a");

        if (replicaGrows) {
            c.traffic.put(state("t").id(), new LoadedCluster.Traffic(900 * MIB, 0, 0));
        } else {
            c.ballast.put("2a", 500 * MIB);
        }
        c.minutes(5);

        assertThat(state("t").replicas()).containsExactly(1);
        assertThat(c.causes)
                .filteredOn(cause -> cause.contains("cancels the move"))
                .hasSize(1);
    }

    /** The copy takes a little more than the replica, and so passes 90 %. */
    @Test
    void moveThatFitsOnlyJustIsNotTriedAgainAndAgain() {
        secondBroker(1_000, 601, 400);
        c.topic("t", 1, 500 * MIB, 1);
        c.stuck.add(2);
        retireFirst();

        for (int minute = 0; minute < 10; minute++) {
            c.ballast.put("2a", (state("t").reassigning() ? 902 : 399) * MIB);
            c.minutes(1);
        }

        assertThat(c.causes)
                .filteredOn(cause -> cause.contains("empties broker 1"))
                .hasSize(1);
    }

    @Test
    void reassignmentOfAClientSaysThatItWaitsForRoom() {
        secondBroker(140, 83, 69);
        c.topic("t", 1, 123 * MIB, 1);
        c.stuck.add(2);
        PartitionId id = state("t").id();
        c.run(new QuorumCommand.AlterReassignments(List.of(new QuorumCommand.Reassignment(id, List.of(2))), true, ""));

        c.minutes(1);

        assertThat(c.report().obstacles()).anyMatch(words -> words.matches("t-0 waits for room on broker 2.*cancel.*"));
    }

    @Test
    void rebuildLeavesTheReserveFreeAndSaysThatItWaits() {
        c.reserve = 600 * MIB;
        secondBroker(1_000, 1_000, 900);
        c.minutes(1);
        c.topic("t", 1, 500 * MIB, 1, 2);
        List<DiskState> disks = c.image.disks().of(2).disks();
        c.reportDisks(
                2,
                List.of(
                        new DiskReport(disks.get(0).with(DiskState.Status.GIVEN_UP), List.of()),
                        new DiskReport(disks.get(1), List.of())));

        c.minutes(2);

        assertThat(directories("t")).containsExactly("2a");
        assertThat(c.report().obstacles())
                .anyMatch(words -> words.matches("t-0 cannot be rebuilt on broker 2.*disk format.*"));

        c.reserve = 0;
        c.minutes(1);

        assertThat(directories("t")).containsExactly("2b");
    }

    @ParameterizedTest
    @CsvSource({"6, 0, true", "6, 8, false", "99, 100, false"})
    void newPartitionsAvoidAFullDisk(long free, long reserve, boolean oldBrokers) {
        c.reserve = reserve * MIB;
        c.oldBrokers = oldBrokers;
        secondBroker(200, free, 159);
        c.minutes(1);

        c.topic("t", 200, 0, 2);

        assertThat(directories("t")).containsOnly("2b");
    }

    /** Broker 3 is so full that new partitions avoid it too, but it takes their records. */
    @Test
    void newPartitionsAvoidABrokerWhoseDisksLackTheirReserve() {
        c.reserve = 500 * MIB;
        secondBroker(1_000, 400, 400);
        c.add("a", 1_000 * MIB);
        c.topic("big", 1, 820 * MIB, 3);
        c.minutes(1);

        c.run(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", 12, 2, List.of(), Map.of())), false, ""));

        assertThat(c.image.topic("t").partitions())
                .hasSize(12)
                .noneMatch(state -> state.replicas().contains(2));
    }
}
