package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.DepartingLog;
import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.partition.loop.LoopFetchers;
import io.tidemark.broker.storage.scrub.Copy;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import java.util.function.Consumer;

/** For a loop whose partitions follow no leader. */
public class NoFetchers implements LoopFetchers {
    @Override
    public void start(FollowingPartition partition, int leader, int leaderEpoch) {}

    @Override
    public void stop(FollowingPartition partition) {}

    @Override
    public void askLeaderOffsets(FollowingPartition partition, int leaderEpoch) {}

    @Override
    public void copy(PartitionId partition, int replica, int leaderEpoch, long offset, Consumer<Copy> then) {
        then.accept(null);
    }

    @Override
    public void compare(PartitionId partition, DepartingLog departure, Consumer<Effect.SetAside> then) {
        then.accept(null);
    }

    @Override
    public void positionMoved(FollowingPartition partition) {}

    @Override
    public void endOfTurn(MonoTime now) {}

    @Override
    public long nextDeadlineMs() {
        return Long.MAX_VALUE;
    }
}
