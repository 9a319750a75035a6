package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Gate;
import java.io.IOException;

/** A copy of a log has failed in reading the original, which says nothing about the disk of the copy. */
public final class CopySourceException extends IOException {
    private CopySourceException(IOException cause) {
        super(cause.getMessage(), cause);
    }

    static <T> T reading(Gate.Query<T> read) throws CopySourceException {
        try {
            return read.get();
        } catch (IOException e) {
            throw new CopySourceException(e);
        }
    }
}
