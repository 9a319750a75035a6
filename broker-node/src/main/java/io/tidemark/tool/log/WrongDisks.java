package io.tidemark.tool.log;

import com.google.common.collect.Lists;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DirectoryIdentity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds data directories at which the wrong disk is mounted: that of another broker or cluster, or one disk twice.
 * {@link LogOptions} reports them, because the logs of the right disk would otherwise go unchecked without notice.
 */
final class WrongDisks {
    private WrongDisks() {}

    /**
     * Returns a line for each such path.
     *
     * @param brokersAndPaths the id of a broker and one of its data directories, in turn
     */
    static List<String> among(List<String> brokersAndPaths) {
        List<String> lines = new ArrayList<>();
        Map<String, Map<Path, DirectoryIdentity>> accepted = new LinkedHashMap<>();
        for (List<String> pair : Lists.partition(brokersAndPaths, 2)) {
            String broker = pair.get(0);
            Path path = Path.of(pair.get(1));
            Map<Path, DirectoryIdentity> others = accepted.computeIfAbsent(broker, first -> new LinkedHashMap<>());
            identity(path)
                    .ifPresent(found -> problem(broker, path, found, others)
                            .ifPresentOrElse(
                                    why -> lines.add("a disk of broker " + broker + ", because " + why
                                            + "; mount the broker's own disk"),
                                    () -> others.put(path, found)));
        }
        return lines;
    }

    private static Optional<DirectoryIdentity> identity(Path path) {
        try {
            return DirectoryIdentity.read(path);
        } catch (DirectoryException e) {
            // LogFolders reports it.
            return Optional.empty();
        }
    }

    private static Optional<String> problem(
            String broker, Path path, DirectoryIdentity found, Map<Path, DirectoryIdentity> others) {
        if (!broker.equals(Integer.toString(found.nodeId()))) {
            return Optional.of(path + " holds a disk of broker " + found.nodeId());
        }
        for (Map.Entry<Path, DirectoryIdentity> other : others.entrySet()) {
            String both = other.getKey() + " and " + path;
            if (!other.getValue().clusterId().equals(found.clusterId())) {
                return Optional.of(both + " belong to different clusters");
            } else if (!other.getKey().equals(path) && other.getValue().equals(found)) {
                return Optional.of(both + " hold the same disk");
            }
        }
        return Optional.empty();
    }
}
