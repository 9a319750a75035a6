package io.tidemark.broker.partition;

import io.tidemark.broker.latency.Stamps;
import io.tidemark.broker.storage.log.BatchHeader;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/** One batch as a client sent it, without final offsets. Its bytes stay valid until {@link #release}. */
public interface ClientBatch {
    /** The header as sent. */
    BatchHeader header();

    /**
     * Checks the records and returns the batch with this leader epoch and with offsets from {@code baseOffset} on.
     * Changes the batch in place if possible, and rebuilds it otherwise (R5.20-R5.23). Throws {@link RefusedException}
     * if the batch must not be appended.
     */
    ByteBuffer validated(TopicSettings settings, long baseOffset, int leaderEpoch);

    /** Returns the threads that must run {@link #validated}; null if it is quick enough for the loop. Never throws. */
    default Executor slowValidation(TopicSettings settings) {
        return null;
    }

    /**
     * Tells a duplicate the time with which the broker has stamped the stored batch, ms since 1970 (R5.31). Only called
     * for topics with LogAppendTime, before {@link #answered} and instead of {@link #validated}.
     */
    default void stampedBefore(long logAppendTimeMs) {}

    /** Returns the stamps that the partition fills in. Called once. Nobody reads those of a broker's own batch. */
    default Stamps stamps() {
        return new Stamps();
    }

    /** Releases the bytes. Called once, whatever the outcome. */
    void release();

    /**
     * Receives the outcome. Called once, on the partition loop.
     *
     * @param error of the replica, or NONE
     * @param baseOffset -1 on error
     * @param logStart -1 if unknown
     * @param cause set if the records were refused; has the error for the client
     */
    void answered(ErrorCode error, long baseOffset, long logStart, String message, RefusedException cause);

    /** Thrown if the records of a batch must not be appended. The cause is the error to send to the client. */
    final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public RefusedException(Throwable cause) {
            super(cause.getMessage(), cause);
        }
    }
}
