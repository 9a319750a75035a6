package io.tidemark.broker.storage.directory;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/** The data directories in which the partitions of a broker may have their logs. Thread-safe. */
public final class LogDirectories {
    private final Map<String, LogDirectory> byId = new ConcurrentHashMap<>();
    private final LogDirectory only;

    /** @param several true if {@code log.dirs} has several, even if only one could be opened */
    public LogDirectories(List<LogDirectory> open, boolean several) {
        this.only = several ? null : open.get(0);
        open.forEach(this::add);
    }

    /** Null if the broker has several. */
    public LogDirectory only() {
        return only;
    }

    /** Null if that directory is unknown or has failed. */
    public LogDirectory serving(String id) {
        LogDirectory directory = byId.get(id);
        return directory == null || directory.failed() ? null : directory;
    }

    /** In the order of their paths. */
    public List<LogDirectory> serving() {
        return only != null
                ? List.of(only)
                : byId.values().stream()
                        .filter(one -> !one.failed())
                        .sorted(Comparator.comparing(LogDirectory::path))
                        .toList();
    }

    /** Call this only when no loop acts any more on metadata from before the disk's failure. */
    public void add(LogDirectory directory) {
        byId.put(directory.id(), directory);
    }

    /** Adds up a figure of the directories that serve. */
    public long sum(ToLongFunction<DiskRoom> figure) {
        return serving().stream().map(LogDirectory::room).mapToLong(figure).sum();
    }
}
