package io.tidemark.cli;

import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Shows the state of long work in one line of a terminal, from its first second on. Prints nothing elsewhere. */
final class Progress implements AutoCloseable {
    private static final String ERASE = "\r\u001b[K";

    private final Terminal terminal;
    private final Timer timer = new Timer("progress", true);
    private boolean shown;
    private boolean closed;

    Progress(Terminal terminal, boolean wanted, Supplier<String> state) {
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
