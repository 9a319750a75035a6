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
