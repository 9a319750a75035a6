package io.tidemark.released;

import static io.tidemark.broker.app.StoredLog.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.app.StoredLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.serialization.StringSerializer;

/** A topic that only a release writes and compacts. Its tombstone and markers must go, but not before level 4 (G1.30). */
final class UpgradeErasure {
    private static final String NAME = "erased";

    static final NewTopic TOPIC = new NewTopic(NAME, 1, (short) 3)
            .configs(Map.of(
                    "cleanup.policy", "compact",
                    "segment.ms", "1000",
                    "min.cleanable.dirty.ratio", "0.01",
                    "delete.retention.ms", "0"));

    private final List<StoredLog> replicas;

    /** @param cluster the folder with the directories of the nodes */
    UpgradeErasure(Path cluster) {
        this.replicas = IntStream.rangeClosed(1, 3)
                .mapToObj(broker -> new StoredLog(cluster.resolve("broker-" + broker + "/" + NAME + "-0")))
                .toList();
    }

    /** Commits two keys, aborts a change of one, and commits the deletion of the other. */
    void write(Map<String, Object> client) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("transactional.id", NAME);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(NAME, "kept", "committed"));
            producer.send(new ProducerRecord<>(NAME, "person", "secret"));
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(NAME, "kept", "aborted"));
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(NAME, "person", null));
            producer.commitTransaction();
        }
    }

    /** Waits until the replicas are compacted as the release leaves them. */
    void awaitTombstoneAndMarkers() throws IOException {
        for (StoredLog log : replicas) {
            eventually(() -> assertThat(log.records())
                    .as("%s", log)
                    .containsExactly("kept=committed", "marker", "marker", "person=null", "marker"));
            assertThat(log.directory().resolve("settled-checkpoint")).doesNotExist();
        }
    }

    /** The last marker of a producer stays until that producer expires (G1.14). */
    void awaitRemoval() throws IOException {
        for (StoredLog log : replicas) {
            eventually(() -> assertThat(log.records()).as("%s", log).containsExactly("kept=committed", "marker"));
            assertThat(log.batches()).filteredOn(RecordBatch::isTransactional).allMatch(RecordBatch::isControlBatch);
        }
    }
}
