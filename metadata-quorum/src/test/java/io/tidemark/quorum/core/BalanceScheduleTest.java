package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders.Balance;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The schedule of periodic elections (R7.71, R7.72). */
@Tag("core")
class BalanceScheduleTest {
    private static final BalanceLeaders PREFERRED = new BalanceLeaders(Balance.PREFERRED);
    private static final long INTERVAL = 10_000;

    private final TestCluster c = TestCluster.baseline(3, 2, false);
    private final BalanceSchedule schedule = new BalanceSchedule(INTERVAL, 5 * INTERVAL);

    private List<BalanceLeaders> due(long ms) {
        return schedule.due(c.image, OutOfService.NONE, new MonoTime(ms));
    }

    @Test
    void firstPassComesOneIntervalAfterTheTermBegins() {
        assertThat(due(10 * INTERVAL)).as("no term yet").isEmpty();
        schedule.activate(new MonoTime(0));
        c.manyLedByTheSecond(10);
        assertThat(due(INTERVAL - 1)).isEmpty();
        assertThat(due(INTERVAL)).containsExactly(PREFERRED);
        assertThat(due(2 * INTERVAL - 1)).isEmpty();
        c.run(PREFERRED);
        assertThat(due(2 * INTERVAL)).as("nothing to do is no entry").isEmpty();
        schedule.activate(new MonoTime(2 * INTERVAL + 1));
        assertThat(due(3 * INTERVAL)).as("a new term begins anew").isEmpty();
    }

    @Test
    void fullPassIsFollowedByAnotherAfterAPause() {
        schedule.activate(new MonoTime(0));
        c.manyLedByTheSecond(LeaderBalance.MAX_TAKEOVERS + 1);
        assertThat(due(INTERVAL)).containsExactly(PREFERRED);
        c.run(PREFERRED);
        assertThat(due(INTERVAL + BalanceSchedule.TAKEOVER_MS - 1)).isEmpty();
        assertThat(due(INTERVAL + BalanceSchedule.TAKEOVER_MS)).containsExactly(PREFERRED);
        c.run(PREFERRED);
        assertThat(due(INTERVAL + 2 * BalanceSchedule.TAKEOVER_MS)).isEmpty();
    }

    @Test
    void fullPassOfUncleanElectionsIsFollowedByAnotherAtOnce() {
        BalanceLeaders unclean = new BalanceLeaders(Balance.UNCLEAN);
        BalanceSchedule only = new BalanceSchedule(0, INTERVAL);
        only.activate(new MonoTime(0));
        c.manyLedByTheSecond(LeaderBalance.MAX_ELECTIONS + 1);
        c.fence(3);
        c.comeBack(3, TestCluster.Return.CLEAN);
        c.fence(1, 2);
        c.setTopicConfig("many", RecoveryStrategy.UNCLEAN_KEY, "true");

        for (long ms : new long[] {INTERVAL, INTERVAL + BalanceSchedule.AGAIN_MS}) {
            assertThat(only.due(c.image, OutOfService.NONE, new MonoTime(ms))).containsExactly(unclean);
            c.run(unclean);
        }

        assertThat(c.image.topic("many").partitions()).allMatch(PartitionState::hasLeader);
    }

    @Test
    void intervalOfZeroDisablesThePasses() {
        BalanceSchedule off = new BalanceSchedule(0, 0);
        off.activate(new MonoTime(0));
        c.manyLedByTheSecond(1);
        assertThat(off.due(c.image, OutOfService.NONE, new MonoTime(100 * INTERVAL)))
                .isEmpty();
    }
}
