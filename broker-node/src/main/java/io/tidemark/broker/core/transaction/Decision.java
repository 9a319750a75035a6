package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;

/** The result of the rules for one request in one state. */
sealed interface Decision {
    /** The request waits until the transaction has ended (T0.2). */
    Decision WAIT = new Wait();

    /** The request waits for an unused producer id. */
    Decision NEEDS_ID = new NeedsId();

    /** A leader's question is about partitions that the open transaction has already. */
    Decision CONTAINED = new Contained();

    /** The request is a retry of the one that has led to this state. */
    Decision REPEAT = new Unchanged(ErrorCode.NONE);

    record Wait() implements Decision {}

    record NeedsId() implements Decision {}

    record Contained() implements Decision {}

    /** The state stays as it is, and the answer has this error. */
    record Unchanged(ErrorCode error) implements Decision {}

    /** The request succeeds with this new state. */
    record Write(Transaction next) implements Decision {}

    /** The open transaction is aborted first, and the request waits for that (T2.7). */
    record Fence(Transaction aborted) implements Decision {}
}
