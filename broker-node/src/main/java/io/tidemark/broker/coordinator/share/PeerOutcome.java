package io.tidemark.broker.coordinator.share;

import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * The outcome of a request sent through {@link SharePeers} or {@link ShareStates}, reduced to one error, so that
 * callers treat a failed connection and an error in the response alike.
 *
 * @param error one of the errors in the response; NONE if it has none
 * @param response null if there is none
 */
record PeerOutcome(Errors error, AbstractResponse response) {
    static PeerOutcome of(AbstractResponse response) {
        Set<Errors> errors = response.errorCounts().keySet();
        // The share coordinator answers a request that it does not understand without any row.
        Errors error = errors.isEmpty()
                ? Errors.INVALID_REQUEST
                : Collections.max(errors, Comparator.comparing(one -> one != Errors.NONE));
        return new PeerOutcome(error, response);
    }

    boolean succeeded() {
        return error == Errors.NONE;
    }
}
