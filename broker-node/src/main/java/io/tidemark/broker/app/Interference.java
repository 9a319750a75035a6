package io.tidemark.broker.app;

import io.tidemark.broker.net.CallHandler;

/** Lets the code that has created a broker in its own process disturb it. No setting of a node leads here. */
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
