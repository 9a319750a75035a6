package io.tidemark.tool.mirror;

import java.io.IOException;

/** A command for a mirror cannot go on. The message is for the user, and names the remedy. */
public final class MirrorException extends IOException {
    private static final long serialVersionUID = 1L;

    public MirrorException(String message) {
        super(message);
    }
}
