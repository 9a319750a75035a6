package io.tidemark.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartitionReplica;
import org.awaitility.Awaitility;

/**
 * Checks that the logs of brokers with two disks stay on their disks across an upgrade, and that each version can move a log
 * which the other one has placed. It also checks that no broker throws a log away and copies it again, which the clients
 * would not notice.
 */
final class UpgradePlacement {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final String SECOND = "-second";

    private final Admin admin;

    /** The directory of every replica that existed after the last move. */
    private Map<TopicPartitionReplica, String> placed = Map.of();

    /** By its path, a hard link to the first segment of each replica of the plain topic. */
    private final Map<Path, Path> segments = new HashMap<>();

    private final Path links;

    /** @param links a folder on the brokers' file system */
    UpgradePlacement(Admin admin, Path links) {
        this.admin = admin;
        this.links = links;
    }

    /** Gives each broker of an unformatted cluster a second directory. */
    static void addSecondDisks(Path inventory) throws IOException {
        Files.writeString(inventory, Files.readString(inventory).replaceAll("broker-\\d", "$0,$0" + SECOND));
    }

    /** Checks the logs, and then moves one that clients write to the other disk of each broker. */
    void checkAndMove() throws Exception {
        Map<TopicPartitionReplica, String> now = directories();
        placed.forEach((replica, directory) -> assertThat(now).containsEntry(replica, directory));
        for (Path segment : segments.keySet()) {
            assertThat(Files.isSameFile(segment, segments.get(segment)))
                    .as("%s was kept", segment)
                    .isTrue();
        }
        Map<TopicPartitionReplica, String> moves = new HashMap<>();
        for (int broker : BROKERS) {
            TopicPartitionReplica replica = new TopicPartitionReplica(UpgradeLoad.PLAIN, 0, broker);
            String from = now.get(replica);
            moves.put(replica, from.endsWith(SECOND) ? from.replaceFirst(SECOND + "$", "") : from + SECOND);
        }
        admin.alterReplicaLogDirs(moves).all().get();
        Awaitility.await()
                .atMost(ProcessCluster.PATIENCE)
                .untilAsserted(() -> assertThat(directories()).containsAllEntriesOf(moves));
        remember();
    }

    private void remember() throws Exception {
        placed = directories();
        assertThat(Set.copyOf(placed.values())).as("disks with logs").hasSize(2 * BROKERS.size());
        segments.clear();
        Path folder = Files.createTempDirectory(links, "links");
        for (TopicPartitionReplica replica : placed.keySet()) {
            if (replica.topic().equals(UpgradeLoad.PLAIN)) {
                Path segment = Path.of(
                        placed.get(replica), replica.topic() + "-" + replica.partition(), "%020d.log".formatted(0));
                segments.put(segment, Files.createLink(folder.resolve(replica.toString()), segment));
            }
        }
    }

    private Map<TopicPartitionReplica, String> directories() throws Exception {
        Map<TopicPartitionReplica, String> directories = new HashMap<>();
        var brokers = admin.describeLogDirs(BROKERS).allDescriptions().get();
        brokers.forEach((broker, disks) -> disks.forEach((path, disk) -> {
            assertThat(disk.error()).as(path).isNull();
            disk.replicaInfos().forEach((log, replica) -> {
                if (!replica.isFuture()) {
                    directories.put(new TopicPartitionReplica(log.topic(), log.partition(), broker), path);
                }
            });
        }));
        return directories;
    }
}
