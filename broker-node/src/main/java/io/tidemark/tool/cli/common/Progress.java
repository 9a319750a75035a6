package io.tidemark.tool.cli.common;

import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Shows a progress line on the standard error stream while a command waits, if that stream is a terminal. A timer
 * thread polls the text from the first second on, and {@link #close} erases the line.
 */
public final class Progress implements AutoCloseable {
    private static final String ERASE = "\r\u001b[K";

    private final Terminal terminal;
    private final Timer timer = new Timer("progress", true);
    private boolean shown;
    private boolean closed;

    public Progress(Terminal terminal, boolean wanted, Supplier<String> state) {
        this.terminal = terminal;
        long began = System.nanoTime();
        if (wanted && terminal.showsProgress()) {
            repeat(
                    1_000,
                    250,
                    () -> show(state.get() + " (" + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began) + " s)"));
        }
    }

    /** Shows the progress of work that can take hours. Without a terminal, as in a job's log, it prints whole lines. */
    public static Progress ofLongWork(Terminal terminal, Supplier<String> state) {
        Progress progress = new Progress(terminal, true, state);
        if (!terminal.showsProgress()) {
            progress.repeat(10_000, 30_000, () -> progress.note(state.get()));
        }
        return progress;
    }

    private void repeat(long firstMs, long everyMs, Runnable action) {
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

    /** Prints a line that stays, above the progress line. */
    public void note(String line) {
        above(() -> terminal.note(line));
    }

    /** Erases the progress line, and runs code that prints whole lines. */
    public synchronized void above(Runnable printing) {
        if (shown) {
            terminal.err().print(ERASE);
        }
        printing.run();
    }

    private synchronized void show(String line) {
        if (!closed) {
            shown = true;
            terminal.err().print(ERASE + line);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        timer.cancel();
        if (shown) {
            terminal.err().print(ERASE);
        }
    }
}
