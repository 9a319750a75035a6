package io.tidemark.broker.storage.io;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Thrown if a file cannot be synced. The system reports that once and may drop the data it could not write, so even a
 * process that starts later on the same boot may find data missing.
 */
public final class LostWritesException extends IOException {
    private static final long serialVersionUID = 1L;

    public LostWritesException(Path file, IOException cause) {
        super(file + " cannot be synced: " + cause.getMessage(), cause);
    }
}
