package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.Effect;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.work.Work;
import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Handles requests of clients that change the log of one partition: Produce and DeleteRecords. The replica knows each
 * waiting request by a token. Called on the partition loop only.
 */
public final class ClientWrites {
    private final OpenPartition partition;
    private final LogWriter writer;
    private final Map<Long, Append> appends = new HashMap<>();
    private final Map<Long, CopyAppend> copies = new HashMap<>();
    private final Map<Long, DeletionSink> deletions = new HashMap<>();

    ClientWrites(OpenPartition partition, LogWriter writer) {
        this.partition = partition;
        this.writer = writer;
    }

    /** R5.3, R5.20-R5.32: appends one batch of a producer. */
    public void produce(ClientBatch batch, short acks, long deadlineMs) {
        partition.work().add(new Append(partition, this, batch, acks, deadlineMs));
    }

    /** Appends the batches of a tool to a copied partition (M9). */
    public void copy(CopiedBatches batches, long deadlineMs) {
        partition.work().add(new CopyAppend(partition, this, writer, batches, deadlineMs));
    }

    /**
     * DeleteRecords (R3.26): deletes all records below {@code offset}; -1 stands for the high watermark.
     *
     * @param timeoutMs how long to wait for the other replicas before the request is answered with a timeout
     */
    public void deleteRecords(long offset, int timeoutMs, DeletionSink sink) {
        partition.work().add(new Work() {
            @Override
            public ReplicaEvent run() {
                // Only the source deletes mirrored records (M15). A restore does so whatever the cleanup.policy.
                if (partition.replica().leadsMirror()
                        || (partition.settings().onlyCompacted()
                                && !partition.replica().isBeingRestored())) {
                    sink.answered(ErrorCode.POLICY_VIOLATION, -1);
                    return null;
                }
                long token = partition.loop().nextToken();
                deletions.put(token, sink);
                return new ReplicaEvent.RecordsGivenUp(
                        token, offset, partition.loop().now().ms() + timeoutMs);
            }

            @Override
            public void refuse() {
                sink.answered(ErrorCode.KAFKA_STORAGE_ERROR, -1);
            }
        });
    }

    // ---- answers ----

    /** Number of appends that have not been answered yet. */
    public int waitingAppends() {
        return appends.size();
    }

    /** Number of DeleteRecords requests that have not been answered yet. */
    public int waitingDeletions() {
        return deletions.size();
    }

    /** Keeps the append until it is answered. Returns the token by which the replica knows it. */
    long waits(Append append) {
        long token = partition.loop().nextToken();
        appends.put(token, append);
        return token;
    }

    long waits(CopyAppend copy) {
        long token = partition.loop().nextToken();
        copies.put(token, copy);
        return token;
    }

    CopyAppend waitingCopy(long token) {
        return copies.get(token);
    }

    Append waiting(long token) {
        return appends.get(token);
    }

    void answer(Effect.ProduceAnswered answer) {
        Append append = appends.remove(answer.token());
        if (append != null) {
            append.answer(answer);
        } else {
            copies.remove(answer.token()).answer(answer);
        }
    }

    void answer(Effect.RecordsDeleted deleted) {
        deletions.remove(deleted.token()).answered(deleted.error(), deleted.lowWatermark());
    }

    void refuseAll() {
        List<Append> appending = new ArrayList<>(appends.values());
        appends.clear();
        appending.forEach(Append::refuse);
        List<CopyAppend> copying = new ArrayList<>(copies.values());
        copies.clear();
        copying.forEach(CopyAppend::fail);
        List<DeletionSink> deleting = new ArrayList<>(deletions.values());
        deletions.clear();
        deleting.forEach(sink -> sink.answered(ErrorCode.KAFKA_STORAGE_ERROR, -1));
    }
}
