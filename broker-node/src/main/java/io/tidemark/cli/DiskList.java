package io.tidemark.cli;

import io.tidemark.model.Quantities;
import io.tidemark.model.metadata.DiskFill;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ReplicaInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "list", description = "Lists the disks of the live brokers: state, room, replicas and moves.")
final class DiskList extends ClientCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "BROKER", description = "only this one")
    private Integer broker;

    @Override
    void run(Cluster cluster) {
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
                "usedPercent");
        for (int id : new TreeSet<>(broker == null ? cluster.liveBrokers() : List.of(broker))) {
            new Directories(cluster, id).all().forEach((path, disk) -> {
                if (disk.error() != null) {
                    table.row(id, path, "offline", disk.isCordoned(), null, null, null, null, null, null);
                    return;
                }
                table.row(
                        id,
                        path,
                        "online",
                        disk.isCordoned(),
                        Directories.logs(disk, false),
                        Directories.logs(disk, true),
                        bytes(disk.replicaInfos().values().stream()
                                .mapToLong(ReplicaInfo::size)
                                .sum()),
                        bytes(disk.usableBytes().orElse(-1)),
                        bytes(disk.totalBytes().orElse(-1)),
                        percent(DiskFill.percent(
                                disk.totalBytes().orElse(-1), disk.usableBytes().orElse(0))));
            });
        }
        print(table);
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
