package io.tidemark.node;

import io.tidemark.config.BrokerConfig;
import io.tidemark.config.OwnCommand;
import io.tidemark.config.SecurityConfig;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A data directory in use by this process. It is formatted, belongs to this node, and is locked against other processes
 * until it is closed. A directory must be formatted explicitly before its first use: a node that starts with an empty
 * directory in place of a lost one would vote and acknowledge without knowing what it had promised before.
 */
public final class NodeDirectory implements AutoCloseable {
    /**
     * File in the directory of a controller that has not joined its quorum yet. Such a controller must not found a new
     * quorum.
     */
    public static final String JOINING = "quorum.joining";

    /**
     * File in the directory of a controller whose log will be created from an image, until that image has been received
     * completely. Such a controller must not found a quorum with empty metadata.
     */
    public static final String AWAITING_IMAGE = "quorum.awaiting-image";

    /** Files that do not count when a directory is checked for being empty. */
    private static final Set<String> IGNORED = Set.of(
            DirectoryLock.FILE,
            JOINING,
            AWAITING_IMAGE,
            Founders.FILE,
            FirstUsers.FILE,
            SecuredMark.SECURED,
            SecuredMark.OPEN,
            ClockFile.OF_BROKER,
            ClockFile.OF_CONTROLLER,
            "lost+found",
            DirectoryIdentity.FILE + ".tmp");

    private final Path path;
    private final DirectoryIdentity identity;
    private final DirectoryLock lock;

    private NodeDirectory(Path path, DirectoryIdentity identity, DirectoryLock lock) {
        this.path = path;
        this.identity = identity;
        this.lock = lock;
    }

    /**
     * Formats an empty directory, which is created if it does not exist.
     *
     * @param ignoreFormatted true if a directory that already has the same identity is left unchanged
     * @return false if the directory was left unchanged
     * @throws DirectoryException if the directory belongs to another cluster or node, is already formatted, or is not
     *     empty
     */
    public static boolean format(Path path, String clusterId, int nodeId, boolean ignoreFormatted) {
        return format(path, clusterId, nodeId, ignoreFormatted, Map.of());
    }

    /**
     * Like {@link #format(Path, String, int, boolean)}, and writes further files before the identity.
     *
     * @param marks for a controller, by file name: {@link #JOINING} or {@link #AWAITING_IMAGE}, both empty, or
     *     {@link Founders}; and {@link FirstUsers}
     */
    public static boolean format(
            Path path, String clusterId, int nodeId, boolean ignoreFormatted, Map<String, String> marks) {
        Optional<DirectoryIdentity> present = DirectoryIdentity.read(path);
        if (present.isPresent()) {
            requireSame(path, present.get(), clusterId, nodeId);
            if (!ignoreFormatted) {
                throw new DirectoryException(
                        path + " is already formatted for this node; --ignore-formatted keeps it as it is");
            }
            return false;
        }
        try {
            Files.createDirectories(path);
            requireBlank(path);
            // AWAITING_IMAGE stays: the controller still needs its image.
            Files.deleteIfExists(path.resolve(JOINING));
            Files.deleteIfExists(path.resolve(Founders.FILE));
            FirstUsers.forget(path);
            Files.deleteIfExists(path.resolve(SecuredMark.OPEN));
            for (Map.Entry<String, String> mark : marks.entrySet()) {
                SecretFile.write(path.resolve(mark.getKey()), mark.getValue());
            }
            new DirectoryIdentity(Uuids.requireOfCluster(clusterId), nodeId, Uuids.random()).write(path);
        } catch (IOException e) {
            throw new DirectoryException(path + " cannot be formatted: " + reason(e), e);
        }
        return true;
    }

    /**
     * Opens and locks a formatted directory.
     *
     * @throws DirectoryException if the directory is not formatted, is damaged, belongs to another node, or is in use
     *     by another process
     */
    public static NodeDirectory open(Path path, int nodeId) {
        requireFormatted(path, nodeId);
        DirectoryLock lock = lock(path);
        try {
            DirectoryIdentity identity = requireFormatted(path, nodeId);
            if (identity.nodeId() != nodeId) {
                throw new DirectoryException(
                        path + " belongs to node " + identity.nodeId() + ", but this is node " + nodeId);
            }
            return new NodeDirectory(path, identity, lock);
        } catch (RuntimeException e) {
            lock.closeAfter(e);
            throw e;
        }
    }

    /** True if a running node has opened the directory. Changes nothing. */
    public static boolean isInUse(Path path) throws IOException {
        return DirectoryLock.isTaken(path);
    }

    /** Opens the first of a broker's directories that is formatted and can be locked (D6). */
    public static NodeDirectory openAny(BrokerConfig config) {
        if (!config.disks().several()) {
            return open(config.directory(), config.nodeId());
        }
        return AnyDirectory.first(
                        config.disks().directories(),
                        config.disks().failureTimeoutMs(),
                        path -> Optional.of(open(path, config.nodeId())))
                .orElseThrow();
    }

    /** Makes versions that know only one directory refuse this one. A later format stays. */
    public void markAsOneOfSeveral() throws IOException {
        byte[] content = Files.readAllBytes(path.resolve(DirectoryIdentity.FILE));
        byte[] marked = DirectoryIdentity.atLeast(content, DirectoryIdentity.ONE_OF_SEVERAL);
        if (!Arrays.equals(content, marked)) {
            DirectoryIdentity.replace(path, DirectoryIdentity.FILE, new String(marked, StandardCharsets.UTF_8));
        }
    }

    /** Like {@link #open(Path, int)}, but also refuses the directory of another cluster. */
    public static NodeDirectory open(Path path, int nodeId, String clusterId) {
        NodeDirectory directory = open(path, nodeId);
        try {
            requireSame(path, directory.identity, clusterId, nodeId);
            return directory;
        } catch (DirectoryException e) {
            directory.lock.closeAfter(e);
            throw e;
        }
    }

    /**
     * Closes the directory to other local users, so that they reach no file below it (U4.10).
     *
     * @throws DirectoryException if other users keep their access to a strict node
     */
    public void restrict(SecurityConfig security) {
        try {
            PrivateFiles.closeData(path);
        } catch (IOException e) {
            String problem = "other users can enter the data directory " + path + ", and its mode cannot be changed ("
                    + reason(e) + "); give it to the node's user, or run: chmod o= " + path;
            if (!security.equals(SecurityConfig.NONE) && SecurityConfig.isStrict(security.values())) {
                throw new DirectoryException(problem, e);
            }
            LoggerFactory.getLogger(NodeDirectory.class).warn(problem);
        }
    }

    public Path path() {
        return path;
    }

    /** See {@link Uuids}. */
    public String clusterId() {
        return identity.clusterId();
    }

    public int nodeId() {
        return identity.nodeId();
    }

    /** See {@link Uuids}. Never changes once the directory is formatted. */
    public String directoryId() {
        return identity.directoryId();
    }

    /** Releases the lock. All users of the directory must have stopped before. */
    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new DirectoryException(path + ": cannot release the lock: " + reason(e), e);
        }
    }

    private static DirectoryIdentity requireFormatted(Path path, int nodeId) {
        boolean fromFile = ClusterCommand.hasNoInventory();
        return DirectoryIdentity.read(path)
                .orElseThrow(() -> new DirectoryException(path + " is not formatted. If the cluster is new, format it: "
                        + (fromFile
                                ? OwnCommand.of("format", "-t", "CLUSTER_ID", "-c", "FILE")
                                : ClusterCommand.of("format"))
                        + ". If node " + nodeId + " is new, or its data is lost: "
                        + (fromFile
                                ? "the same with --no-initial-controllers"
                                : ClusterCommand.of("start " + nodeId + " --new"))));
    }

    private static void requireSame(Path path, DirectoryIdentity present, String clusterId, int nodeId) {
        if (!present.clusterId().equals(clusterId)) {
            throw new DirectoryException(
                    path + " belongs to cluster " + present.clusterId() + ", but this is cluster " + clusterId);
        }
        if (present.nodeId() != nodeId) {
            throw new DirectoryException(
                    path + " belongs to node " + present.nodeId() + ", but this is node " + nodeId);
        }
    }

    private static void requireBlank(Path path) throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            Optional<String> found = entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !IGNORED.contains(name))
                    .findFirst();
            if (found.isPresent()) {
                throw new DirectoryException(path + " is not empty (it contains " + found.get()
                        + ") and has no meta.properties: it was not formatted");
            }
        }
    }

    private static DirectoryLock lock(Path path) {
        try {
            return DirectoryLock.take(path);
        } catch (IOException e) {
            throw new DirectoryException(path + " cannot be locked: " + reason(e), e);
        }
    }

    /**
     * Returns the class and the message, since the message of a file system exception is often only the name of the
     * file.
     */
    static String reason(IOException e) {
        return e.getClass().getSimpleName() + ": " + e.getMessage();
    }
}
