package io.tidemark.quorum.core.balance;

import static io.tidemark.quorum.core.balance.LoadedCluster.GIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BackupOrder;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A full disk has deleted topics purged before their time (R7.87). The disks 1a and 1b hold 100 GiB each. */
@Tag("core")
class PurgesTest {
    private final LoadedCluster c = new LoadedCluster(1);
    private int topics;

    @BeforeEach
    void broker() {
        c.addWithDisks(100 * GIB, 100 * GIB);
        c.nowMs++;
    }

    /** Deletes a topic of that size on that disk. */
    private String deleted(String disk, long bytes) {
        for (int tries = 0; tries < 10; tries++) {
            String name = "t" + topics++;
            c.topic(name, 1, 0, 1);
            PartitionId id = c.image.topic(name).partition(0).id();
            if (c.directoryOf(1, id).equals(disk)) {
                c.traffic.put(id, new LoadedCluster.Traffic(bytes, 0, 0));
                c.run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef(name, TopicId.ZERO)), ""));
                c.nowMs++;
                return name;
            }
        }
        throw new AssertionError("new partitions do not go to " + disk);
    }

    private List<String> kept() {
        return c.image.undo().deletions().stream().map(Deletion::name).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fullDiskGivesUpItsOwnOldestTopicsAndNoMoreThanItMust(boolean oldBrokers) {
        c.oldBrokers = oldBrokers;
        String elsewhere = deleted("1b", 20 * GIB);
        deleted("1a", 6 * GIB);
        String newer = deleted("1a", 6 * GIB);
        c.ballast.put("1a", 83 * GIB);

        c.minutes(10);

        assertThat(kept()).containsExactly(elsewhere, newer);
        assertThat(c.balancer.warning(new WallTime(c.nowMs)).orElseThrow()).contains("a disk of broker 1");
    }

    @Test
    void onlyTrustedTimeEndsTheTimeForARestore() {
        deleted("1a", GIB);
        long untilMs = c.image.undo().deletions().get(0).untilMs();
        TrustedTime jumped = TrustedTime.at(c.nowMs).jumpedTo(untilMs + 1);
        MonoTime now = new MonoTime(c.nowMs);

        assertThat(Purges.due(c.image, new Loads(now), now, TrustedTime.NONE)).isEmpty();
        assertThat(Purges.due(c.image, new Loads(now), now, jumped)).isEmpty();
        assertThat(Purges.due(c.image, new Loads(now), now, TrustedTime.at(untilMs)))
                .isPresent();
    }

    @Test
    void topicOnTheOtherDiskStaysAlthoughTheBrokerAsAWholeIsFull() {
        String elsewhere = deleted("1b", 85 * GIB);
        c.ballast.put("1a", 100 * GIB);

        c.minutes(10);

        assertThat(kept()).containsExactly(elsewhere);
    }

    @Test
    void diskThatLacksALargeReserveGetsItBackInOnePurge() {
        c.reserve = 30 * GIB;
        deleted("1a", 5 * GIB);
        deleted("1a", 5 * GIB);
        String newest = deleted("1a", 5 * GIB);
        c.ballast.put("1a", 60 * GIB);

        c.minutes(1);
        assertThat(kept()).containsExactly(newest);
        c.minutes(10);
        assertThat(kept()).containsExactly(newest);
    }

    @Test
    void directoriesOfOneFileSystemMakeRoomForEachOther() {
        deleted("1b", 8 * GIB);
        String newer = deleted("1a", 8 * GIB);
        c.volumes.put("1b", "1a");
        c.ballast.put("1a", 79 * GIB);

        c.minutes(10);

        assertThat(kept()).containsExactly(newer);
    }

    @Test
    void filesThatOneDiskIsStillErasingCountOnlyThere() {
        deleted("1a", 6 * GIB);
        String newer = deleted("1a", 6 * GIB);
        deleted("1b", 3 * GIB);
        c.ballast.put("1a", 83 * GIB);
        c.minutes(1);
        c.ballast.put("1a", 89 * GIB);
        c.ballast.put("1b", 89 * GIB);

        c.minutes(2);

        assertThat(kept()).containsExactly(newer);
    }

    @Test
    void topicOfARunningRestoreIsSpared() {
        BackupOrder.NewCopy topic = new BackupOrder.NewCopy("orders", 1, 1, Map.of(Deletion.RETENTION, "0"), 0, 0);
        c.run(new QuorumCommand.BeginRestore(new BackupOrder.Begin("k", List.of(topic), false, false), ""));
        PartitionId id = c.image.partitionsOf(1).iterator().next();
        c.traffic.put(id, new LoadedCluster.Traffic(93 * GIB, 0, 0));
        deleted(c.directoryOf(1, id), 2 * GIB);
        c.minutes(10);
        assertThat(kept()).containsExactly("orders");
    }
}
