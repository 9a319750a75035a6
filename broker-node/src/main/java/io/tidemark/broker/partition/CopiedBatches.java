package io.tidemark.broker.partition;

import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.traffic.CopyRequest;
import io.tidemark.broker.storage.compaction.BatchBuilder;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.TopicSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;

/** The batches that a tool has sent for one copied partition (M9). Their bytes stay valid until {@link #release}. */
public interface CopiedBatches {
    /** Neighbouring batches of one leader epoch, as the log stores them. */
    record Run(ReplicaEvent.CopiedRun offsets, ByteBuffer bytes) {}

    /**
     * Returns the part of a batch from that offset on. An empty batch becomes a filler (M12): its transactional flag would
     * open a transaction whose marker the source may have removed.
     */
    static ByteBuffer rebuilt(BatchHeader header, ByteBuffer batch, long from) throws IOException {
        return header.count() == 0
                ? BatchBuilder.fillers(from, header.nextOffset(), header.leaderEpoch())
                : BatchBuilder.rest(batch, from);
    }

    CopyRequest.Span span();

    /** Returns the threads that must run {@link #validated}; null if it is quick enough for the loop. Never throws. */
    Executor slowValidation();

    /** Returns the batches inside the span. Throws {@link ClientBatch.RefusedException} if any of them is invalid. */
    List<Run> validated(TopicSettings settings);

    /** Releases the bytes. Called once, whatever the outcome. */
    void release();

    /** Receives the outcome, with the offset at which the tool continues. Called once, on the partition loop. */
    void answered(Errors error, long logEnd, String message);
}
