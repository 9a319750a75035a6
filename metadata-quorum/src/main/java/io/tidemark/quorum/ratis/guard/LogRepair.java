package io.tidemark.quorum.ratis.guard;

import io.tidemark.quorum.files.Finding;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.NodeFiles;
import io.tidemark.quorum.files.RawEntry;
import io.tidemark.quorum.files.SegmentFile;
import io.tidemark.quorum.files.SegmentReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the log files into a state that Ratis can continue from, before it reads them (R7.107). Ratis does not start
 * after a torn write or an unfinished purge, misreads an unfinished truncation, and keeps a log that does not lead to
 * its snapshot. Removed entries were never acknowledged, or are in the snapshot, or get a {@link KnownCommit}. Every step can be
 * repeated after a crash.
 */
public final class LogRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LogRepair.class);

    private final Path group;
    private final long snapshotTerm;
    private final long snapshotIndex;
    private final BooleanSupplier cutsInDoubt;

    /** The files that have been read and stay, and the entries in them that name members. */
    private final List<Path> kept = new ArrayList<>();

    private final List<LogEntryProto> members = new ArrayList<>();
    private long end;
    private boolean leadsToSnapshot = true;

    /**
     * @param snapshotIndex -1 without a snapshot
     * @param cutsInDoubt decides on a tail that looks torn, but has committed entries. A follower that was catching up
     *     leaves that behind, and so does a disk that has lost a sector.
     */
    public LogRepair(Path group, long snapshotTerm, long snapshotIndex, BooleanSupplier cutsInDoubt) {
        this.group = group;
        this.snapshotTerm = snapshotTerm;
        this.snapshotIndex = snapshotIndex;
        this.cutsInDoubt = cutsInDoubt;
        this.end = snapshotIndex;
    }

    /** Returns what is lost, or null if the log and the members are whole now. */
    public String run() throws IOException {
        dropEmptyFiles();
        List<SegmentFile> files = files();
        for (int i = 0; i < files.size(); i++) {
            SegmentFile file = files.get(i);
            if (file.first() != end + 1 && file.first() > snapshotIndex + 1) {
                return file.path().getParent() + " has lost the entries " + (end + 1) + " to " + (file.first() - 1);
            } else if (file.first() != end + 1) {
                dropKept("it is left over from a purge");
            }
            List<Finding> findings = new ArrayList<>();
            SegmentReader reader = read(file, findings);
            if (end == file.last() || file.isOpen() && findings.isEmpty()) {
                continue;
            }
            if (reader.tear() >= 0 && (!findings.get(0).isDamage() || cutsInDoubt.getAsBoolean())) {
                if (reader.committedBehindTear() != null) {
                    LOG.warn("{}. The others have the committed entries; check the disk", findings.get(0));
                    KnownCommit.note(group, reader.committedBehindTear());
                }
                cut(file.path(), reader.tear());
            } else if (file.last() <= snapshotIndex) {
                end = file.last();
                dropKept("the snapshot holds its entries, and " + findings.get(0));
            } else if (reader.position() == Files.size(file.path()) && !NewestLogFile.isNoted(group)) {
                finishTruncation(file, files.subList(i + 1, files.size()));
                break;
            } else {
                return findings.get(0).toString();
            }
        }
        dropEmptyFiles();
        if (!kept.isEmpty() && (end < snapshotIndex || !leadsToSnapshot)) {
            NewestLogFile.forget(group);
            dropKept("it does not lead to the snapshot at index " + snapshotIndex);
        }
        return MembersFile.repair(group, snapshotIndex, members);
    }

    private List<SegmentFile> files() throws IOException {
        return Folders.list(group.resolve(NodeFiles.CURRENT)).stream()
                .flatMap(file -> SegmentFile.parse(file).stream())
                .sorted()
                .toList();
    }

    /** Ratis begins a new file even if the truncation before it has failed, so an empty one may lie anywhere. */
    private void dropEmptyFiles() throws IOException {
        for (SegmentFile file : files()) {
            if (file.isOpen() && isEmpty(file)) {
                NewestLogFile.forget(group);
                Files.delete(file.path());
                kept.remove(file.path());
            }
        }
    }

    private static boolean isEmpty(SegmentFile file) throws IOException {
        List<Finding> findings = new ArrayList<>();
        try (SegmentReader reader = new SegmentReader(file, findings::add)) {
            return reader.next() == null && findings.stream().noneMatch(Finding::isDamage);
        }
    }

    /** Reads up to the first finding. A closed file ends where its name says: Ratis does not sync a truncation. */
    private SegmentReader read(SegmentFile file, List<Finding> findings) throws IOException {
        kept.add(file.path());
        end = file.first() - 1;
        try (SegmentReader reader = new SegmentReader(file, findings::add)) {
            while (end < file.last()) {
                RawEntry entry = reader.next();
                if (entry == null || !findings.isEmpty()) {
                    break;
                }
                end = entry.index();
                leadsToSnapshot &= end != snapshotIndex || entry.term() == snapshotTerm;
                if (entry.kind() == RawEntry.Kind.CONFIGURATION) {
                    members.add(LogEntryProto.newBuilder()
                            .setTerm(entry.term())
                            .setIndex(end)
                            .setConfigurationEntry(RaftConfigurationProto.parseFrom(entry.data()))
                            .build());
                }
            }
            return reader;
        }
    }

    private void cut(Path file, long length) throws IOException {
        LOG.info("cutting {} behind entry {}, at byte {}: a crash has torn the last write", file, end, length);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(length);
            channel.force(true);
        }
    }

    private void finishTruncation(SegmentFile file, List<SegmentFile> later) throws IOException {
        LOG.info("finishing the truncation of {} behind entry {}", file.path(), end);
        for (int i = later.size() - 1; i >= 0; i--) {
            Files.delete(later.get(i).path());
        }
        kept.remove(file.path());
        if (end < file.first()) {
            Files.delete(file.path());
        } else {
            Path renamed = file.path().resolveSibling("log_" + file.first() + "-" + end);
            kept.add(Files.move(file.path(), renamed, StandardCopyOption.ATOMIC_MOVE));
        }
    }

    /** Deletes the newest file first, so that a crash never leaves a log that begins behind the snapshot. */
    private void dropKept(String reason) throws IOException {
        for (int i = kept.size() - 1; i >= 0; i--) {
            LOG.info("deleting {}: {}", kept.get(i), reason);
            Files.delete(kept.get(i));
        }
        kept.clear();
        members.clear();
        leadsToSnapshot = true;
    }
}
