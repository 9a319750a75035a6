package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.plan.Step;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;

/**
 * Carries out the drill steps that fill, break or repair one of a broker's disks, or move logs between them.
 * {@link FaultInjector} calls it, also for the conditions about disks on which a step can wait.
 */
final class SeveralDisks {
    /** The gap at which a broker stops evening out its disks (D11). */
    private static final int EVEN_POINTS = 15;

    private final DrillCluster cluster;
    private final Admins admins;
    /** The numbers of the disks that fail or hang, by broker. */
    private final Map<Integer, Set<Integer>> broken = new TreeMap<>();
    /** The directory to which each replica was asked to move. */
    private final Map<TopicPartitionReplica, String> targets = new HashMap<>();

    SeveralDisks(DrillCluster cluster, Admins admins) {
        this.cluster = cluster;
        this.admins = admins;
    }

    /** Returns the brokers with a disk that fails or hangs. */
    Set<Integer> broken() {
        return new TreeSet<>(broken.keySet());
    }

    void act(Step step, int broker) {
        int disk = (int) step.number("disk");
        switch (step.action()) {
            case CROWD_DISK -> Disks.fill(cluster.disk(broker, disk), step.number("percent"));
            case MOVE_LOGS -> move(broker, step.arguments().get("topic"), cluster.disk(broker, disk));
            default -> {
                broken.computeIfAbsent(broker, id -> new TreeSet<>()).add(disk);
                cluster.surroundings().disks().breakDown(broker, disk, step.action());
            }
        }
    }

    /** A broker that does not run finds its disks at its start. */
    void bringBack(int broker) {
        Set<Integer> disks = broken.getOrDefault(broker, Set.of());
        disks.forEach(disk -> cluster.surroundings().disks().repair(broker, disk));
        if (cluster.running().contains(broker)) {
            disks.forEach(disk -> cluster.query(
                    "disk",
                    "online",
                    Integer.toString(broker),
                    cluster.disk(broker, disk).toString()));
        }
        broken.remove(broker);
    }

    /** @param topic null for all */
    private void move(int broker, String topic, Path target) {
        List<String> topics = topic == null ? List.of() : List.of(topic);
        targets.putAll(admins.moveLogs(broker, admins.insistOnLook(topics), n -> target));
    }

    /** Returns nothing for a condition that is not about disks. */
    Optional<BooleanSupplier> condition(String until) {
        return Optional.ofNullable(
                switch (until) {
                    case "log-copying" -> () -> describes(SeveralDisks::isCopying);
                    case "logs-moved" -> () -> describes(this::haveArrived);
                    case "disks-even" ->
                        () -> DiskMeasures.gap(cluster) <= EVEN_POINTS
                                && describes(
                                        brokers -> futureLogs(brokers).findAny().isEmpty());
                    default -> null;
                });
    }

    private boolean describes(Predicate<Map<Integer, Map<String, LogDirDescription>>> wanted) {
        List<Integer> brokers = cluster.brokers().stream()
                .filter(id -> cluster.directories(id).size() > 1)
                .toList();
        try {
            return wanted.test(
                    admins.ask(admin -> admin.describeLogDirs(brokers).allDescriptions()));
        } catch (DrillException e) {
            // The broker may just be starting.
            return false;
        }
    }

    private static Stream<ReplicaInfo> futureLogs(Map<Integer, Map<String, LogDirDescription>> brokers) {
        return brokers.values().stream()
                .flatMap(disks -> disks.values().stream())
                .flatMap(disk -> disk.replicaInfos().values().stream())
                .filter(ReplicaInfo::isFuture);
    }

    private static boolean isCopying(Map<Integer, Map<String, LogDirDescription>> brokers) {
        return futureLogs(brokers).anyMatch(log -> log.size() > 0 && log.offsetLag() > 0);
    }

    private boolean haveArrived(Map<Integer, Map<String, LogDirDescription>> brokers) {
        return targets.keySet().stream().allMatch(replica -> {
            ReplicaInfo log = brokers.get(replica.brokerId())
                    .get(targets.get(replica))
                    .replicaInfos()
                    .get(new TopicPartition(replica.topic(), replica.partition()));
            return log != null && !log.isFuture();
        });
    }
}
