package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker that cannot report a failed disk ends only if that gives the partitions of the disk other leaders (D5). */
@Tag("core")
class UnreportedFailureTest {
    @Test
    void onlyTheTimeInServiceCountsTowardsTheTimeout() throws IOException {
        KeeperRig broker = new KeeperRig();
        broker.failDisk();

        for (int half = 0; half < 2; half++) {
            broker.tickFor(KeeperRig.TIMEOUT_MS / 2, true);
            broker.tickFor(3 * KeeperRig.TIMEOUT_MS, false);
        }
        assertThat(broker.fatal).isEmpty();

        broker.tickFor(2 * DiskKeeper.TICK_MS, true);
        assertThat(broker.fatal).singleElement().asString().contains("/source", "could not be told");
    }
}
