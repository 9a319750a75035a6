package io.tidemark.tool.cli.common;

import io.tidemark.node.ProgressLine;
import java.util.function.Supplier;

/** Shows a command's progress on the standard error stream, if that stream is a terminal. */
public final class Progress extends ProgressLine {
    private final Terminal terminal;

    public Progress(Terminal terminal, boolean wanted, Supplier<String> state) {
        super(terminal.err(), wanted && terminal.showsProgress(), state);
        this.terminal = terminal;
    }

    /** Shows the progress of work that can take hours. Without a terminal, as in a job's log, it prints whole lines. */
    public static Progress ofLongWork(Terminal terminal, Supplier<String> state) {
        Progress progress = new Progress(terminal, true, state);
        if (!terminal.showsProgress()) {
            progress.repeat(10_000, 30_000, () -> progress.note(state.get()));
        }
        return progress;
    }

    /** Prints a line that stays, above the progress line. */
    public void note(String line) {
        above(() -> terminal.note(line));
    }
}
