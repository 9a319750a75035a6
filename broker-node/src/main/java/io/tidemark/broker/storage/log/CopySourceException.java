package io.tidemark.broker.storage.log;

import java.io.IOException;

/** A copy of a log has failed in reading the original, which says nothing about the disk of the copy. */
public final class CopySourceException extends IOException {
    CopySourceException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
