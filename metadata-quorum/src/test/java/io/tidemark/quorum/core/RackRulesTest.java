package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.tidemark.model.MonoTime;
import io.tidemark.model.TopicId;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.RackRule;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.quorum.core.balance.FullDisks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The controllers' rules for partitions that want several racks. The brokers 1, 2 and 5 are in east, and 3 and 4 in west. */
@Tag("core")
class RackRulesTest {
    private static final ConfigResource TOPIC = ConfigResource.topic("t");
    private static final long WAIVE_MS = 10_000;

    private final TestCluster c = TestCluster.inRacks(
            "east east west west east", Map.of(ClusterImage.MIN_ISR_KEY, "2", RackSettings.MIN, "2"));
    private final Map<Integer, Long> goneBeforeFenceMs = new HashMap<>();
    private final RackWaivers waivers = new RackWaivers(broker -> goneBeforeFenceMs.getOrDefault(broker, 0L));

    @BeforeEach
    void createTopic() {
        c.createTopic("t", List.of(List.of(1, 2, 3, 4)), Map.of(RackSettings.WAIVE, "" + WAIVE_MS));
    }

    private void isr(Integer... members) {
        assertThat(c.alter(Floor.NONE, members)).isEqualTo(ErrorCode.NONE);
    }

    /** Lets that time pass at the active controller, and returns true if the partition has a waiver then. */
    private boolean waivedAfter(long ms) {
        waivers.due(c.image, c.outOfService, c.now).ifPresent(c::run);
        c.now = new MonoTime(c.now.ms() + ms);
        c.wall = new WallTime(c.now.ms());
        waivers.due(c.image, c.outOfService, c.now).ifPresent(c::run);
        return c.state().racks().waived();
    }

    @ParameterizedTest
    @CsvSource({"1 2 3 4, true", "1 3, true", "2 4, true", "1 2, false", "3 4, false", "1, false"})
    void setOfReplicasIsEnoughWithTheMinIsrInTwoRacks(String members, boolean enough) {
        List<Integer> ids =
                Splitter.on(' ').splitToStream(members).map(Integer::valueOf).toList();
        assertThat(c.state().isEnough(ids)).isEqualTo(enough);
    }

    @Test
    void lastReplicaOfARackKeepsEligibilityAndLeadsWhenTheOtherRackIsLost() {
        isr(1, 2, 3);
        assertThat(c.state().elr()).isEmpty();
        isr(1, 2);
        assertThat(c.state().underMinIsr()).isTrue();
        assertThat(c.state().elr()).containsExactly(3);
        c.fence(1, 2);
        assertThat(c.state().leader()).isEqualTo(3);
        assertThat(c.state().recovering()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"min.insync.replicas, 3, true", "min.insync.replicas, 1, true", "min.insync.racks, 1, false"})
    void newMinimumKeepsEligibilityWhileTheIsrIsStillNotEnough(String key, String value, boolean keeps) {
        isr(1, 2);
        int epoch = c.state().partitionEpoch();
        assertThat(c.configure(TOPIC, key, value).error()).isEqualTo(ErrorCode.NONE);
        assertThat(c.state().partitionEpoch()).isEqualTo(epoch + 1);
        assertThat(c.state().elr()).isEqualTo(keeps ? List.of(3, 4) : List.of());
    }

    @Test
    void brokerCountsInItsNewRackOnlyAfterItHasJoinedAgain() {
        c.fence(3, 4);
        c.fence(2);
        c.racks.put(2, "west");
        c.comeBack(2, TestCluster.Return.CLEAN);
        assertThat(c.state().underMinIsr()).isTrue();
        isr(1, 2);
        assertThat(c.state().underMinIsr()).isFalse();
    }

    @Test
    void reassignmentKeepsTheOnlyEligibilityOfARack() {
        isr(1, 2, 3);
        isr(1, 2);
        assertThat(c.reassign("t", 0, List.of(1, 2, 5, 4))).isEqualTo(ErrorCode.NONE);
        isr(1, 2, 5);
        assertThat(c.state().removing()).containsExactly(3);
        isr(1, 2, 5, 4);
        assertThat(c.state().replicas()).containsExactly(1, 2, 5, 4);
    }

    @Test
    void cancellationKeepsTheOnlyMemberOfARack() {
        c.run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef("t", TopicId.ZERO)), ""));
        c.createTopic("t", List.of(List.of(1, 2, 3)), Map.of());
        c.reassign("t", 0, List.of(1, 5, 4));
        isr(1, 2, 3, 4);
        isr(1, 2, 4);
        assertThat(c.reassign("t", 0, null)).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
        isr(1, 2, 3, 4);
        assertThat(c.reassign("t", 0, null)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void whatTheRacksCannotMeetIsRefusedWithAPartitionsName() {
        assertThat(c.configure(TOPIC, RackSettings.MIN, "3").message()).contains("t-0", "east and west");
        assertThat(c.configure(ConfigResource.CLUSTER_DEFAULT, RackSettings.MIN, "3")
                        .message())
                .contains("t-0");
        assertThat(c.configure(TOPIC, RackSettings.PREFERRED, "north").message())
                .contains("north", "east and west");
        assertThat(c.reassign("t", 0, List.of(1, 2, 5))).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
        assertThat(create(new QuorumCommand.NewTopic("u", -1, -1, List.of(List.of(1, 3), List.of(1, 2)), Map.of())))
                .contains("u-1");
        assertThat(create(new QuorumCommand.NewTopic("u", 1, 3, List.of(), Map.of(RackSettings.MIN, "3"))))
                .contains("u-0");
        assertThat(c.image.topic("u")).isNull();
        assertThat(c.state().racks().wanted()).isEqualTo(2);
    }

    private String create(QuorumCommand.NewTopic topic) {
        return c.run(new QuorumCommand.CreateTopics(List.of(topic), false, "")).toString();
    }

    @Test
    void newPartitionsGetTwoReplicasInEachRackAndLeadInThePreferredOne() {
        create(new QuorumCommand.NewTopic("u", 12, 4, List.of(), Map.of(RackSettings.PREFERRED, "west")));
        List<PartitionState> partitions = c.image.topic("u").partitions();
        assertThat(partitions)
                .allSatisfy(state -> assertThat(state.replicas().subList(0, 2)).containsOnly(3, 4));
        assertThat(partitions).filteredOn(state -> state.leader() == 3).hasSize(6);
    }

    @Test
    void evenSpreadCountsMoreThanAFullDisk() {
        ReplicaPlacement placement =
                ReplicaPlacement.over(c.image, new FullDisks(Set.of(4), Set.of(), Set.of()), new Seeded(1));
        assertThat(placement.next(4, TopicWishes.of(c.image, Map.of()))).contains(3, 4);
        assertThat(placement.next(4, TopicWishes.of(c.image, Map.of(RackSettings.MIN, "1"))))
                .doesNotContain(4);
    }

    @Test
    void waiverComesAfterItsTimeEmptiesTheElrAndEndsWithTheRacksReturnToTheIsr() {
        c.fence(3, 4);
        assertThat(waivedAfter(WAIVE_MS - RackWaivers.SEARCH_MS)).isFalse();
        assertThat(waivedAfter(RackWaivers.SEARCH_MS)).isTrue();
        assertThat(c.state().underMinIsr()).isFalse();
        assertThat(c.state().elr()).isEmpty();
        assertThat(c.lastCause.reason()).contains("west");

        c.comeBack(3, TestCluster.Return.CLEAN);
        assertThat(c.state().racks().waived()).isTrue();
        isr(1, 2, 3);
        assertThat(c.state().racks().waived()).isFalse();
        isr(1, 2);
        assertThat(c.state().underMinIsr()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"2000, 2000, 8000", "2000, 0, 10000", "2000, 1000, 9000"})
    void silenceOfTheWholeRackBeforeItsFenceCountsOnce(long thirdMs, long fourthMs, long waitMs) {
        goneBeforeFenceMs.putAll(Map.of(3, thirdMs, 4, fourthMs));
        c.fence(3, 4);
        assertThat(waivedAfter(waitMs - RackWaivers.SEARCH_MS)).isFalse();
        assertThat(waivedAfter(RackWaivers.SEARCH_MS)).isTrue();
    }

    @Test
    void noWaiverGivesUpALiveRack() {
        isr(1, 2);
        c.fence(3);
        assertThat(waivedAfter(10 * WAIVE_MS)).isFalse();
        c.fence(4);
        assertThat(waivedAfter(RackWaivers.SEARCH_MS)).isFalse();
        assertThat(waivedAfter(WAIVE_MS)).isTrue();
    }

    @Test
    void noWaiverLeavesTheCommitsToOneReplica() {
        c.configure(TOPIC, ClusterImage.MIN_ISR_KEY, "1");
        c.fence(2, 3, 4);
        assertThat(waivedAfter(10 * WAIVE_MS)).isFalse();
    }

    @Test
    void withoutTheKeyThereIsNoWaiver() {
        c.configure(TOPIC, RackSettings.WAIVE, "-1");
        c.fence(3, 4);
        assertThat(waivedAfter(10 * WAIVE_MS)).isFalse();
        c.run(new QuorumCommand.WaiveRacks(List.of(c.partition())));
        assertThat(c.lastRecords).isEmpty();
    }

    @Test
    void newActiveControllerBeginsTheWaitAnew() {
        c.fence(3, 4);
        assertThat(waivedAfter(WAIVE_MS / 2)).isFalse();
        waivers.activate();
        assertThat(waivedAfter(WAIVE_MS / 2)).isFalse();
        assertThat(waivedAfter(WAIVE_MS / 2)).isTrue();
    }

    @Test
    void staleRackIsNotElectedWhenTheRemainingOneFailsToo() {
        c.fence(3, 4);
        assertThat(waivedAfter(WAIVE_MS)).isTrue();
        c.fence(1, 2);
        c.comeBack(3, TestCluster.Return.CLEAN);
        c.comeBack(4, TestCluster.Return.CLEAN);
        c.stopWaiting();
        assertThat(c.state().hasLeader()).isFalse();
        c.comeBack(2, TestCluster.Return.CLEAN);
        assertThat(c.state().leader()).isEqualTo(2);
    }

    @Test
    void controllerInARackWithoutBrokersHandsOverToThePreferredRackOnceAMinute() {
        Map.of(101, "east", 102, "west", 103, "witness")
                .forEach((id, rack) -> c.run(new QuorumCommand.PlaceController(id, rack)));
        c.configure(ConfigResource.CLUSTER_DEFAULT, RackSettings.PREFERRED, "west");
        ControllerRacks racks = new ControllerRacks();
        Supplier<List<Integer>> able = () -> List.of(101, 102);
        assertThat(racks.successor(c.image, "east", able, new MonoTime(0))).isEmpty();
        assertThat(racks.successor(c.image, "witness", able, new MonoTime(0))).hasValue(102);
        assertThat(racks.successor(c.image, "witness", able, new MonoTime(ControllerRacks.PAUSE_MS - 1)))
                .isEmpty();
        ControllerRacks withoutWest = new ControllerRacks();
        assertThat(withoutWest.successor(c.image, "witness", () -> List.of(101), new MonoTime(0)))
                .isEmpty();
        assertThat(withoutWest.successor(
                        c.image, "witness", () -> List.of(101), new MonoTime(ControllerRacks.PATIENCE_MS)))
                .hasValue(101);

        c.fence(3, 4);
        assertThat(racks.successor(c.image, "witness", able, new MonoTime(ControllerRacks.PAUSE_MS)))
                .as("only one site is live")
                .isEmpty();
        c.unfence(3);
        assertThat(racks.successor(c.image, "witness", able, new MonoTime(ControllerRacks.PAUSE_MS)))
                .hasValue(102);
    }

    @Test
    void clusterWithoutTheKeysHasNoRuleAndNoHandOver() {
        TestCluster plain = TestCluster.inRacks("east east west", Map.of());
        plain.createTopic("t", List.of(List.of(1, 2, 3)), Map.of());
        plain.run(new QuorumCommand.PlaceController(101, "east"));
        assertThat(plain.state().racks()).isSameAs(RackRule.NONE);
        assertThat(new ControllerRacks().successor(plain.image, "witness", () -> List.of(101), plain.now))
                .isEmpty();
    }
}
