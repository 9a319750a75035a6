package io.tidemark.server;

import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.model.metadata.ClusterImage;
import java.io.IOException;

/**
 * A component of a broker with its life cycle, such as the storage, the network or the console. {@link Broker} creates
 * the parts, and calls these methods in the order in which they stand here. A part implements only those that it needs.
 */
interface Part {
    /** Adds this part's APIs, pages, metrics and jobs. All parts exist by then, and no client is connected. */
    default void register(Registry registry) {}

    /** May block: the parts after this one wait. An exception ends the start of the broker. */
    default void start() throws IOException, InterruptedException {}

    /**
     * Receives each image on the thread that follows the metadata, also before {@link #start}. Must not block.
     *
     * @param unknownTopics how to remove the logs whose topics the image does not contain
     */
    default void onImage(ClusterImage image, Removal unknownTopics) {}

    /** Closes this part during an orderly stop. The part may never have started. */
    default void closeInOrder(Shutdown shutdown) throws IOException, InterruptedException {
        close();
    }

    /** Frees threads, sockets and files, and stores nothing. An abrupt stop calls only this method. */
    default void close() {}

    /** Returns a part that only has to be closed. */
    static Part onClose(Runnable step) {
        return new Part() {
            @Override
            public void close() {
                step.run();
            }
        };
    }

    /** Returns a part that only takes one step of an orderly stop. */
    static Part onOrderlyClose(Runnable step) {
        return new Part() {
            @Override
            public void closeInOrder(Shutdown shutdown) {
                step.run();
            }
        };
    }
}
