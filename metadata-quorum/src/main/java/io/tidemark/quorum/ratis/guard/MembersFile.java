package io.tidemark.quorum.ratis.guard;

import io.tidemark.node.FileLookup;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of the members for each snapshot (R7.106). After a purge Ratis has them in one file only. Without that
 * file it takes the voters of the node's file for the members, and with a damaged one it does not start. Thread-safe.
 */
public final class MembersFile {
    private static final Logger LOG = LoggerFactory.getLogger(MembersFile.class);

    private final Path ofRatis;
    private final NumberNote copies;

    /** The newest members that were applied or received; null before the first. */
    private LogEntryProto last;

    MembersFile(Path group) {
        this.ofRatis = group.resolve(NodeFiles.CURRENT).resolve("raft-meta.conf");
        this.copies = new NumberNote(group, "members-of-snapshot-");
    }

    /**
     * Called before Ratis starts. Returns what is lost, or null if Ratis will find the members.
     *
     * @param snapshotIndex -1 without a snapshot
     * @param inLog the entries of the log that name members
     */
    static String repair(Path group, long snapshotIndex, List<LogEntryProto> inLog) throws IOException {
        MembersFile members = new MembersFile(group);
        // Ratis remembers the voters of its first start until it has applied an entry, and refuses to start with
        // others.
        // A quorum that cannot form because of a wrong list could then not be corrected.
        Files.deleteIfExists(members.ofRatis.resolveSibling(NodeFiles.FIRST_VOTERS));
        LogEntryProto stored = read(members.ofRatis);
        if (snapshotIndex < 0) {
            // The log has every change of the members.
            if (stored == null) {
                Files.deleteIfExists(members.ofRatis);
            }
            return null;
        }
        LogEntryProto copy = read(members.copies.file(snapshotIndex));
        LogEntryProto right = newer(stored, copy);
        if (right == null && !inLog.isEmpty()) {
            right = notAfter(snapshotIndex, inLog.get(0));
        }
        if (right == null) {
            return members.ofRatis + " has lost the members of the quorum";
        }
        if (!right.equals(stored)) {
            LOG.info("{} lacks the members of the quorum: writing them again", members.ofRatis);
            Folders.replace(members.ofRatis, right.toByteArray());
        }
        if (copy == null) {
            Folders.replace(members.copies.file(snapshotIndex), right.toByteArray());
        }
        return null;
    }

    /**
     * Returns these members as an entry at that index at the latest, because Ratis forgets members whose index an
     * append covers. Members from later in the log are safe: a majority of them has entries that this controller lacks.
     */
    static LogEntryProto notAfter(long index, LogEntryProto members) {
        return members.toBuilder().setIndex(Math.min(index, members.getIndex())).build();
    }

    /** Returns null if the file is missing or damaged. */
    private static LogEntryProto read(Path file) throws IOException {
        try {
            LogEntryProto entry = FileLookup.exists(file) ? LogEntryProto.parseFrom(Files.readAllBytes(file)) : null;
            return entry != null && entry.getConfigurationEntry().getPeersCount() > 0 ? entry : null;
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    private static LogEntryProto newer(LogEntryProto one, LogEntryProto other) {
        return one == null || other != null && other.getIndex() > one.getIndex() ? other : one;
    }

    /** Returns the members that Ratis has stored, or null. */
    LogEntryProto stored() throws IOException {
        return read(ofRatis);
    }

    synchronized void applied(LogEntryProto members) {
        last = newer(last, members);
    }

    /** Called before the controller writes a snapshot of its own. */
    public void beforeSnapshot(long index) throws IOException {
        LogEntryProto members;
        synchronized (this) {
            members = last;
        }
        if (members == null) {
            throw new IOException("this controller has not applied an entry yet");
        }
        keep(index, members);
    }

    void keep(long snapshotIndex, LogEntryProto members) throws IOException {
        Folders.replace(copies.file(snapshotIndex), members.toByteArray());
    }

    boolean hasCopy(long snapshotIndex) throws IOException {
        return read(copies.file(snapshotIndex)) != null;
    }

    /** Deletes the copies of the snapshots before that one. */
    public void dropBefore(long snapshotIndex) throws IOException {
        for (long index : copies.numbers()) {
            if (index < snapshotIndex) {
                Files.deleteIfExists(copies.file(index));
            }
        }
    }
}
