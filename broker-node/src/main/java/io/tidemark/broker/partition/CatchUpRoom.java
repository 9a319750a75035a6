package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.storage.directory.DiskRoom;
import io.tidemark.broker.storage.directory.RoomPromise;
import io.tidemark.model.Quantities;
import java.util.List;

/**
 * Keeps a follower outside the ISR from filling its disk: the records of a fetch response (an answer) are appended only
 * if disk space can be set aside for them (D13). Called on the partition loop only.
 *
 * <pre>
 *   a new replica, or one whose log was empty   needs room for the whole rest of the leader's log
 *   any other                                   needs room for each answer; its retention may free more meanwhile
 *   the same, with an answer that catches up    may use half of the reserve, so that it returns to the ISR
 * </pre>
 *
 * A replica that waits still fetches now and then, and drops the records: the answer may raise its log start offset.
 */
final class CatchUpRoom {
    /** Time between two checks of the room. */
    private static final long CHECK_MS = 1_000;

    private static final long FETCH_ANYWAY_MS = 10_000;

    private final OpenPartition partition;
    /** Null unless the replica has got records outside the ISR since it began to follow. */
    private RoomPromise promise;
    /** True from an answer for an empty log until the replica is in the ISR. */
    private boolean beganEmpty;
    /** The bytes that the replica waits for; 0 if it does not wait. */
    private long needed;

    /** The loop's time when records were last dropped for lack of room. */
    private long refusedMs;

    CatchUpRoom(OpenPartition partition) {
        this.partition = partition;
    }

    /**
     * Returns false if the records of the answer must be dropped.
     *
     * @param backlog the bytes of the leader's log that follow the answer; 0 if unknown
     */
    boolean admits(ReplicaEvent.FetchAnswered answer, int bytes, long backlog) {
        if (!partition.replica().role().fetchMayWait()) {
            beganEmpty = false;
            release();
            return true;
        }
        List<ReplicaEvent.FetchedBatch> batches = answer.batches();
        if (batches.isEmpty()) {
            if (partition.replica().logEnd() >= answer.highWatermark() && answer.highWatermark() >= 0) {
                release();
            }
            return true;
        }
        DiskRoom room = partition.directory().room();
        if (promise == null || promise.room() != room) {
            release();
            promise = new RoomPromise(room);
        }
        beganEmpty |= partition.log().sizeInBytes() == 0;
        boolean whole = beganEmpty || partition.replica().isBeingAdded();
        long wanted = whole ? bytes + backlog : bytes;
        if (promise.hold(wanted)
                || !whole
                        && batches.getLast().lastOffset() + 1 >= answer.highWatermark()
                        && promise.holdIntoReserve(bytes)) {
            stopWaiting();
            return true;
        }
        if (needed == 0) {
            partition
                    .loop()
                    .log(
                            partition.name(),
                            () -> "waits for room to copy " + Quantities.bytes(wanted) + ": "
                                    + partition.directory().path()
                                    + " would reach its reserve; make room there, or reassign the partition");
        }
        needed = wanted;
        refusedMs = partition.loop().now().ms();
        room.waiting().put(partition.id(), wanted);
        return false;
    }

    /**
     * Returns the task that counts the bytes of the last answer, unless they were dropped, and then runs
     * {@code written}.
     */
    Runnable counting(int bytes, Runnable written) {
        RoomPromise charged = promise;
        return charged == null || needed > 0
                ? written
                : () -> {
                    charged.wrote(bytes);
                    written.run();
                };
    }

    /** True if the next fetch would be in vain. */
    boolean waits() {
        return needed > 0
                && partition.replica().role().fetchMayWait()
                && partition.loop().now().ms() - refusedMs < FETCH_ANYWAY_MS
                && needed > partition.directory().room().roomForCopies();
    }

    /**
     * Returns the time of the next check. It is the same for all calls within a period, so that timers do not add up.
     */
    long nextCheckMs() {
        return (Math.floorDiv(partition.loop().now().ms(), CHECK_MS) + 1) * CHECK_MS;
    }

    /** Gives up the promised room, and the wait for it. */
    void release() {
        if (promise != null) {
            stopWaiting();
            promise.release();
            promise = null;
        }
    }

    private void stopWaiting() {
        if (needed > 0) {
            needed = 0;
            promise.room().waiting().remove(partition.id());
        }
    }
}
