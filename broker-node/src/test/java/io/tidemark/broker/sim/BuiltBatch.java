package io.tidemark.broker.sim;

import io.tidemark.broker.partition.ClientBatch;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;

/** A batch that the simulation appends in the role of a coordinator. It ignores the outcome. */
class BuiltBatch implements ClientBatch {
    private final ByteBuffer bytes;
    private final BatchHeader header;

    BuiltBatch(ByteBuffer bytes) {
        this.bytes = bytes;
        this.header = BatchHeader.read(bytes, 0);
    }

    @Override
    public final BatchHeader header() {
        return header;
    }

    @Override
    public final ByteBuffer validated(TopicSettings settings, long baseOffset, int leaderEpoch) {
        BatchHeader.assign(bytes, 0, baseOffset, leaderEpoch);
        return bytes;
    }

    @Override
    public final void release() {}

    @Override
    public void answered(ErrorCode error, long baseOffset, long logStart, String message, RefusedException cause) {}
}
