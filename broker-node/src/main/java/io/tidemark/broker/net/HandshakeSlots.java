package io.tidemark.broker.net;

import java.util.ArrayDeque;

/**
 * Lets only some TLS handshakes of an event loop compute at once; the others wait in order (U1.7). A thousand clients
 * that return after a restart then do not delay those that are being served. Called on the event loop only.
 */
final class HandshakeSlots {
    private static final int MOST_OF_A_LOOP = 32;

    /** A handshake holds buffers, so many loops divide this number. */
    private static final int MOST_OF_ALL = 256;

    private final int slots;

    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int taken;

    HandshakeSlots(int loops) {
        this.slots = Math.max(1, Math.min(MOST_OF_A_LOOP, MOST_OF_ALL / loops));
    }

    /** Runs {@code handshake} now or when a slot is free. It must cause one {@link #release}. */
    void take(Runnable handshake) {
        if (taken < slots) {
            taken++;
            handshake.run();
        } else {
            waiting.add(handshake);
        }
    }

    void release() {
        Runnable next = waiting.poll();
        if (next == null) {
            taken--;
        } else {
            next.run();
        }
    }
}
