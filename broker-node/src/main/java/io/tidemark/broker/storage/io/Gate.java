package io.tidemark.broker.storage.io;

import java.io.IOException;

/** Lets calls of a disk pass, or refuses them. */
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
