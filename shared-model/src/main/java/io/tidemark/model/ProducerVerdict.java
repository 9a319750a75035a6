package io.tidemark.model;

/** The verdict on a batch that a client wants to append, from the producer state of the log (R5.30-R5.32). */
public sealed interface ProducerVerdict {
    /** Also the verdict on a batch without a producer id. */
    ProducerVerdict FRESH = new Accept(false);

    /** The batch continues the producer's sequence, or the log knows nothing of the producer. */
    record Accept(boolean producerKnown) implements ProducerVerdict {}

    /**
     * R5.36: the log knows nothing of the producer, and its sequence does not begin with this batch. Either the log has
     * forgotten the producer, or this batch has overtaken the first.
     */
    record Midway(long producerId, short epoch, int firstSequence) implements ProducerVerdict {}

    /** R5.31: the log has the batch already, with these offsets and this largest timestamp (ms). */
    record Duplicate(long firstOffset, long lastOffset, long timestampMs) implements ProducerVerdict {}

    /** R5.32: the batch must not be appended. */
    sealed interface Refused extends ProducerVerdict {
        /** The reason of the refusal, for the client. */
        String message();
    }

    /** The batch neither continues the producer's sequence nor starts a new producer epoch at sequence 0. */
    record OutOfOrderSequence(long producerId, int expected, int actual) implements Refused {
        @Override
        public String message() {
            return "producer " + producerId + ": expected sequence " + expected + ", got " + actual;
        }
    }

    /** A newer incarnation of the producer has written to the log. */
    record InvalidEpoch(long producerId, short current, short actual) implements Refused {
        @Override
        public String message() {
            return "producer " + producerId + ": epoch " + actual + " is older than " + current;
        }
    }

    /** The batch is not transactional, and its producer has a transaction open from {@code firstOffset} on. */
    record TransactionOpen(long producerId, long firstOffset) implements Refused {
        @Override
        public String message() {
            return "producer " + producerId + ": the batch is not transactional, but a transaction is open at offset "
                    + firstOffset;
        }
    }
}
