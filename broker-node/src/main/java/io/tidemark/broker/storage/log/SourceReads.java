package io.tidemark.broker.storage.log;

import io.tidemark.broker.storage.io.Gate;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs the reads of a {@link LogCopy} in the original log, one at a time, and reports their failures as
 * {@link CopySourceException}. Another thread can cancel them, because a read may hang in a failing disk.
 */
final class SourceReads {
    private enum State {
        IDLE,
        READING,
        GIVEN_UP
    }

    private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);

    <T> T run(Gate.Query<T> read) throws CopySourceException {
        try {
            advance(State.IDLE, State.READING);
            T result = read.get();
            advance(State.READING, State.IDLE);
            return result;
        } catch (IOException e) {
            throw new CopySourceException(e);
        }
    }

    private void advance(State from, State to) throws IOException {
        if (!state.compareAndSet(from, to)) {
            throw new IOException("the copy was given up");
        }
    }

    /** Fails the running read and all later ones. Returns true if one runs or has failed. */
    boolean giveUp() {
        return state.getAndSet(State.GIVEN_UP) == State.READING;
    }
}
