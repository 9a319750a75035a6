package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.quorum.status.RackForecast;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Racks protect a topic although nobody has set {@code min.insync.racks} (RK13), and count as what they are (RK12). */
@Tag("core")
class DefaultRacksTest {
    private static final Map<String, String> TWO_IN_SYNC = Map.of(ClusterImage.MIN_ISR_KEY, "2");
    private static final ConfigResource TOPIC = ConfigResource.topic("t");
    private static final int BEFORE = MetadataLevel.SAFE_RACKS - 1;

    private TestCluster c;

    /** Starts a broker for each item, which is a rack, or a host behind an at sign. */
    private void brokers(int level, String places) {
        c = new TestCluster();
        c.run(new QuorumCommand.Bootstrap(level, Map.of()));
        int id = 0;
        for (String place : Splitter.on(';').split(places)) {
            id++;
            (place.startsWith("@") ? c.hosts : c.racks).put(id, place.replace("@", ""));
            c.start(id);
        }
    }

    private void topic(String places, Integer... replicas) {
        brokers(MetadataLevel.LATEST, places);
        c.createTopic("t", List.of(List.of(replicas)), TWO_IN_SYNC);
    }

    private void isr(Integer... members) {
        assertThat(c.alter(Floor.NONE, members)).isEqualTo(ErrorCode.NONE);
    }

    private QuorumReply raise() {
        return c.run(new QuorumCommand.FinalizeLevel(
                MetadataLevel.FEATURE, MetadataLevel.SAFE_RACKS, Map.of(101, MetadataLevel.LATEST), false, "test"));
    }

    @AfterEach
    void snapshotHoldsTheSameState() {
        ClusterImage read = SnapshotCodec.decode(SnapshotCodec.encode(c.image));
        assertThat(read.digest()).isEqualTo(c.image.digest());
        assertThat(read.partition(c.partition())).isEqualTo(c.state());
    }

    @ParameterizedTest
    @CsvSource({
        "east;east;west;west,                       2",
        "east;East;west;we st,                      2",
        "@a;@A;@b;@b,                               2",
        "east;east;EAST;ea st,                      1",
        "east;east;east;west,                       1",
        "east;east;west;north,                      1",
        "east;east;@b;@b,                           1",
        "@a;@b;@c;@d,                               1",
        "@a;@a;@a;@a,                               1",
        "@localhost;@127.0.0.1;@127.0.0.2;@127.0.0.2, 1"
    })
    void twoReplicasInEachOfTwoRacksCommitOnlyInBoth(String places, int wanted) {
        topic(places, 1, 2, 3, 4);
        assertThat(c.state().racks().wanted()).isEqualTo(wanted);
        assertThat(c.state().isEnough(List.of(1, 2))).isEqualTo(wanted == 1);
        assertThat(c.state().isEnough(List.of(1, 3))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"east;east;west;west", "@a;@a;@b;@b"})
    void otherRackLeadsCleanlyAndGoesOnAloneAfterTenSeconds(String places) {
        topic(places, 1, 2, 3, 4);
        isr(1, 2);
        assertThat(c.state().underMinIsr()).isTrue();
        c.fence(1, 2);
        assertThat(c.m()).startsWith("M{L=3 ").doesNotContain("RECOVERING");
        isr(3, 4);
        RackWaivers waivers = new RackWaivers(broker -> 0);
        assertThat(waivers.due(c.image, c.outOfService, c.now)).isEmpty();
        assertThat(waivers.due(c.image, c.outOfService, c.now.plus(9_000))).isEmpty();
        c.run(waivers.due(c.image, c.outOfService, c.now.plus(10_000)).orElseThrow());
        assertThat(c.state().underMinIsr()).isFalse();
        assertThat(c.state().racks().waived()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "min.insync.racks, 1, 1, -1",
        "min.insync.replicas, 1, 1, -1",
        "min.insync.racks, 2, 2, -1",
        "min.insync.racks.waive.ms, -1, 2, -1"
    })
    void valueThatTheUserHasSetCounts(String key, String value, int wanted, long waiveMs) {
        topic("east;east;west;west", 1, 2, 3, 4);
        assertThat(c.configure(TOPIC, key, value).error()).isEqualTo(ErrorCode.NONE);
        assertThat(c.state().racks().wanted()).isEqualTo(wanted);
        assertThat(RackSettings.waiveMs(c.image, "t")).isEqualTo(waiveMs);
    }

    @ParameterizedTest
    @ValueSource(strings = {"east;east;East;ea st", "@a;@a;@b;@b"})
    void neitherSpellingsNorHostsMeetAValue(String places) {
        topic(places, 1, 2, 3, 4);
        assertThat(c.configure(TOPIC, RackSettings.MIN, "2").message()).contains("cannot be met by t-0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"@a;@a;@b;@b;@c;@c", "a;A;b;B;c;c"})
    void newPartitionsAreSpreadOverAllThree(String places) {
        brokers(MetadataLevel.LATEST, places);
        c.run(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic("t", 60, 3, List.of(), Map.of())), false, ""));
        assertThat(c.image.topic("t").partitions())
                .allSatisfy(state ->
                        assertThat(state.replicas()).map(id -> (id - 1) / 2).containsExactlyInAnyOrder(0, 1, 2));
    }

    @Test
    void forecastAndPreferredRacksKnowEverySpelling() {
        topic("east;East;west;WEST", 1, 2, 3, 4);
        assertThat(RackForecast.of(c.image, c.image.topics().values(), Map.of()).racks())
                .map(row -> row.rack() + row.brokers() + row.lines())
                .containsExactly(
                        "east[1, 2][no record is lost; writes pause for about 14 s]",
                        "west[3, 4][no record is lost; writes pause for about 14 s]");
        assertThat(RackSettings.areUsed(c.image)).as("RK7 and RK8 hold too").isTrue();
        assertThat(c.configure(TOPIC, RackSettings.PREFERRED, "West").error()).isEqualTo(ErrorCode.NONE);
        assertThat(RackSettings.preferred(c.image, "t")).containsExactly("west");
    }

    @Test
    void partitionThatIsCreatedWithoutOneRackKeepsEligibilityForIt() {
        brokers(MetadataLevel.LATEST, "east;east;west;west");
        c.fence(3, 4);
        c.createTopic("t", List.of(List.of(1, 2, 3, 4)), TWO_IN_SYNC);
        assertThat(c.state().elr()).containsExactly(3, 4);
    }

    @Test
    void ruleBeginsWhenTheSecondRackHasItsCopiesAndStaysDuringAMove() {
        topic("east;east;west;west;west", 1, 2);
        c.reassign("t", 0, List.of(1, 2, 3, 4));
        assertThat(c.state().underMinIsr()).as("writes go on during the copy").isFalse();
        isr(1, 2, 3, 4);
        assertThat(c.state().racks().wanted()).isEqualTo(2);
        c.reassign("t", 0, List.of(1, 2, 3, 5));
        assertThat(c.state().racks().wanted()).isEqualTo(2);
        assertThat(c.reassign("t", 0, List.of(1, 2))).isEqualTo(ErrorCode.NONE);
        assertThat(c.state().replicas()).containsExactly(1, 2);
        assertThat(c.state().underMinIsr()).isFalse();
    }

    @Test
    void hostsStopCountingOnceABrokerNamesARack() {
        topic("@a;@a;@b;@b", 1, 2, 3, 4);
        c.racks.put(5, "east");
        c.start(5);
        assertThat(c.state().racks().applies()).isFalse();
        c.run(new QuorumCommand.UnregisterBroker(5, "test"));
        assertThat(c.state().racks().applies()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"east;east;west;west", "@a;@a;@b;@b"})
    void ruleBeginsWithItsLevel(String places) {
        brokers(BEFORE, places);
        c.createTopic("t", List.of(List.of(1, 2, 3, 4)), TWO_IN_SYNC);
        assertThat(c.state().racks().applies()).isFalse();
        raise();
        assertThat(c.state().racks().applies()).isTrue();
    }

    @Test
    void levelIsNotRaisedIfAPartitionWouldStopForItsSpellings() {
        brokers(BEFORE, "east;East");
        c.createTopic("t", List.of(List.of(1, 2)), Map.of(RackSettings.MIN, "2"));
        assertThat(c.state().underMinIsr()).isFalse();
        assertThat(raise().toString()).contains("t-0", "East and east differ only in letter case");
        c.configure(TOPIC, RackSettings.MIN, "1");
        assertThat(raise()).isEqualTo(new QuorumReply.Done());
    }

    /** The controller derives the ELR before the fold derives the rule, so both must foresee the same one. */
    @Test
    void eligibleReplicasFollowTheRuleThroughRandomReassignments() {
        Map<String, Integer> seen = new HashMap<>();
        for (long seed = 0; seed < 100; seed++) {
            topic("east;east;east;west;west;west", 1, 2, 4, 5);
            Seeded chance = new Seeded(seed);
            for (int step = 0; step < 60; step++) {
                PartitionState before = c.state();
                randomStep(chance);
                PartitionState after = c.state();
                List<Integer> holders = new ArrayList<>(before.isr());
                holders.addAll(before.elr());
                holders.retainAll(after.replicas());
                holders.removeAll(after.isr());
                assertThat(after.elr())
                        .as("seed %d: from %s to %s", seed, before, after)
                        .containsExactlyInAnyOrderElementsOf(after.underMinIsr() ? holders : List.of());
                if (c.lastRecords.stream().anyMatch(MetadataRecord.PartitionChanged.class::isInstance)) {
                    snapshotHoldsTheSameState();
                    seen.merge(
                            before.racks().required() + " to " + after.racks().required() + " " + after.lacksRacks(),
                            1,
                            Integer::sum);
                }
            }
        }
        assertThat(seen).containsKeys("1 to 2 true", "1 to 2 false", "2 to 1 false", "2 to 2 true");
    }

    private void randomStep(Seeded chance) {
        List<Integer> brokers = new ArrayList<>(List.of(1, 2, 3, 4, 5, 6));
        chance.shuffle(brokers);
        PartitionState state = c.state();
        int broker = brokers.get(0);
        switch (chance.below(8)) {
            case 0 -> c.reassign("t", 0, brokers.subList(0, 2 + chance.below(4)));
            case 1 -> c.reassign("t", 0, null);
            case 2 -> c.run(new QuorumCommand.WaiveRacks(List.of(c.partition())));
            case 3 -> c.fence(broker);
            case 4, 5 -> c.unfence(broker);
            default -> {
                if (state.hasLeader()) {
                    brokers.removeIf(id -> id != state.leader()
                            && (!state.replicas().contains(id)
                                    || c.image.broker(id).fenced()
                                    || chance.below(4) == 0));
                    c.alter(Floor.NONE, brokers.toArray(Integer[]::new));
                }
            }
        }
    }
}
