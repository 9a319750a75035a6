package io.tidemark.quorum.ratis;

import io.tidemark.node.ClusterCommand;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.FileLookup;
import io.tidemark.node.NodeDirectory;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;

/**
 * Finds and marks the quorum's files in a node's directory. A controller that has voted must not return without its
 * votes and its log, so a marker file outside of Ratis' folder tells a first start from a lost log.
 */
final class QuorumStorage {
    private static final String MARK = "quorum.started";

    /** Content of the marker once the controller has taken part in the quorum; before that the file is empty. */
    private static final String TOOK_PART =
            "The votes and the log of this controller are in quorum; it must not start without.\n";

    /** The file in which Ratis keeps the term and the vote, in the folder of a group. */
    private static final String MEMORY = "current/raft-meta";

    /** scripts/cluster.sh writes this file too. */
    private static final String REMOVED = "quorum.removed";

    /** The last folder of a group whose snapshot could not be repaired, or whose metadata differed. Nothing reads it. */
    static final String SET_ASIDE = "quorum.damaged";

    private QuorumStorage() {}

    /** True if this controller still has to join a running quorum. */
    static boolean joining(Path directory) {
        return isMarked(directory, NodeDirectory.JOINING);
    }

    /** Records that the quorum has added this controller. */
    static void joined(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(NodeDirectory.JOINING));
        Folders.sync(directory);
    }

    /**
     * Throws {@link DirectoryException} if this controller was removed from the quorum: its log ends at that moment.
     */
    static void requireNotRemoved(Path directory) {
        if (isMarked(directory, REMOVED)) {
            throw new DirectoryException(directory
                    + " belongs to a controller that was removed from the quorum. To add it again, move the directory"
                    + " away and run: " + ClusterCommand.of("quorum add N"));
        }
    }

    /**
     * Throws {@link DirectoryException} if this controller is to start from an image and has not received it in full.
     */
    static void requireImage(Path directory) {
        if (isMarked(directory, NodeDirectory.AWAITING_IMAGE)) {
            throw new DirectoryException(directory
                    + " has not received the image that it must start from. Repeat the command that was refused or"
                    + " interrupted: " + ClusterCommand.of("format --from-image FILE"));
        }
    }

    /** Keeps the controller from starting until {@link #filled} is called. */
    static void awaitImage(Path directory) throws IOException {
        Files.write(directory.resolve(NodeDirectory.AWAITING_IMAGE), new byte[0]);
        Folders.sync(directory);
    }

    /** Called when the image is complete and synced. */
    static void filled(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(NodeDirectory.AWAITING_IMAGE));
        Folders.sync(directory);
    }

    /** Records that this controller was removed from the quorum. */
    static void removed(Path directory) throws IOException {
        Files.write(directory.resolve(REMOVED), new byte[0]);
        Folders.sync(directory);
    }

    /** True if a controller has run in this directory. */
    static boolean started(Path directory) {
        return isMarked(directory, MARK);
    }

    static boolean isMarked(Path directory, String marker) {
        try {
            return FileLookup.exists(directory.resolve(marker));
        } catch (IOException e) {
            throw new DirectoryException(directory + " cannot be read (" + e.getMessage() + "); check its disk", e);
        }
    }

    static Path root(Path directory) {
        return directory.resolve(NodeFiles.QUORUM);
    }

    /** The folder in which Ratis keeps the log, the vote and the snapshots of that cluster. */
    static Path group(Path directory, String clusterId) {
        return root(directory).resolve(Uuids.quorumGroup(clusterId).toString());
    }

    /**
     * Moves the log, the vote and the snapshots aside, so that the controller joins the quorum like a new one. One that
     * is joining already keeps the files that it has set aside as a member.
     */
    static void joinAgain(Path directory, String clusterId) throws IOException {
        Path aside = directory.resolve(SET_ASIDE);
        if (joining(directory) && FileLookup.exists(aside)) {
            aside = aside.resolve("last-join");
        }
        FileUtils.deleteFully(aside);
        Folders.sync(directory);
        Files.write(directory.resolve(NodeDirectory.JOINING), new byte[0]);
        Folders.sync(directory);
        Files.move(group(directory, clusterId), aside);
        Folders.sync(root(directory));
    }

    /**
     * Throws {@link DirectoryException} if the log existed and is gone; else marks the directory as started. Returns
     * true if this is the first start.
     */
    static boolean begin(Path directory) throws IOException {
        Path mark = directory.resolve(MARK);
        Path root = root(directory);
        boolean first = !started(directory);
        boolean lost = !first && !Files.isDirectory(root);
        if (lost || !first && Files.size(mark) > 0 && !joining(directory) && !remembers(root)) {
            throw new DirectoryException(
                    directory + " has lost its metadata log (" + root.getFileName() + (lost ? "" : "/*/" + MEMORY)
                            + " is missing): restore it, or replace the controller (docs/operating/controllers.md)");
        }
        Files.createDirectories(root);
        try (FileChannel channel = FileChannel.open(mark, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Folders.sync(directory);
        return first;
    }

    /** False if the directory of a running controller was deleted or replaced. */
    static boolean isThere(Path directory) {
        return Files.exists(directory.resolve(MARK)) && Files.isDirectory(root(directory));
    }

    private static boolean remembers(Path root) throws IOException {
        try (Stream<Path> groups = Files.list(root)) {
            return groups.anyMatch(group -> Files.exists(group.resolve(MEMORY)));
        }
    }

    /** Records that this controller may have voted and acknowledged entries: it must not start without these again. */
    static void takesPart(Path directory) throws IOException {
        Path mark = directory.resolve(MARK);
        if (Files.size(mark) == 0) {
            Files.writeString(mark, TOOK_PART);
            Folders.syncFile(mark);
        }
    }
}
