package io.tidemark.broker.net.peer;

import org.apache.kafka.common.requests.AbstractRequest;

/**
 * A connection to another broker that sends requests in order. Once it has ended it is never reused. Every request gets
 * exactly one outcome. Called on the event loop only.
 */
public interface PeerLink {
    /** False once the connection has ended; it never becomes true again. */
    boolean usable();

    /** Sends a request in the version it was built for. The callback is never called from within this method. */
    void send(AbstractRequest request, PeerCallback callback);

    /**
     * Returns a number that grows while a response arrives in parts or waits for memory, which tells a slow link from a
     * silent one.
     */
    default long reads() {
        return 0;
    }

    /** Returns the limit for the response to the next fetch: at most {@code wanted}, and less if memory is scarce. */
    default int portion(int wanted) {
        return wanted;
    }

    /** True if the responses of this link and of others of its kind have nearly used up their memory. */
    default boolean tight() {
        return false;
    }

    /** Closes the connection; pending requests fail. */
    void close();
}
