package io.tidemark.broker.storage.remote;

import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import java.util.Optional;
import java.util.regex.Pattern;

/** The folder of one partition in a store: {@code <cluster id>/<topic id>/<partition>/}. */
public record RemoteFolder(String clusterId, PartitionId partition) {
    private static final Pattern ILLEGAL = Pattern.compile("[^\\w.-]|^\\.");

    /** Returns the folder with all files of a cluster. Its id may have characters that a store does not allow. */
    public static String clusterPath(String clusterId) {
        return ILLEGAL.matcher(clusterId).replaceAll("_") + "/";
    }

    /** Returns the file by which a cluster recognizes its store (H5). The id is its name, so no broker overwrites it. */
    public static String storeIdPath(String clusterId, String storeId) {
        return clusterPath(clusterId) + "store-id/" + storeId;
    }

    /** Returns the folder with all partitions of a topic. */
    public static String topicPath(String clusterId, TopicId topic) {
        return clusterPath(clusterId) + topic + "/";
    }

    /** Returns the folder that a path of a listing lies in; empty if it lies in no partition's. */
    public static Optional<RemoteFolder> of(String path) {
        String[] parts = path.split("/", 4);
        if (parts.length < 4 || !parts[1].matches("[\\w-]{22}") || !parts[2].matches("\\d{1,9}")) {
            return Optional.empty();
        }
        PartitionId partition = new PartitionId(TopicId.parse(parts[1]), Integer.parseInt(parts[2]));
        return Optional.of(new RemoteFolder(parts[0], partition)).filter(folder -> path.startsWith(folder.path()));
    }

    public String path() {
        return topicPath(clusterId, partition.topicId()) + partition.partition() + "/";
    }

    /** Returns the folder with the files of one kind. */
    public String path(RemoteName.Kind kind) {
        return path() + kind.folder();
    }

    public String path(RemoteName file) {
        return path() + file;
    }

    /** Reads a path of a listing; empty unless the tier writes such a file into this folder. */
    public Optional<RemoteName> nameOf(String path) {
        String own = path();
        return path.startsWith(own) ? RemoteName.parse(path.substring(own.length())) : Optional.empty();
    }
}
