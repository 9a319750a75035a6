package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A broker whose loop runs ahead of the threads that create folders. */
abstract class PendingFolders extends HandDrivenBroker {
    /** More turns than a large topic needs to take up its roles. */
    private static final int TURNS = 300;

    TopicState withoutFolders(String name, int count) {
        TopicState topic = create(name, count);
        publishToLoop();
        return topic;
    }

    /** Publishes the metadata and lets only the loop work. */
    void publishToLoop() {
        publisher.publish(quorum.get());
        for (int i = 0; i < TURNS; i++) {
            turn();
        }
    }

    /** Runs turns and one task of the pool after each, until the condition holds. */
    void workUntil(BooleanSupplier done) {
        for (int i = 0; i < 10_000 && !done.getAsBoolean(); i++) {
            turn();
            if (!done.getAsBoolean() && !blocking.isEmpty()) {
                blocking.remove().run();
            }
        }
        assertThat(done.getAsBoolean()).as("the work has ended").isTrue();
    }

    PartitionHost host(TopicState topic, int partition) {
        return loop.host(new PartitionId(topic.id(), partition));
    }

    Path data() {
        return root.resolve("data-1false");
    }

    List<String> folders(String topic) throws IOException {
        try (Stream<Path> all = Files.list(data())) {
            return all.map(folder -> folder.getFileName().toString())
                    .filter(name -> name.startsWith(topic))
                    .toList();
        }
    }
}
