package io.tidemark.node;

import io.tidemark.model.MonoTime;

/**
 * The source of monotonic time for loops. Classes that only decide, such as a replica, receive the time as an argument.
 */
@FunctionalInterface
public interface MonoClock {
    MonoTime now();

    /** The clock of this process. */
    MonoClock SYSTEM = () -> new MonoTime(System.nanoTime() / 1_000_000);
}
