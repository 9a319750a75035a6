package io.tidemark.broker.storage.io;

import java.io.IOException;

/**
 * Wraps blocking disk operations, so that they can be watched and refused. {@link DiskGuard} does both; {@link #OPEN}
 * just runs them.
 */
public interface Gate {
    Gate OPEN = Query::get;

    interface Query<T> {
        T get() throws IOException;
    }

    interface Action {
        void run() throws IOException;
    }

    <T> T get(Query<T> query) throws IOException;

    default void run(Action action) throws IOException {
        get(() -> {
            action.run();
            return null;
        });
    }
}
