package io.tidemark.quorum.ratis.guard;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/**
 * Runs the guards at the moments that Ratis reports only to its state machine. A subclass that overrides one of these
 * methods calls it first.
 */
@SuppressWarnings("this-escape") // The two guards that get this object only keep it for later.
public abstract class GuardedStateMachine extends BaseStateMachine {
    private final RatisSyncs syncs;
    private final BiConsumer<String, Throwable> fatal;
    private final MembersFile membersFile;
    private final KnownCommit knownCommit;
    private final LastInstallation installation;
    private final ElectionPause electionPause = new ElectionPause(this);
    private final ReceivedSnapshots receivedSnapshots = new ReceivedSnapshots(this);

    protected GuardedStateMachine(RatisSyncs syncs, BiConsumer<String, Throwable> fatal) {
        this.syncs = syncs;
        this.fatal = fatal;
        this.membersFile = new MembersFile(syncs.group());
        this.knownCommit = new KnownCommit(syncs.group());
        this.installation = new LastInstallation(syncs.group());
    }

    public final KnownCommit knownCommit() {
        return knownCommit;
    }

    public final ElectionPause electionPause() {
        return electionPause;
    }

    /** Returns the last entry of the log or else of the snapshot; null if there is neither. */
    final TermIndex lastEntry() {
        TermIndex inLog = division().getRaftLog().getLastEntryTermIndex();
        SnapshotInfo snapshot = getLatestSnapshot();
        return inLog != null || snapshot == null ? inLog : snapshot.getTermIndex();
    }

    /** Called regularly on the active controller; see {@link FailedTransfer}. */
    public final void forgetFailedTransfer() {
        FailedTransfer.forget(division());
    }

    public final MembersFile membersFile() {
        return membersFile;
    }

    final LastInstallation installation() {
        return installation;
    }

    final ReceivedSnapshots receivedSnapshots() {
        return receivedSnapshots;
    }

    public final RatisSyncs syncs() {
        return syncs;
    }

    protected final RaftServer.Division division() {
        try {
            return getServer().join().getDivision(getGroupId());
        } catch (IOException e) {
            throw new IllegalStateException("the division is closed", e);
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        getStateMachineStorage().init(storage);
        syncs.started();
        membersFile.applied(membersFile.stored());
    }

    @Override
    public void pause() {
        receivedSnapshots.arrived();
    }

    @Override
    public void reinitialize() throws IOException {
        installation.loads();
        syncs.snapshotInstalled();
    }

    @Override
    public final CompletableFuture<Void> flush(long index) {
        syncs.beforeLogSync();
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Ends the node if the leader replaces an entry that counts as committed here. The image may hold that entry, and
     * would differ from that of the other controllers for ever. The next start computes it again from the log.
     */
    @Override
    public final CompletableFuture<Void> truncate(long index) {
        if (index <= division().getRaftLog().getLastCommittedIndex()) {
            fatal.accept(
                    "the active controller replaces the metadata entry at index " + index
                            + ", which counts as committed here; start this controller again",
                    null);
        }
        syncs.beforeTruncation();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (member.getPeerId().equals(leader) && knownCommit.isAfter(lastEntry())) {
            // The start has taken so long that an election came before its pause.
            fatal.accept("it was elected although it lacks committed entries; start this controller again", null);
        }
        if (leader != null) {
            syncs.termBegins(division().getInfo().getCurrentTerm());
        }
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
        membersFile.applied(LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(members)
                .build());
    }

    @Override
    public final void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
        syncs.failed(cause);
    }

    @Override
    public void close() {
        syncs.close();
    }
}
