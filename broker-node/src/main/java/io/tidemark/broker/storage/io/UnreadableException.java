package io.tidemark.broker.storage.io;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if the device cannot read a part of a file. The batches there count as damaged; the rest may be sound (G3.3). */
public final class UnreadableException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnreadableException(Path file, IOException cause) {
        super(file + " cannot be read: " + cause.getMessage(), cause);
    }
}
