package io.tidemark.cli.common;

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
            timer.schedule(
                    new TimerTask() {
                        @Override
                        public void run() {
                            show(state.get() + " (" + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began)
                                    + " s)");
                        }
                    },
                    1_000,
                    250);
        }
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
