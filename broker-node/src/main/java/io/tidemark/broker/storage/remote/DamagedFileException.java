package io.tidemark.broker.storage.remote;

import java.io.IOException;

/** The store has returned other bytes than were written. This never counts against a replica or a disk (H18). */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedFileException(RemoteName file, String damage) {
        super("the file " + file + " in the store is damaged: " + damage);
    }
}
