package io.tidemark.tools.log;

import io.tidemark.broker.storage.directory.LogFileNames;
import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.PartitionFiles;
import io.tidemark.model.codec.Json;
import io.tidemark.node.DirectoryIdentity;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options that all commands share: which partitions to read, where, and the output format. */
final class LogOptions {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            required = true,
            description = "data directory of a broker, or a copy of it, or the folder of one partition; repeatable")
    private List<Path> directories = new ArrayList<>();

    @Option(names = "--json", description = "print one JSON object per line")
    private boolean json;

    @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "all topics if missing")
    private String topic;

    @Parameters(index = "1", arity = "0..1", paramLabel = "PARTITION", description = "all partitions if missing")
    private Integer partition;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    private final Disk disk = RealDisk.readOnly();

    /** Returns the selected partition directories, in the order of the options and then of their names. */
    List<ReplicaFiles> selected() throws IOException {
        List<ReplicaFiles> found = new ArrayList<>();
        for (Path directory : directories) {
            if (PartitionFiles.isPartition(disk, directory)) {
                found.add(new ReplicaFiles(directory.toString(), disk, directory));
                continue;
            }
            String broker = nameOf(directory);
            for (String name : disk.list(directory).stream().sorted().toList()) {
                Optional<LogName> log = LogFileNames.logOf(disk, directory.resolve(name));
                if (log.isPresent() && isSelected(log.get())) {
                    found.add(new ReplicaFiles(broker, disk, directory.resolve(name)));
                }
            }
        }
        if (found.isEmpty()) {
            String what = topic == null ? "a partition" : partition == null ? topic : topic + "-" + partition;
            throw new IOException("none of " + directories + " contains " + what);
        }
        return toldApart(found);
    }

    /** A failed disk still has the logs that were rebuilt on another, and only the metadata says which one counts. */
    private List<ReplicaFiles> toldApart(List<ReplicaFiles> found) {
        Map<String, Long> copies = found.stream()
                .collect(Collectors.groupingBy(ReplicaFiles::toString, TreeMap::new, Collectors.counting()));
        copies.values().removeIf(count -> count == 1);
        copies.forEach((replica, count) -> command.commandLine()
                .getErr()
                .println("note: " + replica + " is in " + count
                        + " directories; 'cluster.sh why' names the one that counts"));
        return found.stream()
                .map(one -> copies.containsKey(one.toString()) ? one.withDirectory() : one)
                .toList();
    }

    private boolean isSelected(LogName log) {
        return (topic == null || topic.equals(log.topic())) && (partition == null || partition == log.partition());
    }

    /** "broker 3" if the directory says which broker it belongs to, otherwise its path. */
    private static String nameOf(Path directory) {
        return DirectoryIdentity.read(directory)
                .map(identity -> "broker " + identity.nodeId())
                .orElse(directory.toString());
    }

    boolean json() {
        return json;
    }

    PrintStream out() {
        return main().out();
    }

    /** Prints the row as a line of JSON. */
    void row(Map<String, Object> row) {
        out().println(Json.of(row));
    }

    /** Reports damage. */
    void finding(ReplicaFiles replica, PartitionFiles.Damage damage) {
        if (!json) {
            out().println("damage: " + replica + ": " + damage.offsets() + " cannot be read, " + damage.segment()
                    + " position " + damage.from() + " to " + damage.to());
            return;
        }
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("damage", replica.partition());
        row.put("broker", replica.broker());
        row.put("segment", damage.segment().toString());
        row.put("fromPosition", damage.from());
        row.put("toPosition", damage.to());
        row.put("fromOffset", damage.offsets().from());
        row.put("toOffset", damage.offsets().to());
        row(row);
    }

    private LogTool main() {
        return (LogTool) command.root().userObject();
    }

    ParameterException usage(String what) {
        return new ParameterException(command.commandLine(), what);
    }
}
