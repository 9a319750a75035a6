package io.tidemark.tool.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.TieredCluster;
import io.tidemark.tool.backup.restore.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors and restores tiered topics between two clusters, each with its own store. */
@Tag("long")
class TieredCopiesTest {
    @TempDir
    static Path root;

    private static TieredCluster eastCluster;
    private static TieredCluster westCluster;
    private static Shell east;
    private static Shell west;

    @BeforeAll
    static void start() throws IOException {
        Map<String, String> alone = Map.of("offsets.topic.replication.factor", "1");
        eastCluster = new TieredCluster(root.resolve("east"), 1, alone);
        westCluster = new TieredCluster(root.resolve("west"), 2, alone);
        east = Shell.of(eastCluster.brokers());
        west = Shell.of(westCluster.brokers());
    }

    @AfterAll
    static void stop() {
        westCluster.close();
        eastCluster.close();
        assertThat(eastCluster.brokers().fatal()).isEmpty();
        assertThat(westCluster.brokers().fatal()).isEmpty();
    }

    private static Path file(TieredCluster cluster) throws IOException {
        return Files.writeString(
                cluster.store().resolveSibling("client.properties"),
                "bootstrap.servers=" + cluster.brokers().bootstrap());
    }

    private static TopicPartition mirror(String name) throws IOException {
        TopicPartition partition = eastCluster.create(name, Map.of(), 1);
        eastCluster.produce(partition, 50);
        west.run(
                0,
                "mirror start " + name + " --replication-factor 1 --topics " + name
                        + " --config remote.storage.enable=true --config local.retention.ms=200 --from",
                file(eastCluster));
        westCluster.brokers().awaitSameMetadata();
        west.run(0, "mirror status --wait 30 " + name);
        return partition;
    }

    private static void moveToOtherBroker(TopicPartition partition) {
        int other = 3 - westCluster.brokers().partition(partition.topic(), 0).leader();
        westCluster.moveTo(other, partition);
    }

    @Test
    void copyIsTieredAndGoesOnAtANewReplica() throws Exception {
        TopicPartition partition = mirror("copied");
        westCluster.awaitCold(partition, 50);

        moveToOtherBroker(partition);
        westCluster.awaitCold(partition, eastCluster.produce(partition, 50));
        west.run(0, "mirror switch copied --admin", file(eastCluster));

        assertThat(westCluster.produce(partition, 10)).isEqualTo(110);
        westCluster.assertReads(partition, 0, 110);
    }

    @Test
    void rewindBelowTheRemoteEndCopiesTheTopicAnew() throws IOException {
        TopicPartition partition = mirror("forked");
        west.run(0, "mirror switch forked --force --yes");
        eastCluster.awaitCold(partition, eastCluster.produce(partition, 20));
        westCluster.produce(partition, 5);

        assertThat(east.run(0, "mirror rejoin forked --after forked --yes --from", file(westCluster))
                        .out())
                .contains("forked is copied anew");

        east.run(0, "mirror verify forked");
        eastCluster.assertReads(partition, 0, 55);
        eastCluster.assertReads(new TopicPartition("forked.before-rewind", 0), 0, 70);
    }

    @Test
    void restoredTopicIsTieredAlthoughItsRetentionRests() throws Exception {
        TopicPartition partition = eastCluster.create("saved", Map.of(), 1);
        eastCluster.awaitCold(partition, eastCluster.produce(partition, 100));
        Path backup = Files.createDirectory(root.resolve("backup"));
        east.run(0, "backup create", backup);

        west.run(0, "backup restore --topic saved", backup);

        westCluster.brokers().awaitSameMetadata();
        westCluster.awaitCold(partition, 100);
        moveToOtherBroker(partition);
        westCluster.assertReads(partition, 0, westCluster.produce(partition, 10));
    }
}
