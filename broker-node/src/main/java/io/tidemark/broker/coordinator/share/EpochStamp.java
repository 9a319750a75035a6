package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.core.share.RecordState;
import io.tidemark.broker.core.share.ShareMemory;
import io.tidemark.broker.core.share.Stamp;
import io.tidemark.model.EpochAndOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;

/**
 * Stores a {@link Stamp} in the state of a share partition (Q4.16). Kafka's format has no field for that: its leader
 * epoch changes with a read and is erased with new offsets. So each number of the stamp is the length of a run, in a
 * lane of its own far above all offsets. The coordinator joins overlapping runs, which keeps the highest number of each
 * lane, and drops the stamp with all other runs.
 *
 * <p>Lane 0 has the last epoch. Each further pair of lanes is a slot for an epoch and its end. A later epoch also has
 * a higher end, so it takes over both lanes of its slot, and the stamp's size is bounded.
 */
final class EpochStamp {
    static final long FIRST_OFFSET = 1L << 62;
    private static final long LANE_WIDTH = 1L << 55;
    private static final int SLOTS = 32;
    private static final int LANES = 1 + 2 * SLOTS;

    private EpochStamp() {}

    /** Returns the runs that store a stamp, in order. */
    static List<ShareMemory.Stored> runsOf(Stamp stamp) {
        long[] lanes = emptyLanes();
        lanes[0] = stamp.lastEpoch();
        for (EpochAndOffset end : stamp.ends()) {
            int lane = 1 + 2 * (end.epoch() % SLOTS);
            lanes[lane] = end.epoch();
            // A run that touched the next lane would be joined with it.
            lanes[lane + 1] = Math.min(end.offset(), LANE_WIDTH - 2);
        }
        List<ShareMemory.Stored> runs = new ArrayList<>();
        for (int lane = 0; lane < LANES; lane++) {
            if (lanes[lane] >= 0) {
                long first = FIRST_OFFSET + lane * LANE_WIDTH;
                runs.add(new ShareMemory.Stored(first, first + lanes[lane], RecordState.AVAILABLE.code(), 0));
            }
        }
        return runs;
    }

    private static long[] emptyLanes() {
        long[] lanes = new long[LANES];
        Arrays.fill(lanes, -1);
        return lanes;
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

    /** Returns {@link Stamp#NONE} if the runs have no stamp. */
    static Stamp among(List<ReadShareGroupStateResponseData.StateBatch> runs) {
        long[] lanes = emptyLanes();
        for (ReadShareGroupStateResponseData.StateBatch run : runs) {
            long lane = (run.firstOffset() - FIRST_OFFSET) / LANE_WIDTH;
            if (is(run) && lane < LANES) {
                lanes[(int) lane] = Math.max(lanes[(int) lane], (run.lastOffset() - FIRST_OFFSET) % LANE_WIDTH);
            }
        }
        List<EpochAndOffset> ends = new ArrayList<>();
        for (int lane = 1; lane < LANES; lane += 2) {
            if (lanes[lane] >= 0) {
                ends.add(new EpochAndOffset((int) lanes[lane], lanes[lane + 1]));
            }
        }
        ends.sort(Comparator.comparingInt(EpochAndOffset::epoch));
        return new Stamp((int) lanes[0], ends);
    }
}
