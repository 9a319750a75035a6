package io.tidemark.broker.latency;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The things that a slow request can have waited for. The names in lower case are labels of metrics and JSON values. */
public enum Cause {
    /** A garbage collection stopped the process. */
    COLLECTION,
    /** An event loop waited for writes to a log. */
    WRITE,
    /** An event loop was due and did not run: its process was suspended, or others had the processors. */
    NO_PROCESSOR,
    /** An event loop computed. */
    BUSY,
    /** A log began a new segment. */
    ROLL,
    /** A log synced its own segment, for which acknowledgements waited. */
    SYNC,
    /** The journal wrote and synced a frame. */
    JOURNAL,
    /** Records far from the end of a log were loaded and verified. */
    COLD_READ,
    /** Records were loaded from the store of the cold tier, or waited for the broker's cache or quota first. */
    STORE,
    /** The high watermark waited for a follower. */
    FOLLOWER,
    /** The partition did other work first, such as the start of a leader epoch. */
    PARTITION,
    /** The coordinator of a group or transaction had not answered yet. */
    COORDINATOR,
    /** An earlier request of the same connection had to be answered first. */
    EARLIER_REQUEST,
    /** The socket took no more of the response. */
    CLIENT,
    /** A quota muted the connection. */
    QUOTA;

    /** True if such a stall of a follower makes its leaders wait. */
    public boolean delaysReplication() {
        return compareTo(JOURNAL) <= 0;
    }

    /** True if the cause lies with a client or its connection, and delays no other. */
    public boolean isOfOneClient() {
        return compareTo(EARLIER_REQUEST) >= 0;
    }

    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
