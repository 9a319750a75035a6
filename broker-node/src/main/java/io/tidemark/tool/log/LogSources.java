package io.tidemark.tool.log;

import io.tidemark.config.QuorumVoter;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.node.InventoryFacts;
import io.tidemark.node.ResolvedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that say which directories {@link LogTool} reads: those that are named, or those of the inventory's brokers. */
final class LogSources {
    /** @param expected the directories of each broker of this machine, at which its own disks must be mounted */
    record Found(List<Path> directories, Map<Integer, List<Path>> expected) {}

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "data directory of a broker, or a copy of it, or the folder of one partition; repeatable")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--node",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description = "only this broker of the inventory; repeatable")
    private List<Integer> nodes = new ArrayList<>();

    // The launcher reads these two, and passes what it finds as a ResolvedCluster.
    @Option(
            names = "--inventory",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "the cluster of this inventory; else TIDEMARK_INVENTORY")
    private String inventory;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "the inventory's data directory, if that is not the default")
    private String data;

    boolean selectsReplicas() {
        return !directories.isEmpty() || !nodes.isEmpty();
    }

    /** @param strict true if a missing disk of this machine is returned too, so that the command reports it and fails */
    Found find(Optional<ResolvedCluster> cluster, boolean strict, Consumer<String> notes) throws IOException {
        if (!directories.isEmpty()) {
            if (!nodes.isEmpty()) {
                notes.accept("note: --node does not count beside --dir; name each directory with --dir");
            }
            return new Found(directories, Map.of());
        }
        ResolvedCluster listed = cluster.orElseThrow(() -> new IOException("name a broker's directory with --dir"));
        InventoryFacts facts = listed.inventory().orElseThrow();
        Found found = new Found(new ArrayList<>(), new LinkedHashMap<>());
        List<String> away = new ArrayList<>();
        for (int broker :
                nodes.isEmpty() ? listed.brokers().stream().map(QuorumVoter::id).toList() : nodes) {
            if (!ResolvedCluster.has(listed.brokers(), broker)) {
                throw new IOException("node " + broker + " is no broker of " + facts.file());
            }
            List<Path> disks = facts.directoriesOf(broker);
            boolean local = facts.local().contains(broker);
            if (local) {
                found.expected().put(broker, disks);
            }
            List<Path> readable = local && strict ? disks : present(broker, local, disks, notes);
            found.directories().addAll(readable);
            if (readable.isEmpty()) {
                away.add(String.valueOf(broker));
            }
        }
        if (!away.isEmpty()) {
            notes.accept("not read, because this machine does not have their directories: " + String.join(" ", away));
        }
        if (found.directories().isEmpty()) {
            throw new IOException("this machine has the directory of none of the brokers; --dir names one");
        }
        return found;
    }

    /** A failed disk must not keep the tool from the others. */
    private static List<Path> present(int broker, boolean local, List<Path> disks, Consumer<String> notes) {
        List<Path> present = new ArrayList<>();
        for (Path disk : disks) {
            Optional<Integer> owner = WrongDisks.identity(disk).map(DirectoryIdentity::nodeId);
            if (owner.isPresent() ? local || owner.get() == broker : disks.size() == 1 && Files.isDirectory(disk)) {
                // Brokers on other machines often have the same paths, so only their own disks count.
                present.add(disk);
            } else if (owner.isEmpty() && disks.size() > 1) {
                notes.accept("not read, because it is missing, unreadable or not formatted: " + disk + " of broker "
                        + broker);
            }
        }
        return present;
    }
}
