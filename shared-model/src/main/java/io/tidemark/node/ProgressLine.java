package io.tidemark.node;

import java.io.PrintStream;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Shows one changing line on a terminal while a command works. A timer thread polls the text from the first second on,
 * and {@link #close} erases the line.
 */
public class ProgressLine implements AutoCloseable {
    private static final String ERASE = "\r\u001b[K";

    private final PrintStream err;
    private final Timer timer = new Timer("progress", true);
    private boolean shown;
    private boolean closed;

    /** @param wanted false to show nothing, as for a stream that is no terminal */
    @SuppressWarnings("this-escape")
    public ProgressLine(PrintStream err, boolean wanted, Supplier<String> state) {
        this.err = err;
        long began = System.nanoTime();
        if (wanted) {
            repeat(
                    1_000,
                    250,
                    () -> show(state.get() + " (" + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began) + " s)"));
        }
    }

    /** Runs the action on the timer's thread until {@link #close}. */
    protected final void repeat(long firstMs, long everyMs, Runnable action) {
        timer.schedule(
                new TimerTask() {
                    @Override
                    public void run() {
                        action.run();
                    }
                },
                firstMs,
                everyMs);
    }

    /** Erases the line, and runs code that prints whole lines. */
    public final synchronized void above(Runnable printing) {
        if (shown) {
            err.print(ERASE);
        }
        printing.run();
    }

    private synchronized void show(String line) {
        if (!closed) {
            shown = true;
            err.print(ERASE + line);
        }
    }

    @Override
    public final synchronized void close() {
        closed = true;
        timer.cancel();
        if (shown) {
            err.print(ERASE);
            shown = false;
        }
    }
}
