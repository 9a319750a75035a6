package io.tidemark.common.store;

import java.io.IOException;

/** A call to a {@link Store} failed. The message is for the user: it names the file or store, and the remedy. */
public final class StoreException extends IOException {
    /** The failures that callers tell apart. */
    public enum Kind {
        /** The store exists, and the file does not. */
        NO_FILE,
        /** The directory or bucket does not exist. */
        NO_STORE,
        /** The store has no room left. */
        FULL,
        /** Credentials are missing or wrong, or lack a right. */
        DENIED,
        /** The store failed or did not answer in time. A later call may succeed. */
        UNAVAILABLE,
        /** The location, a setting or a name is wrong. */
        INVALID
    }

    private final Kind kind;

    public StoreException(Kind kind, String message) {
        this(kind, message, null);
    }

    public StoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public static StoreException noFile(Store store, String name) {
        return new StoreException(Kind.NO_FILE, "The file " + name + " is missing in " + store.location() + ".");
    }

    public Kind kind() {
        return kind;
    }
}
