package io.tidemark.broker.partition;

import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.Check;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A batch that this broker has built itself, so that its records need no check. */
final class OwnBatch implements ClientBatch {
    /** Stands for the base offset of a batch that may be appended anywhere. */
    static final long ANYWHERE = -1;

    private final long expectedOffset;
    private final Consumer<ErrorCode> then;
    private ByteBuffer bytes;
    private BatchHeader header;

    /** @param expectedOffset the partition fails if the batch would get another base offset */
    OwnBatch(ByteBuffer bytes, long expectedOffset, Consumer<ErrorCode> then) {
        this.expectedOffset = expectedOffset;
        this.then = then;
        replace(bytes);
    }

    /** Must not be called after {@link #validated}. */
    void replace(ByteBuffer other) {
        bytes = other;
        header = BatchHeader.read(other, other.position());
    }

    @Override
    public BatchHeader header() {
        return header;
    }

    @Override
    public ByteBuffer validated(TopicSettings settings, long baseOffset, int leaderEpoch) {
        Check.that(
                expectedOffset == ANYWHERE || expectedOffset == baseOffset,
                "a coordinator is the only writer of its log",
                expectedOffset,
                baseOffset);
        BatchHeader.assign(bytes, bytes.position(), baseOffset, leaderEpoch);
        return bytes;
    }

    @Override
    public void release() {
        // The bytes are garbage collected.
    }

    @Override
    public void answered(ErrorCode error, long baseOffset, long logStart, String message, RefusedException cause) {
        then.accept(error);
    }
}
