package io.tidemark.broker.coordinator.share;

import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.core.replica.Fetch;
import io.tidemark.broker.core.share.ShareEffect;
import io.tidemark.broker.core.share.Stamp;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.ReadSink;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.storage.io.AbortedTransaction;
import io.tidemark.broker.storage.log.FileSlice;
import io.tidemark.model.metadata.ErrorCode;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * Gives a {@link ShareHost} and the classes that work for it access to the partition's log, the group's settings and
 * the stored state. It is valid while this broker leads without a break (Q3.11). Used on the partition loop only.
 *
 * @param epoch the leader epoch in which the access began
 */
record SharePlace(
        ShareContext context,
        ShareStates states,
        GroupConfigs configs,
        PartitionLoop loop,
        PartitionHost partition,
        int epoch,
        StateKey key) {
    /** The log is read in whichever leader epoch the partition has by then. */
    static final int CURRENT_EPOCH = -1;

    /** Reads the group's configuration at each use, so that a change applies at once (Q4.15). */
    QueueSettings settings() {
        return QueueSettings.of(configs.of(key.group()), context.settings());
    }

    /** The group reads below this offset (Q5.6). A copied partition hands out nothing. */
    long visibleEnd(QueueSettings settings) {
        if (partition.state().copy().copied()) {
            return 0;
        }
        return settings.committed()
                ? partition.stableOffset()
                : partition.replica().highWatermark();
    }

    /**
     * Returns the leader epoch for a request about the state. It is above those of all earlier leaders, and below those
     * of all later ones. It follows the epochs of reassignments, because a {@link StateSummary} may have named them.
     */
    int currentEpoch() {
        return partition.coordinator().leadsSince(epoch) ? partition.state().leaderEpoch() : epoch;
    }

    void askCoordinator(AbstractRequest request, Consumer<PeerOutcome> then) {
        states.ask(loop, SharePeers.Lane.STATE, key, request, then);
    }

    /** @param stampedEnd the stored stamp has the epochs that end at or below this offset; 0 to write them all */
    AbstractRequest writeRequest(int stateEpoch, ShareEffect.Write write, long stampedEnd) {
        Stamp stamp = Stamp.of(
                partition.replica().epochs(), stampedEnd, write.memory().end());
        return key.write(currentEpoch(), stateEpoch, write, stamp);
    }

    /** Returns a message about a request to the coordinator that has failed. */
    String trouble(String verb, Errors error) {
        return "its state cannot be " + verb + " (" + error + "); check the leader and the ISR of "
                + states.placeOf(key);
    }

    /** The outcome of {@link #read}. The receiver releases the slice, which is null if nothing was read. */
    record Chunk(ErrorCode error, FileSlice slice, boolean more, List<AbortedTransaction> aborted) {}

    /**
     * Reads as a consumer does, and at least one batch.
     *
     * @param loaded runs when a read that has waited for the store is worth repeating
     */
    void read(long offset, int maxBytes, boolean committed, Runnable loaded, Consumer<Chunk> then) {
        partition
                .reads()
                .read(
                        new Fetch.OfConsumer(CURRENT_EPOCH, offset, -1, committed),
                        maxBytes,
                        true,
                        new ChunkSink(loaded, then));
    }

    private record ChunkSink(Runnable loaded, Consumer<Chunk> then) implements ReadSink {
        @Override
        public Runnable awaitsStore(String limit) {
            return loaded;
        }

        @Override
        public boolean sendsAll() {
            return false;
        }

        @Override
        public void readCommitted(
                FileSlice slice,
                boolean more,
                long highWatermark,
                long stableOffset,
                long logStart,
                List<AbortedTransaction> aborted) {
            then.accept(new Chunk(ErrorCode.NONE, slice, more, aborted));
        }

        @Override
        public void diverges(int otherEpoch, long endOffset, long highWatermark, long logStart) {
            throw new IllegalStateException("a share group names no epoch from which it could diverge");
        }

        @Override
        public void refused(ErrorCode error, long highWatermark, long logStart) {
            then.accept(new Chunk(error, null, false, List.of()));
        }
    }
}
