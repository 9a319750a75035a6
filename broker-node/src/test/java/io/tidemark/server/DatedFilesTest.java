package io.tidemark.server;

import static io.tidemark.server.StoredPartition.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.storage.log.Segment;
import io.tidemark.node.ClockFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on one machine meet the files that they have written under another clock (R3.18, G2.20). */
@Tag("cluster")
class DatedFilesTest {
    @TempDir
    Path root;

    private TieredCluster cluster;
    private BrokerCluster brokers;

    private void start(int count) throws IOException {
        cluster = new TieredCluster(root, count, Map.of());
        brokers = cluster.brokers();
    }

    @AfterEach
    void stop() {
        cluster.close();
        assertThat(brokers.fatal()).isEmpty();
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }

    /** Creates a topic with three segments of one record each. */
    private TopicPartition filled(String topic, Instant timestamp, Map<String, String> settings, Integer... replicas)
            throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas))).configs(settings)))
                .all()
                .get();
        brokers.awaitIsr(topic, 0, replicas.length);
        brokers.awaitSameMetadata();
        try (KafkaProducer<byte[], byte[]> producer = cluster.producer(Map.of())) {
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>(topic, 0, timestamp.toEpochMilli(), null, new byte[10_000]))
                        .get();
            }
        }
        return new TopicPartition(topic, 0);
    }

    private TopicPartition oldRecords(String topic, Integer... replicas) throws Exception {
        return filled(topic, inDays(-30), Map.of("internal.segment.bytes", "16384"), replicas);
    }

    private Path segment(int broker, TopicPartition partition, long base) {
        return brokers.directory(broker).resolve(partition.toString()).resolve(Segment.fileName(base));
    }

    private static void date(Path fileOrFolder, int days) throws IOException {
        try (Stream<Path> files = Files.walk(fileOrFolder)) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, FileTime.from(inDays(days)));
            }
        }
    }

    private long logStart(TopicPartition partition) {
        return cluster.offset(partition, OffsetSpec.earliest());
    }

    /** Starts a broker as the first time after 0.5, with a clock that has jumped ahead by eight days meanwhile. */
    private void restartAfterJump(int broker) throws IOException {
        brokers.stop(broker);
        Files.delete(brokers.directory(broker).resolve(ClockFile.OF_BROKER));
        date(brokers.directory(broker), -8);
        brokers.start(broker);
    }

    @Test
    void brokerWithoutAClockFileCountsNoJumpSinceItsLastWrite() throws Exception {
        start(1);
        TopicPartition kept = oldRecords("kept", 1);
        restartAfterJump(1);

        date(segment(1, kept, 0), -16);
        eventually(() -> assertThat(logStart(kept)).isPositive());
        TopicPartition brief = filled("brief", Instant.now(), Map.of("retention.ms", "1"), 1);
        eventually(() -> assertThat(logStart(brief)).isEqualTo(3));
        assertThat(logStart(kept)).isOne();
        assertThat(Scrape.get(brokers.healthPort(1), "/warnings").body()).contains("has jumped ahead by 8 d");
    }

    @Test
    void leaderThatKnowsOfNoJumpRespectsThatOfItsFollower() throws Exception {
        start(2);
        TopicPartition kept = oldRecords("kept", 1, 2);
        restartAfterJump(2);
        brokers.awaitIsr(kept.topic(), 0, 2);
        brokers.awaitSameMetadata();

        date(segment(2, kept, 0), -16);
        date(segment(1, kept, 1), -8);
        date(segment(1, kept, 0), -16);
        eventually(() -> assertThat(logStart(kept)).isPositive());
        assertThat(logStart(kept)).isOne();
    }

    @Test
    void controllerWithoutAClockFileCountsNoJumpSinceItsLastWrite() throws Exception {
        start(1);
        int id = brokers.quorum().voters().get(0).id();
        assertThat(brokers.quorum().server(id).clockWarning()).isEmpty();
        brokers.quorum().stop(id);
        Files.delete(brokers.quorum().directory(id).resolve(ClockFile.OF_CONTROLLER));
        date(brokers.quorum().directory(id), -8);
        brokers.quorum().startNode(id);

        assertThat(brokers.quorum().server(id).clockWarning().orElse("")).contains("has jumped ahead by 8 d");
    }

    @Test
    void segmentFromTheFutureArrivedNoLaterThanTheNextOneOrThanNow() throws Exception {
        start(1);
        TopicPartition ahead = oldRecords("ahead", 1);
        date(segment(1, ahead, 1), -8);
        date(segment(1, ahead, 2), 365);
        date(segment(1, ahead, 0), 365);

        eventually(() -> assertThat(logStart(ahead)).isEqualTo(2));
        assertThat(Files.getLastModifiedTime(segment(1, ahead, 2)).toInstant()).isBetween(inDays(-1), inDays(1));
    }
}
