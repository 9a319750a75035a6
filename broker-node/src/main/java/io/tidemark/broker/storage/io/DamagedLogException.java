package io.tidemark.broker.storage.io;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Thrown if the content of a file is not what was written, although the disk read it without an error. The disk is not
 * treated as failed: it continues to serve the other logs.
 */
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedLogException(Path segment, String damage) {
        super(segment + " is damaged: " + damage);
    }
}
