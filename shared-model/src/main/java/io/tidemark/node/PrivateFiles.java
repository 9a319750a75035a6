package io.tidemark.node;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import com.google.common.collect.Sets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Closes the existing data and logs of a node to other local users (U4.10). The start scripts set the umask for new
 * files, because Java cannot.
 */
public final class PrivateFiles {
    private static final Set<PosixFilePermission> OTHERS = Set.of(OTHERS_READ, OTHERS_WRITE, OTHERS_EXECUTE);
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");
    private static final Predicate<String> OF_A_NODE = Pattern.compile(
                    "((node|authorizer|audit)(-\\d+)?|server|stdout|stderr|hs_err_pid\\d+|.*gc)\\.log(\\.[\\w-]+)*|node\\.properties")
            .asMatchPredicate();

    private PrivateFiles() {}

    /**
     * Gives a data directory the mode 700. A volume that belongs to another user stays open to its group, through which
     * the node reaches it.
     *
     * @throws IOException if other users can still enter the directory; its entries are closed to them then
     */
    static void closeData(Path directory) throws IOException {
        if (!hasModes(directory)) {
            return;
        }
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(directory);
        try {
            if (!OWNER.containsAll(mode)) {
                Files.setPosixFilePermissions(directory, Sets.intersection(mode, OWNER));
            }
        } catch (IOException notTheOwner) {
            if (!Sets.intersection(mode, OTHERS).isEmpty()) {
                close(entries(directory).stream()
                        .filter(entry -> !entry.endsWith("lost+found"))
                        .toList());
                throw notTheOwner;
            }
        }
    }

    /** Closes the logs in the folder that the start scripts have named, and warns if that fails. */
    public static void closeLogs() {
        String folder = System.getProperty("tidemark.log.dir");
        try {
            if (folder != null) {
                closeLogs(Path.of(folder));
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(PrivateFiles.class)
                    .warn(
                            "other users may be able to read the logs in {} ({}); run: chmod o= {}",
                            folder,
                            NodeDirectory.reason(e),
                            folder);
        }
    }

    /** The group keeps its access, for log shippers. A folder that others use too, such as /var/log, keeps its mode. */
    static void closeLogs(Path folder) throws IOException {
        if (!hasModes(folder) || !Files.isDirectory(folder)) {
            return;
        }
        List<Path> all = entries(folder);
        List<Path> logs = all.stream()
                .filter(entry -> OF_A_NODE.test(entry.getFileName().toString()))
                .toList();
        close(logs);
        boolean shared = all.stream().anyMatch(entry -> !logs.contains(entry) && !entry.endsWith("tmp"))
                || Files.getPosixFilePermissions(folder).contains(OTHERS_WRITE);
        if (!shared) {
            close(List.of(folder.toRealPath()));
        }
    }

    /** Tries all paths, and then throws the last failure. */
    private static void close(List<Path> paths) throws IOException {
        IOException failure = null;
        for (Path path : paths) {
            try {
                Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path, NOFOLLOW_LINKS);
                if (!Files.isSymbolicLink(path) && mode.removeAll(OTHERS)) {
                    Files.setPosixFilePermissions(path, mode);
                }
            } catch (NoSuchFileException rolled) {
                // Another node has just rolled this log.
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
