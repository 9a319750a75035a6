package io.tidemark.tool.log;

import io.tidemark.broker.storage.disk.RealDisk;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.broker.storage.log.PartitionFiles;
import io.tidemark.model.codec.Json;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.node.ProgressLine;
import io.tidemark.node.TerminalStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The picocli mixin with the options that the commands of {@link LogTool} share: partitions and output
 * format. It also finds the selected replicas, and remembers for the exit status if something could not be read.
 */
final class LogOptions {

    @Option(names = "--json", description = "print one JSON object per line")
    private boolean json;

    @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "all topics if missing")
    private String topic;

    @Parameters(index = "1", arity = "0..1", paramLabel = "PARTITION", description = "all partitions if missing")
    private Integer partition;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    private final Disk disk = RealDisk.readOnly();

    private final JournalReport journals = new JournalReport(this);

    private boolean failed;
    private boolean diskMissing;
    private Executor aboveProgress = Runnable::run;

    /** Reads some replicas, and prints nothing, because it may run again. */
    interface Reading<T> {
        T of(List<ReplicaFiles> replicas) throws IOException;
    }

    /** Returns the selected partition directories: those that were named, and then those of each data directory. */
    List<ReplicaFiles> selected() throws IOException {
        LogSources.Found sources =
                main().sources.find(main().cluster, !command.name().equals("inspect"), this::note);
        List<Path> directories = sources.directories();
        List<ReplicaFiles> found = new ArrayList<>();
        LogFolders folders = new LogFolders(disk, this::isSelected, this::unread);
        for (Path directory : directories) {
            try {
                if (PartitionFiles.isPartition(disk, directory)) {
                    found.add(new ReplicaFiles(directory.toString(), main().directories, directory, Optional::empty));
                } else if (isBlank(directory)) {
                    diskMissing = true;
                    note("not read: " + directory + " is not formatted and has no log; is its disk mounted?");
                } else {
                    folders.add(directory);
                }
            } catch (IOException e) {
                unread(LogTool.words(e));
            }
        }
        for (String wrong : WrongDisks.among(sources.expected())) {
            diskMissing = true;
            note("not read: " + wrong);
        }
        folders.search()
                .forEach((replica, paths) -> paths.forEach(path -> found.add(
                        new ReplicaFiles(replica.broker(), main().directories, path, () -> folders.follow(replica)))));
        if (found.isEmpty()) {
            String what = topic == null ? "a partition" : partition == null ? topic : topic + "-" + partition;
            throw new IOException("none of " + directories + " contains " + what);
        }
        return toldApart(found);
    }

    private boolean isBlank(Path directory) throws IOException {
        return disk.list(directory).stream()
                .noneMatch(name -> name.equals(DirectoryIdentity.FILE)
                        || LogName.parse(name).isPresent());
    }

    /**
     * Reads the replicas, and again if one has moved meanwhile: its small files are read by their paths, and a missing one
     * passes for empty. Leaves out the replicas that have left their directories, and reports a reading that fails.
     * After a reading, it reports the journals of its replicas.
     *
     * @param least with fewer replicas there is no result
     */
    <T> Optional<T> read(List<ReplicaFiles> wanted, int least, Reading<T> reading) throws IOException {
        List<ReplicaFiles> replicas = new ArrayList<>(wanted);
        while (true) {
            replicas.removeIf(replica -> !follow(replica));
            if (replicas.size() < least) {
                return Optional.empty();
            }
            try {
                T result = reading.of(replicas);
                if (replicas.stream().allMatch(ReplicaFiles::isInPlace)) {
                    for (ReplicaFiles replica : replicas) {
                        journals.add(replica);
                    }
                    return Optional.of(result);
                }
            } catch (IOException e) {
                if (replicas.stream().allMatch(ReplicaFiles::isInPlace)) {
                    unread(LogTool.words(e));
                    close(replicas);
                    return Optional.empty();
                }
            }
            close(replicas);
        }
    }

    private boolean follow(ReplicaFiles replica) {
        boolean present = replica.follow();
        if (!present) {
            note("note: " + replica + " was deleted or moved away meanwhile");
        }
        return present;
    }

    static void close(List<ReplicaFiles> replicas) throws IOException {
        for (ReplicaFiles replica : replicas) {
            replica.close();
        }
    }

    private void unread(String what) {
        failed = true;
        note("not read: " + what);
    }

    void note(String line) {
        aboveProgress.execute(() -> command.commandLine().getErr().println(line));
    }

    /** Shows this text on a terminal until the result is closed. Notes and rows appear above it. */
    ProgressLine progress(Supplier<String> state) {
        PrintStream err = main().err();
        ProgressLine progress = new ProgressLine(err, err instanceof TerminalStream, state);
        aboveProgress = progress::above;
        return progress;
    }

    /** True if a directory or a log could not be read. */
    boolean failed() {
        return failed;
    }

    int damagedJournals() {
        return journals.damaged();
    }

    /** True if something could not be read, or a mount point has no disk or the wrong one. */
    boolean incomplete() {
        return failed || diskMissing;
    }

    /** A failed disk still has the logs that were rebuilt on another, and only the metadata says which one counts. */
    private List<ReplicaFiles> toldApart(List<ReplicaFiles> found) {
        Map<String, Long> copies = found.stream()
                .collect(Collectors.groupingBy(ReplicaFiles::toString, TreeMap::new, Collectors.counting()));
        copies.values().removeIf(count -> count == 1);
        copies.forEach((replica, count) -> note("note: " + replica + " is in " + count
                + " directories; 'tidemark cluster why' names the one that counts"));
        return found.stream()
                .map(one -> copies.containsKey(one.toString()) ? one.withDirectory() : one)
                .toList();
    }

    private boolean isSelected(LogName log) {
        return (topic == null || topic.equals(log.topic())) && (partition == null || partition == log.partition());
    }

    boolean json() {
        return json;
    }

    PrintStream out() {
        return main().out();
    }

    /** Prints the row as a line of JSON. */
    void row(Map<String, Object> row) {
        line(Json.of(row));
    }

    private void line(String text) {
        aboveProgress.execute(() -> out().println(text));
    }

    /** Reports damage. */
    void finding(ReplicaFiles replica, PartitionFiles.Damage damage) {
        if (!json) {
            line("damage: " + replica + ": " + damage.offsets() + " cannot be read, " + damage.segment() + " position "
                    + damage.from() + " to " + damage.to());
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
