package io.tidemark.tool.log;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.storage.directory.LogFileNames;
import io.tidemark.broker.storage.directory.SpareFolder;
import io.tidemark.broker.storage.io.Disk;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DirectoryIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the folders of logs in data directories, while their brokers may move logs between these. A directory that cannot be
 * read is reported and left out, so that a failed disk does not keep the tool from the others.
 */
final class LogFolders {
    /** A look is one listing of all data directories. */
    private static final int LOOKS_PER_SECOND = 20;

    private static final int MOST_LOOKS = 5 * LOOKS_PER_SECOND;

    /** @param broker "broker 3" if the data directory says so, otherwise its path */
    record Replica(String broker, String folderName) {}

    private final Disk disk;
    private final Predicate<LogName> selected;
    private final Consumer<String> unread;
    /** The broker of each data directory that can be read. */
    private final Map<Path, String> brokers = new LinkedHashMap<>();
    /** The moves that did not end in time, as after a crash of their broker. */
    private final List<SpareFolder> stuck = new ArrayList<>();

    private Map<Replica, List<Path>> latest = Map.of();

    /** @param unread receives what is left out, and why */
    LogFolders(Disk disk, Predicate<LogName> selected, Consumer<String> unread) {
        this.disk = disk;
        this.selected = selected;
        this.unread = unread;
    }

    void add(Path directory) {
        String broker = directory.toString();
        try {
            broker = DirectoryIdentity.read(directory)
                    .map(identity -> "broker " + identity.nodeId())
                    .orElse(broker);
        } catch (DirectoryException e) {
            unread.accept(e.getMessage());
        }
        brokers.put(directory, broker);
    }

    /** Returns the folders of each replica: more than one if a failed disk has kept a copy. */
    Map<Replica, List<Path>> search() {
        Map<Replica, List<Path>> found = lookBetweenMoves();
        // The directories are listed one after the other, so a log that moves just then can be in none of the lists.
        found.putAll(lookBetweenMoves());
        latest = found;
        return found;
    }

    /** Returns where a replica is whose folder has gone; empty if it is in none of the directories. */
    Optional<Path> follow(Replica replica) {
        for (int tries = 0; tries < MOST_LOOKS && latest.containsKey(replica); tries++) {
            Optional<Path> folder =
                    latest.get(replica).stream().filter(Files::exists).findFirst();
            if (folder.isPresent()) {
                return folder;
            }
            search();
        }
        return Optional.empty();
    }

    /** A log has no folder of its name between the two renames that end its move (D9). */
    private Map<Replica, List<Path>> lookBetweenMoves() {
        RateLimiter pace = RateLimiter.create(LOOKS_PER_SECOND);
        for (int looks = 1; ; looks++) {
            pace.acquire();
            List<SpareFolder> spare = new ArrayList<>();
            Map<Replica, List<Path>> found = look(spare);
            List<SpareFolder> switching = spare.stream()
                    .filter(copy -> !stuck.contains(copy) && spare.stream().anyMatch(copy::completes))
                    .toList();
            if (switching.isEmpty() || looks == MOST_LOOKS) {
                stuck.addAll(switching);
                switching.forEach(copy ->
                        unread.accept(copy.path() + ": the log is between two disks; try again, or start its broker"));
                return found;
            }
        }
    }

    private Map<Replica, List<Path>> look(List<SpareFolder> spare) {
        Map<Replica, List<Path>> found = new LinkedHashMap<>();
        for (Path directory : List.copyOf(brokers.keySet())) {
            try {
                List<String> names = disk.list(directory).stream().sorted().toList();
                spare.addAll(SpareFolder.among(disk, directory, names));
                for (String name : names) {
                    if (LogFileNames.logOf(disk, directory.resolve(name))
                            .filter(selected)
                            .isPresent()) {
                        found.computeIfAbsent(new Replica(brokers.get(directory), name), first -> new ArrayList<>())
                                .add(directory.resolve(name));
                    }
                }
            } catch (IOException e) {
                brokers.remove(directory);
                unread.accept(LogTool.words(e));
            }
        }
        return found;
    }
}
