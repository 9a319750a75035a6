package io.tidemark.tool.cli.disk;

import com.google.common.collect.Maps;
import io.tidemark.config.DiskConfig;
import io.tidemark.node.OwnAdmin;
import io.tidemark.tool.cli.common.Causes;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Gives the {@code disk} commands access to the log directories of one live broker. It reads them with DescribeLogDirs.
 * An order, such as to drain or format a directory, has no request in Kafka's protocol, and so is sent as a change of
 * the broker's configuration.
 */
record Directories(Cluster cluster, int broker) {
    Directories {
        if (!cluster.liveBrokers().contains(broker)) {
            throw new Failure("broker " + broker + " is unknown or down; start it, or name one of "
                    + new TreeSet<>(cluster.liveBrokers()));
        }
    }

    /** Returns the broker's log directories by path. */
    Map<String, LogDirDescription> all() {
        return all(cluster.admin);
    }

    Map<String, LogDirDescription> all(Admin admin) {
        return new TreeMap<>(cluster.await(
                admin.describeLogDirs(List.of(broker)).descriptions().get(broker)));
    }

    /** Returns the broker's spelling of a path. A relative one may be the end of exactly one directory. */
    Optional<String> find(String typed) {
        List<String> found = all().keySet().stream()
                .filter(path -> Path.of(path).endsWith(Path.of(typed).normalize()))
                .toList();
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    String path(String typed) {
        return find(typed)
                .orElseThrow(() -> new Failure(
                        "name one of the directories of broker " + broker + ", " + all().keySet() + ", not " + typed
                                + "; a further one needs an entry in the inventory or in log.dirs, and a restart"));
    }

    boolean isOnline(String path) {
        return all().get(path).error() == null;
    }

    static long logs(LogDirDescription directory, boolean future) {
        return directory.replicaInfos().values().stream()
                .filter(log -> log.isFuture() == future)
                .count();
    }

    /** Throws Failure for Kafka or an older Tidemark, which would store an order as a setting and report success. */
    void requireOrders() {
        if (cluster.ifAllowed(cluster.config(ConfigResource.Type.BROKER, Integer.toString(broker)))
                .filter(config -> config.get(DiskConfig.BALANCE) == null)
                .isPresent()) {
            throw new Failure(
                    "broker " + broker + " takes no orders about disks: it runs Kafka, or an earlier Tidemark");
        }
    }

    void order(String verb, String value) {
        edit(OpType.SET, verb, value);
    }

    private void edit(OpType operation, String key, String value) {
        try {
            cluster.await(new OwnAdmin(cluster.admin).editForBroker(broker, operation, key, value));
        } catch (TimeoutException e) {
            throw new Failure("broker " + broker + " has not finished yet, and may go on; 'tidemark disk list " + broker
                    + "' and its log show the outcome");
        }
    }

    /**
     * Closes a directory to new replicas, or opens it. Other directories stay cordoned, also if the broker's file or a
     * wildcard has cordoned them. The list is edited, not replaced, so that the change of a simultaneous command stays.
     * Returns false if nothing had to change.
     */
    boolean cordon(String path, boolean wanted) {
        Set<String> cordoned = cordoned();
        boolean changed = wanted ? cordoned.add(path) : cordoned.remove(path);
        if (!changed) {
            return false;
        }
        if (hasDynamicCordons()) {
            edit(wanted ? OpType.APPEND : OpType.SUBTRACT, DiskConfig.CORDONED, path);
        } else {
            // The first dynamic value overrides the broker's file, and so must repeat its cordons.
            edit(OpType.APPEND, DiskConfig.CORDONED, String.join(",", cordoned));
        }
        if (!wanted) {
            Set<String> left = cordoned();
            // SUBTRACT matches neither a wildcard nor another spelling of the path.
            if (left.remove(path)) {
                edit(OpType.SET, DiskConfig.CORDONED, String.join(",", left));
            }
        }
        return true;
    }

    private Set<String> cordoned() {
        return new TreeSet<>(
                Maps.filterValues(all(), LogDirDescription::isCordoned).keySet());
    }

    private boolean hasDynamicCordons() {
        return cluster.ifAllowed(cluster.config(ConfigResource.Type.BROKER, Integer.toString(broker)))
                .map(config -> config.get(DiskConfig.CORDONED))
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG)
                .isPresent();
    }

    /** Says what is at stake if a disk is given up. Clients cannot tell which offline disk has a replica. */
    List<String> loss(String path) throws IOException {
        List<String> leaderless = cluster.topics(cluster.topicNames(true)).stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(one -> !Causes.hasLeader(one)
                                && Causes.ids(one.replicas()).contains(broker))
                        .map(one -> topic.name() + "-" + one.partition()))
                .collect(Collectors.toCollection(ArrayList::new));
        new OwnCalls(cluster)
                .deleted().stream()
                        .filter(topic -> topic.awaitedBrokers().contains(broker))
                        .forEach(topic -> leaderless.add("some of the deleted topic " + topic.name()));
        return List.of(
                "this gives up any logs that broker " + broker + " had in " + path
                        + "; if that disk is only unmounted, mount it and use 'tidemark disk online'",
                leaderless.isEmpty()
                        ? "all partitions of this broker that you may describe have a leader"
                        : "these partitions have no leader, and may lose their last copy: "
                                + String.join(", ", leaderless));
    }
}
