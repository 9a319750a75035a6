package io.tidemark.server;

import com.google.common.collect.Lists;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.model.metadata.ClusterImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts of a broker. They register, start and receive images from the first to the last, and close from the last to
 * the first. An exception skips the remaining parts, so that no stop counts as clean after one of its steps has failed.
 * All parts are added before any other method is called.
 */
final class Parts {
    private final List<Part> all = new ArrayList<>();

    /** Appends a part, and returns it for the later parts that use it. */
    <P extends Part> P add(P part) {
        all.add(part);
        return part;
    }

    void register(Registry registry) {
        all.forEach(part -> part.register(registry));
    }

    /** Closes nothing after a failure: the owner of the broker does that. */
    void start() throws IOException, InterruptedException {
        for (Part part : all) {
            part.start();
        }
    }

    void onImage(ClusterImage image, Removal unknownTopics) {
        all.forEach(part -> part.onImage(image, unknownTopics));
    }

    void closeInOrder(Shutdown shutdown) throws IOException, InterruptedException {
        for (Part part : Lists.reverse(all)) {
            part.closeInOrder(shutdown);
        }
    }

    void closeAbruptly() {
        Lists.reverse(all).forEach(Part::close);
    }
}
