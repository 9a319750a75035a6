package io.tidemark.tool.cli.disk;

import com.google.common.collect.Maps;
import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.DiskFill;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Table;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.ReplicaInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark disk list}: prints the state, usage and replica counts of each log directory. It uses a special
 * client id, for which DescribeLogDirs includes the logs of restorable deleted topics.
 */
@Command(name = "list", description = "Lists the disks of the live brokers: state, room, replicas and moves.")
final class DiskList extends ClientCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "BROKER", description = "only this one")
    private Integer broker;

    @Override
    protected void run(Cluster cluster) {
        Table table = new Table(
                "broker",
                "path",
                "state",
                "cordoned",
                "replicas",
                "arriving",
                "logBytes",
                "freeBytes",
                "totalBytes",
                "usedPercent",
                "deletedReplicas",
                "deletedBytes");
        try (Admin admin = Admin.create(cluster.settings(Map.of("client.id", OwnResource.ALL_LOGS_CLIENT)))) {
            for (int id : new TreeSet<>(broker == null ? cluster.liveBrokers() : List.of(broker))) {
                new Directories(cluster, id).all(admin).forEach((path, disk) -> row(table, id, path, disk));
            }
        }
        print(table);
    }

    private void row(Table table, int id, String path, LogDirDescription disk) {
        if (disk.error() != null) {
            table.row(id, path, "offline", disk.isCordoned(), null, null, null, null, null, null, null, null);
            return;
        }
        Collection<ReplicaInfo> visible = logs(disk, false);
        Collection<ReplicaInfo> deleted = logs(disk, true);
        table.row(
                id,
                path,
                "online",
                disk.isCordoned(),
                count(visible, false),
                count(visible, true),
                size(visible),
                bytes(disk.usableBytes().orElse(-1)),
                bytes(disk.totalBytes().orElse(-1)),
                percent(DiskFill.percent(
                        disk.totalBytes().orElse(-1), disk.usableBytes().orElse(0))),
                count(deleted, false),
                size(deleted));
    }

    private static Collection<ReplicaInfo> logs(LogDirDescription disk, boolean deleted) {
        return Maps.filterKeys(disk.replicaInfos(), log -> HiddenName.is(log.topic()) == deleted)
                .values();
    }

    private static long count(Collection<ReplicaInfo> logs, boolean future) {
        return logs.stream().filter(log -> log.isFuture() == future).count();
    }

    private Object size(Collection<ReplicaInfo> logs) {
        return bytes(logs.stream().mapToLong(ReplicaInfo::size).sum());
    }

    private Object percent(int percent) {
        if (percent < 0) {
            return null;
        }
        return json ? percent : percent + " %";
    }

    private Object bytes(long bytes) {
        if (bytes < 0) {
            return null;
        }
        return json ? bytes : Quantities.bytes(bytes);
    }
}
