package io.tidemark.broker.controllers.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.node.HttpProbe;
import io.tidemark.quorum.ratis.QuorumServer;
import io.tidemark.quorum.ratis.WrongRecords;
import io.tidemark.server.BrokerCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker loads a new image if a majority of the controllers differs from its own, and only then. */
@Tag("cluster")
class WrongImageTest {
    @TempDir
    private Path root;

    private BrokerCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new BrokerCluster(root, 3, 1, Map.of("health.port", "0"));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
        }
        assertThat(write()).isZero();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private long write() throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>("orders", "value")).get().offset();
        }
    }

    private void nudgeUntil(String what, Callable<Boolean> condition) {
        Awaitility.await(what).atMost(BrokerCluster.PATIENCE).until(() -> {
            WrongRecords.nudge(cluster.quorum().servers());
            return condition.call();
        });
    }

    private void awaitAgreement() {
        long index = cluster.quorum().leader().image().index();
        nudgeUntil("a stamp that agrees", () -> {
            var latest = cluster.check(1).trail().latest();
            return latest.own().index() > index && !latest.differs();
        });
    }

    private String page(String path) throws InterruptedException {
        return HttpProbe.ask(List.of(new QuorumVoter(1, "127.0.0.1", cluster.healthPort(1))), path)
                .get(0)
                .body();
    }

    @Test
    void wrongBrokerLoadsANewImageAndKeepsItsRecords() throws Exception {
        for (WrongRecords fault : WrongRecords.values()) {
            cluster.check(1).trail().misreadNext(fault);
            nudgeUntil("a new image", () -> cluster.check(1).loads() == fault.ordinal() + 1);
            awaitAgreement();
            assertThat(write()).isEqualTo(fault.ordinal() + 1);
        }
        assertThat(cluster.imageOf(1).configs(WrongRecords.RECORD.resource()))
                .doesNotContainKey(WrongRecords.RECORD.key());
        assertThat(page("/problems")).isEmpty();
        assertThat(page("/warnings")).contains("has loaded a new image");
        assertThat(page("/metrics")).contains("tidemark_server_metadata_repairs 2\n");
        assertThat(cluster.quorum().servers())
                .allMatch(server -> server.difference().isEmpty());
        assertThat(cluster.fatal()).isEmpty();
    }

    @Test
    void rightBrokerKeepsItsImageUnderAWrongActiveController() throws Exception {
        QuorumServer wrong = cluster.quorum().leader();
        WrongRecords.EXTRA_RECORD.plantIn(wrong);
        nudgeUntil("a successor", () -> wrong.difference().isPresent() && wrong.follows());
        awaitAgreement();

        assertThat(write()).isOne();
        assertThat(cluster.check(1).trail().mismatches()).isPositive();
        assertThat(cluster.check(1).loads()).isZero();
        assertThat(cluster.fatal()).isEmpty();
    }

    @Test
    void brokerEndsIfItsReplicaIsInAnEpochThatNeverWas() {
        MetadataRecord election = new MetadataRecord.PartitionChanged(
                cluster.partition("orders", 0).id(), 1, null, null, null, null, null, null, null, null, null);
        cluster.check(1).trail().misreadNext(entry -> WrongRecords.adding(entry, election));
        nudgeUntil("the end", () -> !cluster.fatal().isEmpty());
        assertThat(cluster.fatal().get(0)).contains("its replica of orders-0", "start this broker again");
    }
}
