package io.tidemark.broker.storage.directory;

import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.DiskSpace;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The open data directories of a broker, by directory id. Partitions look up the one that the metadata names for their
 * log, and reports add up their space. A directory serves until it fails. Thread-safe.
 */
public final class LogDirectories {
    private final Map<String, LogDirectory> byId = new ConcurrentHashMap<>();
    private final LogDirectory only;

    /** @param several true if {@code log.dirs} has several, even if only one could be opened */
    public LogDirectories(List<LogDirectory> open, boolean several) {
        this.only = several ? null : open.get(0);
        open.forEach(this::add);
    }

    /** Returns the broker's only directory; null if {@code log.dirs} has several. */
    public LogDirectory only() {
        return only;
    }

    /** Null if that directory is unknown or has failed. */
    public LogDirectory serving(String id) {
        LogDirectory directory = byId.get(id);
        return directory == null || directory.failed() ? null : directory;
    }

    /** Returns the online directories, in the order of their paths. */
    public List<LogDirectory> serving() {
        return only != null
                ? List.of(only)
                : byId.values().stream()
                        .filter(one -> !one.failed())
                        .sorted(Comparator.comparing(LogDirectory::path))
                        .toList();
    }

    /**
     * Call this only when no loop acts any more on metadata from before the disk's failure. Drops the failed
     * directories, which keep all their logs: a disk that replaces one has another id.
     */
    public void add(LogDirectory directory) {
        byId.values().removeIf(LogDirectory::failed);
        byId.put(directory.id(), directory);
    }

    /** Adds up the directories that serve, as last measured, because one of the disks may hang. */
    public DiskSpace space() {
        return DiskSpace.sum(serving().stream().map(one -> one.room().space()).toList());
    }

    /** Describes the directories that serve to the balancer. */
    public QuorumQuery.DiskLoad load() {
        List<QuorumQuery.DirectoryLoad> loads =
                serving().stream().map(LogDirectories::load).toList();
        DiskSpace all = space();
        return new QuorumQuery.DiskLoad(
                all.total(), all.usable(), loads.stream().allMatch(QuorumQuery.DirectoryLoad::lacksReserve), loads);
    }

    private static QuorumQuery.DirectoryLoad load(LogDirectory directory) {
        DiskRoom room = directory.room();
        DiskSpace space = room.space();
        return new QuorumQuery.DirectoryLoad(
                directory.id(),
                space.volume().isEmpty() ? directory.id() : space.volume(),
                space.total(),
                space.usable(),
                room.reserveBytes(),
                room.low());
    }
}
