package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.server.ProcessCluster;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The last release runs a secured cluster in three racks, whose plain, transactional and compacted records go to a cold tier.
 * It makes a backup, and a twin mirrors the cluster over TLS. While the clients write, both clusters are upgraded, go back, and
 * are upgraded again. In the end the twin takes over, and a new cluster restores the release's backup.
 */
@Tag("long")
class UpgradeWithAllFeaturesTest {
    private static final String ONE_COPY = " --replication-factor 1 --config min.insync.replicas=1 --no-acls";
    private static final List<String> TIERED = List.of(UpgradeLoad.PLAIN, UpgradeLoad.COMPACTED);

    @TempDir
    Path data;

    @Test
    void allFeaturesOutlastTheUpgradeAndTheWayBack() throws Exception {
        Release release = Release.require(Release.LAST, data);
        Path backups = data.resolve("backups");
        Path folder = Files.createDirectory(data.resolve("east"));
        UpgradeLoad.Promises backedUp;
        try (ProcessCluster east = ProcessCluster.of(folder, inThreeRacks(), settings("east"));
                ProcessCluster west = ProcessCluster.ofOneBroker(data.resolve("west"), settings("west"))) {
            UpgradeLogins logins = UpgradeLogins.secure(east, folder, release);
            west.succeeds("format", release);
            west.succeeds("up", release);
            Path source = data.resolve("east.properties");
            SecretFile.write(source, Maps.transformValues(logins.of("admin"), Object::toString));
            try (Upgrade ofEast = new Upgrade(east, logins.of("admin"));
                    Upgrade ofWest = new Upgrade(west, connection(west));
                    UpgradeLoad load = new UpgradeLoad(logins.of("shop"))) {
                ofEast.admin.createTopics(topics()).all().get();
                west.tidemark("mirror start east --no-acls --from " + source, release);
                load.startWrites();
                load.startTransactions();
                Callable<?> commit = load.openTransaction();
                checkWithColdRecords(load, ofEast.admin);
                backedUp = load.whilePaused(() -> {
                    east.tidemark("backup create " + backups, release);
                    return load.promises();
                });

                // The twin is older than two of its source's brokers, and then newer than the third.
                ofEast.upgrade(1);
                load.check();
                ofEast.upgrade(2);
                ofWest.upgrade(1);
                checkWithColdRecords(load, ofEast.admin);
                ofEast.upgrade(3);
                checkWithColdRecords(load, ofEast.admin);

                // The release reads what this build has written, compacted and uploaded.
                for (int machine = 1; machine <= 3; machine++) {
                    ofEast.goBack(machine, release);
                }
                ofWest.goBack(1, release);
                checkWithColdRecords(load, ofEast.admin);

                for (int machine = 1; machine <= 3; machine++) {
                    ofEast.upgrade(machine);
                }
                ofWest.upgrade(1);
                ofEast.raise();
                ofWest.raise();
                commit.call();
                checkWithColdRecords(load, ofEast.admin);

                load.stop();
                east.succeeds("racks");
                east.tidemark("tier verify");
                west.tidemark("mirror status east --wait 120");
                west.tidemark("mirror switch east --admin " + source);
                load.promises().checkCopy(connection(west));
                west.tidemark("tier verify");
            }
        }
        try (ProcessCluster north = ProcessCluster.ofOneBroker(data.resolve("north"), settings("north"))) {
            north.succeeds("format");
            north.succeeds("up");
            north.tidemark("backup restore " + backups + ONE_COPY);
            backedUp.checkCopy(connection(north));
        }
    }

    /** Each machine is a rack, and a record commits only in two of them. */
    private static List<String> inThreeRacks() throws IOException {
        List<String> lines = ProcessCluster.onFreePorts();
        lines.replaceAll(line -> line.replaceFirst("^(?:10)?(\\d)\\s.*", "$0 broker.rack=rack-$1"));
        lines.add("set controller " + RackSettings.MIN + "=2");
        return lines;
    }

    private String[] settings(String cluster) throws IOException {
        return new String[] {
            Upgrade.COMPACTS_SOON,
            "set broker remote.log.storage.url="
                    + Files.createDirectory(data.resolve(cluster + "-store")).toUri(),
            "set broker log.retention.check.interval.ms=500",
            "set broker remote.log.manager.task.interval.ms=500"
        };
    }

    private static List<NewTopic> topics() {
        List<NewTopic> topics = UpgradeLoad.topics();
        for (NewTopic topic : topics) {
            if (TIERED.contains(topic.name())) {
                Map<String, String> configs = new HashMap<>(Objects.requireNonNullElse(topic.configs(), Map.of()));
                configs.putAll(
                        Map.of("remote.storage.enable", "true", "segment.ms", "3000", "local.retention.ms", "1000"));
                topic.configs(configs);
            }
        }
        return topics;
    }

    private static Map<String, Object> connection(ProcessCluster cluster) {
        return Map.of("bootstrap.servers", cluster.bootstrap());
    }

    /** Waits until the records that are there now have left the leaders' disks, and reads all, also after a compaction. */
    private static void checkWithColdRecords(UpgradeLoad load, Admin admin) throws Exception {
        load.awaitProgress();
        Map<TopicPartition, Long> ends = offsets(admin, OffsetSpec.latest());
        Awaitility.await("local log start offsets of at least " + ends)
                .atMost(ProcessCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(offsets(admin, OffsetSpec.earliestLocal()))
                        .allSatisfy(
                                (partition, start) -> assertThat(start).isGreaterThanOrEqualTo(ends.get(partition))));
        load.awaitCompaction();
        load.check();
    }

    private static Map<TopicPartition, Long> offsets(Admin admin, OffsetSpec spec) throws Exception {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        for (String topic : TIERED) {
            for (int partition = 0; partition < UpgradeLoad.PARTITIONS; partition++) {
                wanted.put(new TopicPartition(topic, partition), spec);
            }
        }
        return Maps.transformValues(admin.listOffsets(wanted).all().get(), ListOffsetsResultInfo::offset);
    }
}
