package io.tidemark.drill;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for conditions outside this process by polling. */
public final class Waiting {
    private static final long EVERY_MS = 10;

    private Waiting() {}

    /** Throws DrillException if the condition does not hold within {@code seconds}. */
    public static void until(String what, double seconds, BooleanSupplier condition) {
        if (!atMost(seconds, condition)) {
            throw new DrillException("waited " + seconds + " s for " + what);
        }
    }

    /** Like {@link #until} for a condition that asks a cluster: a DrillException counts as "not yet". */
    public static void untilAnswered(String what, double seconds, BooleanSupplier condition) {
        until(what, seconds, () -> {
            try {
                return condition.getAsBoolean();
            } catch (DrillException e) {
                // The broker may be starting or shutting down, and the next request may reach another one.
                return false;
            }
        });
    }

    /** Returns false if the condition does not hold within {@code seconds}. */
    public static boolean atMost(double seconds, BooleanSupplier condition) {
        long deadline = System.nanoTime() + (long) (seconds * 1e9);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(EVERY_MS));
        }
        return true;
    }

    /** Waits for a fixed time, to let a cluster settle or to measure it idle. */
    public static void seconds(double seconds) {
        long end = System.nanoTime() + (long) (seconds * 1e9);
        for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
