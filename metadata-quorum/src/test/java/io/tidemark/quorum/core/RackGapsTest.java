package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ConfigChange;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.quorum.status.RackForecast;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rare orders of commands about racks. The brokers 1, 2 and 5 are in east, and 3 and 4 in west. */
@Tag("core")
class RackGapsTest {
    private static final ConfigResource TOPIC = ConfigResource.topic("t");
    private static final long WAIVE_MS = 10_000;
    private static final Map<String, String> TWO_SITES =
            Map.of(RackSettings.MIN, "2", RackSettings.WAIVE, "" + WAIVE_MS);

    private final TestCluster c = TestCluster.inRacks(
            "east east west west east", Map.of(ClusterImage.MIN_ISR_KEY, "2", Deletion.RETENTION, "86400000"));
    private final RackWaivers waivers = new RackWaivers(broker -> 0);

    @AfterEach
    void snapshotHoldsTheSameState() {
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(c.image)).digest()).isEqualTo(c.image.digest());
    }

    private void isr(Integer... members) {
        assertThat(c.alter(Floor.NONE, members)).isEqualTo(ErrorCode.NONE);
    }

    private boolean waivedAfter(long ms) {
        waivers.due(c.image, c.outOfService, c.now).ifPresent(c::run);
        c.now = new MonoTime(c.now.ms() + ms);
        waivers.due(c.image, c.outOfService, c.now).ifPresent(c::run);
        return c.state().racks().waived();
    }

    private void everyPartitionCanMeetItsRacks() {
        c.image.topics().values().forEach(topic -> {
            for (PartitionState state : topic.partitions()) {
                assertThat(state.racks().span(state.target()))
                        .as("racks of the replicas %s", state.target())
                        .isGreaterThanOrEqualTo(
                                state.racks().applies() ? state.racks().wanted() : 0);
            }
        });
    }

    @Test
    void restartOfOneBrokerDoesNotGiveUpASiteThatWasLiveAllTheTime() {
        c.createTopic("t", List.of(List.of(1, 2, 3, 4)), TWO_SITES);
        isr(1, 2, 3);
        isr(1, 2);
        assertThat(waivedAfter(10 * WAIVE_MS)).isFalse();
        c.fence(3);
        assertThat(waivedAfter(RackWaivers.SEARCH_MS))
                .as("waived while broker 4 is live")
                .isFalse();
    }

    @Test
    void onlyTheTimesForWhichASiteIsGoneAddUp() {
        c.createTopic("t", List.of(List.of(1, 2, 3, 4)), TWO_SITES);
        isr(1, 2);
        assertThat(waivedAfter(10 * WAIVE_MS)).isFalse();
        c.fence(3, 4);
        assertThat(waivedAfter(RackWaivers.SEARCH_MS)).isFalse();
        assertThat(waivedAfter(WAIVE_MS / 2)).isFalse();
        c.unfence(3);
        assertThat(waivedAfter(RackWaivers.SEARCH_MS)).isFalse();
        assertThat(waivedAfter(10 * WAIVE_MS)).isFalse();
        c.fence(3);
        assertThat(waivedAfter(RackWaivers.SEARCH_MS)).isFalse();
        assertThat(waivedAfter(WAIVE_MS / 2)).isTrue();
    }

    @Test
    void siteThatReturnsWithEmptyDisksStopsNoWritesWhileItCopies() {
        c.createTopic("t", List.of(List.of(1, 2, 3, 4)), TWO_SITES);
        c.fence(3, 4);
        c.report(new Floor(Floor.Kind.KNOWN, 100, 0, true));
        assertThat(waivedAfter(WAIVE_MS / 2)).isFalse();
        c.comeBack(3, TestCluster.Return.UNCLEAN, 0);
        c.comeBack(4, TestCluster.Return.UNCLEAN, 0);
        assertThat(waivedAfter(WAIVE_MS / 2)).isTrue();
    }

    @Test
    void cancellationDoesNotReturnToReplicasInTooFewRacks() {
        c.createTopic("t", List.of(List.of(1, 2)), Map.of());
        assertThat(c.reassign("t", 0, List.of(1, 2, 3, 4))).isEqualTo(ErrorCode.NONE);
        c.configure(TOPIC, RackSettings.MIN, "2");
        c.reassign("t", 0, null);
        everyPartitionCanMeetItsRacks();
    }

    @Test
    void keyThatIsSetDuringAReassignmentStopsNoWrites() {
        c.createTopic("t", List.of(List.of(1, 2)), Map.of());
        c.reassign("t", 0, List.of(1, 2, 3, 4));
        c.configure(ConfigResource.CLUSTER_DEFAULT, RackSettings.MIN, "2");
        assertThat(c.state().underMinIsr()).isFalse();
    }

    @Test
    void oneRequestCannotRaiseTheDefaultAndRemoveTheExceptionOfATopic() {
        c.createTopic("t", List.of(List.of(1, 2)), Map.of(RackSettings.MIN, "1"));
        ConfigEdit raise = new ConfigEdit(ConfigEdit.Kind.SET, RackSettings.MIN, "2");
        ConfigEdit remove = new ConfigEdit(ConfigEdit.Kind.DELETE, RackSettings.MIN, "");
        c.run(new QuorumCommand.AlterConfigs(
                List.of(
                        new ConfigChange(ConfigResource.CLUSTER_DEFAULT, false, List.of(raise)),
                        new ConfigChange(TOPIC, false, List.of(remove))),
                false,
                "test"));
        everyPartitionCanMeetItsRacks();
    }

    @Test
    void valueWithAPlusSignIsCheckedAtCreation() {
        c.run(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(
                        "t", -1, -1, List.of(List.of(1, 2)), Map.of(RackSettings.MIN, "+2"))),
                false,
                ""));
        everyPartitionCanMeetItsRacks();
    }

    @Test
    void forecastIsNotSafeWhileTheRacksOfTheControllersAreUnknown() {
        c.createTopic("t", List.of(List.of(1, 2, 3, 4)), TWO_SITES);
        RackForecast forecast =
                RackForecast.of(c.image, c.image.topics().values(), Map.of(101, true, 102, true, 103, true));
        assertThat(forecast.safe()).as("%s", forecast.notes()).isFalse();
    }

    @Test
    void forecastSeesThatTheIsrCanShrinkToOneRackDuringAReassignment() {
        c.createTopic("u", List.of(List.of(1, 2, 3)), Map.of());
        c.reassign("u", 0, List.of(5, 3));
        assertThat(c.image.topic("u").partition(0).isEnough(List.of(1, 2))).isTrue();
        RackForecast.Row east = RackForecast.of(c.image, List.of(c.image.topic("u")), Map.of())
                .racks()
                .get(0);
        assertThat(east.worst().losesRecords()).as("%s", east.lines()).isTrue();
    }
}
