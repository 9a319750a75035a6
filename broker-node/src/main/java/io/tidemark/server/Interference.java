package io.tidemark.server;

import io.tidemark.broker.net.CallHandler;

/**
 * The hooks with which {@link EmbeddedBroker} injects faults for tests: it intercepts requests and suppresses
 * heartbeats. No setting of a node enables them.
 */
interface Interference {
    Interference NONE = new Interference() {};

    default CallHandler around(CallHandler apis) {
        return apis;
    }

    /** True while the broker must send no heartbeat. */
    default boolean silent() {
        return false;
    }
}
