package io.tidemark.broker.storage.io;

import java.io.IOException;
import java.nio.file.Path;

/** A segment has left its log since a {@code SealedLog} was taken. Nothing is wrong: the reader takes a new one. */
public final class LogChangedException extends IOException {
    private static final long serialVersionUID = 1L;

    public LogChangedException(Path segment) {
        super(segment + " is no longer part of its log");
    }
}
