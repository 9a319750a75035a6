package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;

/** A partition leader's verdict on a marker (T3.6). */
public sealed interface MarkerVerdict {
    /** Append this marker, and answer when it is replicated. */
    record Write(Marker marker) implements MarkerVerdict {}

    /** The log has this marker or something later. Answer NONE when the log so far is replicated. */
    record Repeated() implements MarkerVerdict {}

    record Refused(ErrorCode error) implements MarkerVerdict {}
}
