package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.SnapshotCodec;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.QuorumQuery.Recovery;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.quorum.core.MirrorDecisions;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.KeyframeFile;
import io.tidemark.quorum.files.RecoveryFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/**
 * Creates the directories of a new quorum from an image, after a majority of the controllers was lost. Each directory
 * gets the image as a snapshot at its original term and index, with the files that Ratis keeps beside a snapshot. So
 * the indices of new entries, and the broker epochs, which are such indices, continue above the image.
 *
 * <p>Decisions that the lost controllers made after the image are gone. Two things keep the new history from being
 * taken for the old one. Terms continue far above any that the old history can have reached, so an entry of a lost
 * controller that returns never looks like a new one. And each directory records the recovery, so that brokers learn of
 * it.
 */
public final class NewQuorum {
    /** More elections than any quorum holds between an image and its end. */
    static final long TERMS_APART = 1_000_000;

    /**
     * The image that the new quorum starts from.
     *
     * @param index of the last entry that the image covers, including entries of Ratis itself
     */
    public record Beginning(long term, long index, byte[] bytes, Recovery recovery) {
        /**
         * Reads a file that {@code metadata-log.sh export} wrote; its name holds the term and the index.
         *
         * @param id of the recovery, the same for all controllers
         * @throws IOException if the file is incomplete, damaged, or does not have such a name
         */
        public static Beginning read(Path file, String id) throws IOException {
            KeyframeFile keyframe = KeyframeFile.parse(file)
                    .orElseThrow(() -> new IOException(file
                            + " must be named snapshot.TERM_INDEX, as 'tidemark metadata export"
                            + " DIRECTORY' names it: the log continues at the index in the name"));
            Path digest = KeyframeFile.digestOf(file);
            if (Files.exists(file) && !Files.exists(digest)) {
                throw new IOException(digest + " is missing; export writes it together with the image");
            }
            byte[] bytes = keyframe.verifiedBytes();
            ClusterImage image;
            try {
                image = SnapshotCodec.decode(bytes);
                if (image.index() > keyframe.index() || image.level() == 0) {
                    throw new IOException(file + " holds the state at index " + image.index() + ", but its name says "
                            + keyframe.index());
                }
            } catch (UnreadableException e) {
                throw new IOException(file + " cannot be read: " + e.getMessage(), e);
            }
            Recovery recovery = new Recovery(id, keyframe.index(), before(keyframe));
            MetadataEntry halt = MirrorDecisions.halt(image);
            if (halt.records().isEmpty()) {
                return new Beginning(keyframe.term(), keyframe.index(), bytes, recovery);
            }
            // The halt takes an index of its own, so that a broker which has the old image notices it.
            long index = keyframe.index() + 1;
            return new Beginning(keyframe.term(), index, SnapshotCodec.encode(image.apply(index, halt)), recovery);
        }

        /** Returns the recoveries in the history of the image itself. */
        private static List<Recovery.Past> before(KeyframeFile image) throws IOException {
            Path file = RecoveryFile.beside(image.path());
            Recovery last = RecoveryFile.read(file);
            if (last.equals(Recovery.NONE) && image.term() > TERMS_APART) {
                throw new IOException(file
                        + " is missing; export writes it together with the image. The term of the image shows"
                        + " that the controllers were restored from an image before, and brokers may know"
                        + " what was lost then");
            }
            return last.all();
        }
    }

    private NewQuorum() {}

    /**
     * Marks the formatted directory of a controller that has never run, so that the controller does not start before
     * {@link #write} is done. Call it for all controllers of a quorum before the first {@link #write}: a controller
     * without the mark would start with an empty quorum.
     *
     * @throws DirectoryException if a controller has run there, or the directory is not formatted for this node and
     *     cluster
     */
    public static void prepare(Path directory, int nodeId, String clusterId) throws IOException {
        DirectoryIdentity identity = DirectoryIdentity.read(directory)
                .orElseThrow(() -> new DirectoryException(directory + " is not formatted"));
        if (identity.nodeId() != nodeId || !identity.clusterId().equals(clusterId)) {
            throw new DirectoryException(directory + " belongs to node " + identity.nodeId() + " of cluster "
                    + identity.clusterId() + ", not to node " + nodeId + " of cluster " + clusterId);
        }
        if (QuorumStorage.started(directory)) {
            throw new DirectoryException(directory + " already holds the log of a controller: move it away first");
        }
        QuorumStorage.awaitImage(directory);
    }

    /**
     * Fills a prepared directory. Can be repeated until the controller runs, also with another image.
     *
     * @param voters all controllers of the new quorum, including this one
     * @throws DirectoryException as {@link #prepare}
     */
    public static void write(Path directory, int nodeId, String clusterId, List<QuorumVoter> voters, Beginning from)
            throws IOException {
        prepare(directory, nodeId, clusterId);
        Path group = QuorumStorage.group(directory, clusterId);
        Path snapshots = Files.createDirectories(group.resolve("sm"));
        Path current = Files.createDirectories(group.resolve("current"));
        // Delete the files of an earlier attempt: of two snapshots Ratis would use the one with the higher index.
        empty(snapshots);
        empty(current);
        String name = KeyframeFile.nameOf(from.term(), from.index());
        write(snapshots.resolve(name), from.bytes());
        write(
                KeyframeFile.digestOf(snapshots.resolve(name)),
                (KeyframeFile.md5(from.bytes()) + " *" + name + "\n").getBytes(StandardCharsets.US_ASCII));
        write(current.resolve("raft-meta.conf"), members(voters, from).toByteArray());
        RecoveryFile.write(RecoveryFile.in(directory), from.recovery());
        // Write this file last: without it Ratis does not recognize the folder as its own.
        write(
                current.resolve("raft-meta"),
                ("term=" + (from.term() + TERMS_APART) + "\nvotedFor=\n").getBytes(StandardCharsets.ISO_8859_1));
        for (Path folder : List.of(snapshots, current, group, group.getParent(), directory)) {
            Folders.sync(folder);
        }
        QuorumStorage.filled(directory);
    }

    private static void empty(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    private static LogEntryProto members(List<QuorumVoter> voters, Beginning from) {
        RaftConfigurationProto.Builder members = RaftConfigurationProto.newBuilder();
        voters.forEach(voter -> members.addPeers(RatisProperties.peer(voter).getRaftPeerProto()));
        return LogEntryProto.newBuilder()
                .setTerm(from.term())
                .setIndex(from.index())
                .setConfigurationEntry(members)
                .build();
    }

    private static void write(Path file, byte[] bytes) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            out.write(bytes);
        }
        Folders.syncFile(file);
    }
}
