package io.tidemark.tool.backup.tier;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.EndMarker;
import io.tidemark.broker.storage.log.ProducerStates;
import io.tidemark.broker.storage.remote.Footer;
import io.tidemark.broker.storage.remote.RemoteFiles;
import io.tidemark.broker.storage.remote.RemoteObject;
import io.tidemark.model.EpochHistory;
import io.tidemark.model.metadata.TierPointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** The producers and leader epochs at a partition's remote end, as the batches of its objects show them (H24). */
record ReplayedEnd(ProducerStates producers, EpochHistory epochs) {
    /** A replay of months must forget idle producers. It waits longer than the default of a day, which a cluster may have raised. */
    private static final long PRODUCER_EXPIRY_MS = TimeUnit.DAYS.toMillis(7);

    /** The replay's time follows the timestamps, but by at most this for each object: one producer's clock may be wrong. */
    private static final long LONGEST_STEP_MS = TimeUnit.DAYS.toMillis(1);

    /**
     * Reads all objects, and passes over their damaged blocks. Lost batches may have had the markers of open transactions,
     * so those count as ended until their producers write again. Blocks.
     */
    static ReplayedEnd of(RemoteFiles files, List<RemoteObject> objects, TierPointer pointer, LongConsumer bytesRead)
            throws IOException {
        ProducerStates producers = new ProducerStates();
        EpochHistory epochs = EpochHistory.EMPTY;
        long readTo = -1;
        long newestMs = 0;
        long passedMs = 0;
        for (RemoteObject object : objects) {
            for (Footer.Block block : files.footer(object).blocks()) {
                ByteBuffer batches = StoredPartition.unlessLost(() -> files.block(object, block));
                if (batches != null) {
                    if (readTo < block.first()) {
                        producers.closeDeletedTransactions(block.first(), block.first());
                    }
                    epochs = replay(batches, producers, epochs);
                    readTo = block.end();
                }
            }
            passedMs += Math.min(LONGEST_STEP_MS, Math.max(newestMs, object.maxTimestamp()) - newestMs);
            newestMs = Math.max(newestMs, object.maxTimestamp());
            producers.expire(ProducerStates.Search.at(passedMs), PRODUCER_EXPIRY_MS);
            bytesRead.accept(object.bytes());
        }
        long end = pointer.remoteEnd();
        producers.closeDeletedTransactions(
                readTo < end ? end : pointer.settlement().forgottenBelow(), end);
        if (pointer.lastEpoch() >= 0 && epochs.epochAt(end - 1) != pointer.lastEpoch()) {
            if (readTo == end) {
                throw new IOException(
                        "its last object has the leader epoch " + epochs.latestEpoch() + ", but the metadata says "
                                + pointer.lastEpoch() + "; put the manifest back from a copy of the store");
            }
            epochs = epochs.assign(pointer.lastEpoch(), end - 1);
        }
        return new ReplayedEnd(producers, epochs);
    }

    private static EpochHistory replay(ByteBuffer batches, ProducerStates producers, EpochHistory before) {
        EpochHistory epochs = before;
        for (int at = batches.position(); at < batches.limit(); ) {
            BatchHeader batch = BatchHeader.read(batches, at);
            producers.append(batch, EndMarker.of(batch, batches, at));
            if (batch.leaderEpoch() > epochs.latestEpoch()) {
                epochs = epochs.assign(batch.leaderEpoch(), batch.baseOffset());
            }
            at += batch.sizeInBytes();
        }
        return epochs;
    }
}
