package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.broker.app.NodeClasses;
import io.tidemark.broker.app.ProcessCluster;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.node.OwnAdmin;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;

/** Gives broker 3 a second disk beside the directory that the release has written. */
final class UpgradeDisks implements AutoCloseable {
    private static final int BROKER = 3;

    private final ProcessCluster cluster;
    private final Path data;
    private final Path first;
    private final Path second;
    private final Path output;
    private final String identity;
    private Process broker;

    UpgradeDisks(ProcessCluster cluster, Path data) throws IOException {
        this.cluster = cluster;
        this.data = data;
        this.first = data.resolve("cluster/broker-" + BROKER);
        this.second = Files.createDirectory(data.resolve("second-disk"));
        this.output = data.resolve("two-disks.out");
        this.identity = Files.readString(first.resolve(DirectoryIdentity.FILE));
    }

    void secondIsRefused() throws Exception {
        restartWithBoth();
        assertThat(broker.waitFor(ProcessCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(broker.exitValue()).isOne();
        assertThat(output).content().contains("several or cordoned log.dirs", "tidemark.metadata.level=4");
        assertUnchanged();
        cluster.succeeds("start " + BROKER);
    }

    /** Adds the disk, and moves the logs of the clients' topics to it. */
    void secondTakesOver(Upgrade upgrade) throws Exception {
        assertUnchanged();
        restartWithBoth();
        await().atMost(ProcessCluster.PATIENCE)
                .untilAsserted(() -> assertThat(output).content().contains("TIDEMARK READY"));
        assertThat(second).isEmptyDirectory();
        assertThat(first.resolve(DirectoryIdentity.FILE))
                .hasContent(identity.replace("format.version=1", "format.version=2"));
        Admin admin = upgrade.admin;
        new OwnAdmin(admin)
                .setForBroker(BROKER, OwnResource.DISK_FORMAT, second)
                .get();
        Set<TopicPartition> logs = logsIn(first, admin);
        assertThat(logs).contains(new TopicPartition(UpgradeLoad.PLAIN, 0));
        Map<TopicPartitionReplica, String> moves = logs.stream()
                .collect(Collectors.toMap(
                        log -> new TopicPartitionReplica(log.topic(), log.partition(), BROKER),
                        log -> second.toString()));
        admin.alterReplicaLogDirs(moves).all().get();
        await().atMost(ProcessCluster.PATIENCE)
                .untilAsserted(() -> assertThat(logsIn(first, admin)).isEmpty());
        assertThat(logsIn(second, admin)).isEqualTo(logs);
        upgrade.awaitPreferredLeaders();
    }

    private void assertUnchanged() {
        assertThat(first.resolve(DirectoryIdentity.FILE)).hasContent(identity);
        assertThat(second).isEmptyDirectory();
    }

    private static Set<TopicPartition> logsIn(Path directory, Admin admin) throws Exception {
        return admin
                .describeLogDirs(List.of(BROKER))
                .allDescriptions()
                .get()
                .get(BROKER)
                .get(directory.toString())
                .replicaInfos()
                .keySet()
                .stream()
                .filter(log -> !log.topic().startsWith("__"))
                .collect(Collectors.toSet());
    }

    /** The inventory stays as it is, because the scripts of the release read it too. */
    private void restartWithBoth() throws Exception {
        cluster.succeeds("stop " + BROKER + " --force");
        Path usual = data.resolve("cluster/config/node-" + BROKER + ".properties");
        Path file = usual.resolveSibling("two-disks.properties");
        SecretFile.write(
                file, Files.readString(usual).replace("log.dirs=" + first, "log.dirs=" + first + "," + second));
        ProcessBuilder builder = new ProcessBuilder("../scripts/tidemark.sh", "start", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(NodeClasses.environment());
        builder.environment().put("LOG_DIR", data.resolve("two-disks-logs").toString());
        broker = builder.start();
    }

    @Override
    public void close() {
        if (broker != null) {
            broker.destroyForcibly().onExit().join();
        }
    }
}
