package io.tidemark.broker.net.peer;

import io.tidemark.broker.partition.FollowingPartition;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Decides how much each follower partition of a thread may fetch now. It keeps a {@link ThrottleLine} for each quota, with
 * a timer while partitions wait in it. Called on the partition loop only.
 */
final class FetchThrottle {
    /** The result of {@link #allowedBytes} for a partition that must not fetch now. */
    static final int WAIT = -1;

    private final LoopServices loop;
    private final int mostBytes;
    private final Consumer<FollowingPartition> wake;
    private final Map<ReplicationQuota, ThrottleLine<FollowingPartition>> lines = new HashMap<>();
    private final Set<ThrottleLine<FollowingPartition>> timed = new HashSet<>();

    /** @param wake is called for a partition that had to wait, when it should ask again */
    FetchThrottle(LoopServices loop, int mostBytes, Consumer<FollowingPartition> wake) {
        this.loop = loop;
        this.mostBytes = mostBytes;
        this.wake = wake;
    }

    int allowedBytes(FollowingPartition partition, long nowMs) {
        ReplicationQuota quota = partition.quota();
        if (quota == null) {
            return mostBytes;
        }
        ThrottleLine<FollowingPartition> line = lines.computeIfAbsent(
                quota, first -> new ThrottleLine<>(quota, mostBytes, one -> one.quota() == quota, wake));
        if (line.admits(partition, nowMs)) {
            return quota.portion(mostBytes, nowMs);
        }
        arm(line);
        return WAIT;
    }

    void remove(FollowingPartition partition) {
        lines.values().forEach(line -> line.remove(partition));
    }

    private void arm(ThrottleLine<FollowingPartition> line) {
        long dueMs = line.nextDeadlineMs(loop.now().ms());
        if (dueMs != Long.MAX_VALUE && timed.add(line)) {
            loop.at(dueMs, () -> {
                timed.remove(line);
                line.advance(loop.now().ms());
                arm(line);
            });
        }
    }
}
