package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.RecordState;
import io.tidemark.broker.core.share.ShareMemory;
import java.util.List;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;

/**
 * Stores a leader epoch in the state of a share partition, so that a later leader can tell whether its log has the
 * records that the state describes (Q4.16). Kafka's format has no field for that: its leader epoch changes with a read
 * and is erased with new offsets. So the stamp is a run far above all offsets, whose length gives the epoch. The
 * coordinator joins overlapping runs, which keeps the highest epoch, and drops the stamp with all other runs.
 */
final class EpochStamp {
    private static final long FIRST_OFFSET = 1L << 62;

    private EpochStamp() {}

    static ShareMemory.Stored of(int epoch) {
        return new ShareMemory.Stored(FIRST_OFFSET, FIRST_OFFSET + epoch, RecordState.AVAILABLE.code(), 0);
    }

    private static boolean is(ReadShareGroupStateResponseData.StateBatch run) {
        return run.firstOffset() >= FIRST_OFFSET;
    }

    /** Returns a state that the coordinator has sent, without its stamp. */
    static ShareMemory without(ReadShareGroupStateResponseData.PartitionResult state) {
        return new ShareMemory(
                state.startOffset(),
                state.stateBatches().stream()
                        .filter(run -> !is(run))
                        .map(run -> new ShareMemory.Stored(
                                run.firstOffset(), run.lastOffset(), run.deliveryState(), run.deliveryCount()))
                        .toList());
    }

    /** Returns {@link ShareMemory#NO_EPOCH} if the runs have no stamp. */
    static int among(List<ReadShareGroupStateResponseData.StateBatch> runs) {
        return runs.stream()
                .filter(EpochStamp::is)
                .mapToInt(run -> (int) (run.lastOffset() - FIRST_OFFSET))
                .max()
                .orElse(ShareMemory.NO_EPOCH);
    }
}
