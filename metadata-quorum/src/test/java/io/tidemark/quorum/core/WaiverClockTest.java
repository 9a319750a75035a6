package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.*;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.*;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.BrokerRef;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.RackSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A waiver comes when a site has been gone for its time, and never earlier (RK5). Sessions and heartbeats have their defaults. */
@Tag("core")
class WaiverClockTest {
    private TestCluster c =
            TestCluster.inRacks("east east west west", Map.of(ClusterImage.MIN_ISR_KEY, "2", RackSettings.MIN, "2"));
    private final BrokerLiveness liveness = new BrokerLiveness(2_500, 100);
    private final RackWaivers waivers = new RackWaivers(broker -> liveness.timedOut(broker) ? 2_000 : 0);

    @BeforeEach
    void begin() {
        c.createTopic("t", List.of(List.of(1, 2, 3, 4)), Map.of(RackSettings.WAIVE, "10000"));
        liveness.activate(1, c.image, c.now);
    }

    private void tick(int... beating) {
        c.now = c.now.plus(100);
        for (int id : beating) {
            liveness.heartbeat(
                    c.image, new QuorumQuery.Heartbeat(id, c.epoch(id), c.image.index(), false, false), c.now);
        }
        liveness.expired(c.image, c.now).forEach(broker -> c.fence(broker.brokerId()));
        waivers.due(c.image, c.outOfService, c.now).ifPresent(c::run);
    }

    @Test
    void killedSiteGetsNoCreditIfTheTickHasReadTheImageBeforeTheFence() {
        tick(1, 2, 3, 4);
        MonoTime death = c.now;
        List<BrokerRef> west = List.of(c.ref(3), c.ref(4));
        west.forEach(broker -> liveness.gone(broker, c.now));
        ClusterImage readByTheTick = c.image;
        c.fence(3, 4);
        liveness.finished(new QuorumCommand.FenceBrokers(west, FenceReasons.PROCESS_GONE));
        liveness.expired(readByTheTick, c.now);
        while (!c.state().racks().waived() && c.now.since(death) < 20_000) {
            tick(1, 2);
        }
        assertThat(c.now.since(death)).isBetween(10_000L, 11_000L);
    }

    @Test
    void oneSilenceCountsOnceWhileAThirdRackLeavesAndRejoinsTheIsr() {
        c = TestCluster.inRacks("east east west north", Map.of(ClusterImage.MIN_ISR_KEY, "2", RackSettings.MIN, "3"));
        begin();
        tick(1, 2, 3, 4);
        MonoTime death = c.now;
        while (!c.image.broker(3).fenced()) {
            tick(1, 2, 4);
        }
        for (int flap = 0; flap < 2; flap++) {
            for (int i = 0; i < 3; i++) {
                tick(1, 2, 4);
            }
            assertThat(c.alter(Floor.NONE, 1, 2)).isEqualTo(ErrorCode.NONE);
            for (int i = 0; i < 3; i++) {
                tick(1, 2, 4);
            }
            assertThat(c.alter(Floor.NONE, 1, 2, 4)).isEqualTo(ErrorCode.NONE);
        }
        while (!c.state().racks().waived() && c.now.since(death) < 20_000) {
            tick(1, 2, 4);
        }
        assertThat(c.now.since(death)).isBetween(10_000L, 12_000L);
    }

    @Test
    void silenceBeforeTheFenceCounts() {
        tick(1, 2, 3, 4);
        MonoTime death = c.now;
        while (!c.state().racks().waived() && c.now.since(death) < 20_000) {
            tick(1, 2);
        }
        assertThat(c.now.since(death)).isBetween(10_000L, 11_000L);
    }
}
