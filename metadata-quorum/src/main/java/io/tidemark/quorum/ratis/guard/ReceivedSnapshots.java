package io.tidemark.quorum.ratis.guard;

import io.tidemark.node.FileLookup;
import io.tidemark.quorum.files.Folders;
import io.tidemark.quorum.files.KeyframeFile;
import io.tidemark.quorum.files.NodeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.LifeCycle;

/**
 * Reconciles a snapshot of the leader with the log and the members (R7.108). Ratis keeps a log that reaches beyond the
 * snapshot even if it differs, adopts the members of any part even if it refuses that part, and swaps the folders of
 * the snapshots in steps that a crash can part.
 */
public final class ReceivedSnapshots {
    private static final String ARRIVING = "tmp";

    private final GuardedStateMachine machine;

    /** The last part of the snapshot that Ratis is installing; set and read under the lock of {@link PeerCalls}. */
    private InstallSnapshotRequestProto lastPart;

    /** The last entry of the newest snapshot that has arrived, or null; under the same lock. */
    private TermIndex newest;

    ReceivedSnapshots(GuardedStateMachine machine) {
        this.machine = machine;
    }

    /** Called before Ratis starts: publishes a snapshot that had arrived in full, and deletes the other remains. */
    public static void finish(Path group) throws IOException {
        Path snapshots = group.resolve(NodeFiles.SNAPSHOTS);
        for (Path folder : Folders.list(group.resolve(ARRIVING))) {
            for (KeyframeFile arrived : snapshotsIn(folder)) {
                if (new MembersFile(group).hasCopy(arrived.index())
                        && snapshotsIn(snapshots).stream().allMatch(own -> own.index() < arrived.index())) {
                    publish(arrived, Files.createDirectories(snapshots));
                }
            }
            FileUtils.deleteFully(folder);
        }
        for (Path folder : Folders.list(group)) {
            boolean replaced = folder.getFileName().toString().startsWith(NodeFiles.SNAPSHOTS + ".tmp");
            if (replaced && FileLookup.exists(snapshots)) {
                FileUtils.deleteFully(folder);
            } else if (replaced) {
                Files.move(folder, snapshots, StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    private static void publish(KeyframeFile arrived, Path snapshots) throws IOException {
        byte[] bytes;
        try {
            bytes = arrived.verifiedBytes();
        } catch (KeyframeFile.DamagedException e) {
            // This is an unfinished repeat of a snapshot that was never published.
            return;
        }
        KeyframeFile.write(snapshots, arrived.term(), arrived.index(), bytes);
        Folders.sync(snapshots.getParent());
    }

    private static List<KeyframeFile> snapshotsIn(Path folder) throws IOException {
        return Folders.list(folder).stream()
                .flatMap(file -> KeyframeFile.parse(file).stream())
                .toList();
    }

    InstallSnapshotReplyProto install(RaftServer ratis, InstallSnapshotRequestProto part) throws IOException {
        TermIndexProto position = part.getSnapshotChunk().getTermIndex();
        // This heartbeat deposes a leader, and commits the log up to the snapshot if the log has that entry.
        AppendResult probe = ratis.appendEntries(AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(part.getServerRequest())
                        .setLeaderTerm(part.getLeaderTerm())
                        .setPreviousLog(position)
                        .setLeaderCommit(position.getIndex())
                        .setInitializing(true)
                        .build())
                .getResult();
        RaftLog log = machine.division().getRaftLog();
        InstallSnapshotRequestProto.Builder checked = part.toBuilder().clearLastRaftConfigurationLogEntryProto();
        if (probe == AppendResult.NOT_LEADER || log.getLastCommittedIndex() >= position.getIndex()) {
            return ratis.installSnapshot(checked.build());
        }
        if (probe == AppendResult.SUCCESS
                || log.getFlushIndex() < log.getNextIndex() - 1
                || machine.getLifeCycleState() != LifeCycle.State.RUNNING
                || !machine.installation().isOver(machine.division().getInfo().getLastAppliedIndex())) {
            throw new IOException("the metadata log still waits for its disk");
        }
        if (machine.division().getInfo().getLastAppliedIndex() < log.getLastCommittedIndex()) {
            // Ratis writes the members of an applied entry and those of a snapshot through one temporary file, on two
            // threads. It closes the server if the second thread takes the file away from the first.
            throw new IOException("the controller still applies committed entries");
        }
        if (!part.getSnapshotChunk().getDone()) {
            return ratis.installSnapshot(checked.build());
        }
        lastPart = checked.setLastRaftConfigurationLogEntryProto(
                        MembersFile.notAfter(position.getIndex(), part.getLastRaftConfigurationLogEntryProto()))
                .build();
        try {
            InstallSnapshotReplyProto answer = ratis.installSnapshot(lastPart);
            machine.syncs().snapshotInstalled();
            return answer;
        } catch (IOException | RuntimeException e) {
            if (machine.getLifeCycleState() == LifeCycle.State.PAUSED) {
                // Ratis would leave the state machine paused for ever.
                machine.syncs().failed(e);
            }
            throw e;
        }
    }

    /** Called when the snapshot has arrived in full, before Ratis publishes it. */
    void arrived() {
        long index = lastPart.getSnapshotChunk().getTermIndex().getIndex();
        RaftLog log = machine.division().getRaftLog();
        if (log.getNextIndex() > index) {
            // The entry at this index is not the committed one, so neither it nor a later one can ever be committed.
            Throwable failure =
                    log.truncate(index).handle((done, problem) -> problem).join();
            // Ratis reports a failed truncation as done, but then leaves its mark of synced entries behind it.
            if (failure != null || log.getFlushIndex() >= index) {
                machine.syncs().failed(new IOException("the entries from " + index + " on cannot be removed", failure));
            }
        }
        LogEntryProto members = lastPart.getLastRaftConfigurationLogEntryProto();
        machine.syncs().orEnd(() -> machine.installation().begins(index, log.getNextIndex()));
        machine.syncs().snapshotReceived();
        machine.syncs().orEnd(() -> machine.membersFile().keep(index, members));
        machine.membersFile().applied(members);
        newest = TermIndex.valueOf(lastPart.getSnapshotChunk().getTermIndex());
    }

    /**
     * True if a received snapshot reaches beyond that entry. Ratis drops the log at once, but loads the snapshot on
     * another thread. Until then it takes the snapshot before that one for the end of its log, and would vote by it.
     */
    boolean reachBeyond(TermIndex entry) {
        return newest != null && newest.compareTo(entry) > 0;
    }
}
