package io.tidemark.broker.net;

import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Charges one request to the quotas of its client. May be called on any thread.
 */
public interface Allowance {
    /** For a request to which no quota applies. */
    Allowance UNLIMITED = new Allowance() {};

    /** Charges the records of a Fetch response. Returns false, and charges nothing, if they must not be sent (U5.5). */
    default boolean takeFetched(int bytes) {
        return true;
    }

    /** Charges records that are sent in any case: to withhold acquired records would cost them a delivery (Q5.11). */
    default void chargeAcquired(int bytes) {}

    /**
     * Charges partitions that the request creates or deletes. Returns false, and charges nothing, if the change must
     * not be made (U5.7).
     */
    default boolean takePartitions(long partitions) {
        return true;
    }

    /** Starts to time work for the request on the calling thread. Returns the argument for {@link #workEnds}. */
    default long workBegins() {
        return 0;
    }

    /** Charges the time since {@link #workBegins} on this thread. */
    default void workEnds(long began) {}

    /**
     * Returns the response to send in place of the handler's: it has the throttle time of the request.
     *
     * @param response null if nothing is to be sent
     */
    default AbstractResponse settle(AbstractResponse response) {
        return response;
    }

    /** Names the quota that has throttled the request, such as "producer_byte_rate=1024 of client billing"; null if none has. */
    default String heldBy() {
        return null;
    }
}
