package io.tidemark.tool.log;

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
     * @param disks the data directories of each broker
     */
    static List<String> among(Map<Integer, List<Path>> disks) {
        List<String> lines = new ArrayList<>();
        disks.forEach((broker, paths) -> {
            Map<Path, DirectoryIdentity> others = new LinkedHashMap<>();
            for (Path path : paths) {
                identity(path)
                        .ifPresent(found -> problem(broker, path, found, others)
                                .ifPresentOrElse(
                                        why -> lines.add("a disk of broker " + broker + ", because " + why
                                                + "; mount the broker's own disk"),
                                        () -> others.put(path, found)));
            }
        });
        return lines;
    }

    static Optional<DirectoryIdentity> identity(Path path) {
        try {
            return DirectoryIdentity.read(path);
        } catch (DirectoryException e) {
            // LogFolders reports it.
            return Optional.empty();
        }
    }

    private static Optional<String> problem(
            int broker, Path path, DirectoryIdentity found, Map<Path, DirectoryIdentity> others) {
        if (broker != found.nodeId()) {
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
