package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.tidemark.config.QuorumVoter;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.quorum.ratis.guard.RatisSyncs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plays the leaders of a real controller whose log waits for its disk (R7.104). No sync of the log begins while the
 * test holds the lock of {@link RatisSyncs}.
 */
@Tag("cluster")
class SlowFollowerDiskTest {
    private QuorumHarness quorum;
    private QuorumServer follower;
    private RatisSyncs disk;
    private RaftLog log;
    private int leaderId;

    /** The last entry that all leaders have. */
    private TermIndex shared;

    /** An entry with metadata, which the tests send again at other places. */
    private LogEntryProto decision;

    @BeforeEach
    void leaveOneFollower(@TempDir Path folder) throws IOException {
        quorum = new QuorumHarness(folder, 3, id -> new ScriptedDecisions());
        long decided = quorum.order(new QuorumCommand.AllocateProducerIds(1, 1)).index();
        quorum.converged();
        leaderId = quorum.leader().nodeId();
        follower = quorum.follower();
        quorum.voters().stream()
                .filter(voter -> voter.id() != follower.nodeId())
                .forEach(voter -> quorum.kill(voter.id()));
        disk = follower.machine().syncs();
        log = follower.division().getRaftLog();
        decision = log.get(decided);
        // A heartbeat of a later term shuts out what the real leader may still have under way.
        long term = follower.status().term() + 10;
        send(term, TermIndex.valueOf(decision), decided).join();
        TermIndex last = log.getLastEntryTermIndex();
        LogEntryProto first = ofRatis(term, last.getIndex() + 1);
        shared = TermIndex.valueOf(first);
        send(term, last, shared.getIndex(), first).join();
        awaitApplied(shared.getIndex());
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    @Test
    void heartbeatCommitsNoEntryThatItsLeaderReplaces() throws IOException {
        long index = shared.getIndex() + 1;
        long oldTerm = shared.getTerm();
        long newTerm = oldTerm + 1;
        long imageIndex = follower.image().index();
        send(oldTerm, shared, shared.getIndex(), withMetadata(oldTerm, index)).join();

        CompletableFuture<?> stale;

        synchronized (disk) {
            stale = send(
                    oldTerm, TermIndex.valueOf(oldTerm, index), shared.getIndex(), withMetadata(oldTerm, index + 1));
            sendAside(newTerm, shared, ofRatis(newTerm, index));
            send(newTerm, TermIndex.valueOf(newTerm, index), index).join();
            assertThat(log.getLastCommittedIndex()).isEqualTo(shared.getIndex());
            assertThat(log.getTermIndex(index).getTerm())
                    .as("no truncation behind a write")
                    .isEqualTo(oldTerm);
        }
        stale.join();
        Awaitility.await().atMost(QuorumHarness.PATIENCE).ignoreExceptions().until(() -> {
            send(newTerm, shared, index, ofRatis(newTerm, index)).join();
            return follower.machine().applied().index() == index;
        });

        assertThat(follower.machine().applied().term()).isEqualTo(newTerm);
        assertThat(follower.image().index()).isEqualTo(imageIndex);
        assertThat(quorum.failures()).isEmpty();
    }

    @Test
    void noWriteFollowsATruncationBeforeItsEntriesAreSynced() throws IOException {
        long index = shared.getIndex() + 1;
        long oldTerm = shared.getTerm();
        long newTerm = oldTerm + 1;
        send(oldTerm, shared, shared.getIndex(), withMetadata(oldTerm, index), withMetadata(oldTerm, index + 1))
                .join();
        CompletableFuture<AppendEntriesReplyProto> replacing;

        synchronized (disk) {
            replacing = send(newTerm, shared, shared.getIndex(), ofRatis(newTerm, index));
            sendAside(newTerm, TermIndex.valueOf(newTerm, index), withMetadata(newTerm, index + 1));
            assertThat(log.getNextIndex()).isEqualTo(index + 1);
            assertThat(replacing).isNotDone();
        }

        assertThat(replacing.join().getMatchIndex()).isEqualTo(index);
    }

    @ParameterizedTest(name = "the repeat has {0} entries")
    @ValueSource(ints = {1, 2})
    void repeatedAppendIsConfirmedOnlyWhenAllOfItIsSynced(int count) throws IOException {
        long term = shared.getTerm();
        long commit = shared.getIndex();
        LogEntryProto[] entries = new LogEntryProto[count];
        for (int i = 0; i < count; i++) {
            entries[i] = withMetadata(term, commit + 1 + i);
        }
        CompletableFuture<AppendEntriesReplyProto> repeat;
        CompletableFuture<Long> syncedAtAnswer;

        synchronized (disk) {
            CompletableFuture<AppendEntriesReplyProto> first = send(term, shared, commit, entries[0]);
            repeat = send(term, shared, commit, entries);
            syncedAtAnswer = repeat.thenApply(answer -> log.getFlushIndex());
            // Ratis answers on other threads, which these round trips give their turn.
            for (int i = 0; i < 20; i++) {
                assertThat(send(term, shared, commit).join().getResult()).isEqualTo(AppendResult.SUCCESS);
            }
            assertThat(first).isNotDone();
        }

        assertThat(repeat.join().getMatchIndex()).isEqualTo(commit + count);
        assertThat(syncedAtAnswer.join()).isEqualTo(commit + count);
    }

    @Test
    void controllerEndsIfItsCommittedEntryIsReplaced() {
        log.append(List.of(ofRatis(shared.getTerm() + 1, shared.getIndex()))).forEach(CompletableFuture::join);

        assertThat(quorum.failures())
                .singleElement()
                .asString()
                .contains("index " + shared.getIndex() + ", which counts as committed");
    }

    @Test
    void snapshotIsRefusedWhileAnEntryWithMembersIsApplied() throws IOException {
        long term = shared.getTerm();
        long index = shared.getIndex() + 1;
        LogEntryProto members =
                LogProtoUtils.toLogEntryProto(follower.division().getRaftConf(), term, index);
        InstallSnapshotRequestProto part = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(PreVote.header(
                        follower.division(),
                        RatisProperties.peerId(leaderId),
                        follower.division().getId()))
                .setLeaderTerm(term)
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setTermIndex(TermIndex.valueOf(term, index + 10).toProto()))
                .build();

        // The thread that applies the entry needs this lock before it has finished.
        synchronized (follower.machine().membersFile()) {
            send(term, shared, index, members).join();

            assertThatIOException()
                    .isThrownBy(() -> follower.peerCalls().install(part))
                    .withMessageContaining("still applies");
        }

        awaitApplied(index);
        assertThat(quorum.failures()).isEmpty();
    }

    /** The thread of Ratis' own election can overwrite the file with its older term, and a full disk empties it. */
    @ParameterizedTest
    @ValueSource(strings = {"term=1\nvotedFor=\n", ""})
    void noSecondVoteFollowsALostVoteFile(String overwritten) throws IOException {
        int id = follower.nodeId();
        long term = shared.getTerm() + 1;
        assertThat(votes(leaderId, term)).isTrue();
        quorum.kill(id);
        Path group = QuorumStorage.group(quorum.directory(id), quorum.clusterId());
        Files.writeString(group.resolve("current/raft-meta"), overwritten);

        quorum.startNode(id);

        follower = quorum.server(id);
        int other = quorum.voters().stream()
                .mapToInt(QuorumVoter::id)
                .filter(voter -> voter != id && voter != leaderId)
                .findFirst()
                .orElseThrow();
        assertThat(follower.status().term()).isEqualTo(term);
        assertThat(votes(other, term)).isFalse();
        assertThat(votes(other, term + 1)).isTrue();
    }

    private boolean votes(int candidate, long term) throws IOException {
        return follower.peerCalls()
                .vote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(PreVote.header(
                                follower.division(),
                                RatisProperties.peerId(candidate),
                                follower.division().getId()))
                        .setCandidateTerm(term)
                        .setCandidateLastEntry(shared.toProto())
                        .build())
                .getServerReply()
                .getSuccess();
    }

    private LogEntryProto withMetadata(long term, long index) {
        return decision.toBuilder().setTerm(term).setIndex(index).build();
    }

    /** Returns an entry that leaves the image alone, as a leader's first entry does. */
    private static LogEntryProto ofRatis(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setMetadataEntry(MetadataProto.getDefaultInstance())
                .build();
    }

    private CompletableFuture<AppendEntriesReplyProto> send(
            long term, TermIndex previous, long commit, LogEntryProto... entries) throws IOException {
        return follower.peerCalls()
                .append(AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(PreVote.header(
                                follower.division(),
                                RatisProperties.peerId(leaderId),
                                follower.division().getId()))
                        .setLeaderTerm(term)
                        .setPreviousLog(previous.toProto())
                        .setLeaderCommit(commit)
                        .addAllEntries(List.of(entries))
                        .build());
    }

    /** Sends an entry on another thread, and returns when the follower has taken the call or keeps it waiting. */
    private void sendAside(long term, TermIndex previous, LogEntryProto entry) {
        FutureTask<?> call = new FutureTask<>(() -> send(term, previous, shared.getIndex(), entry));
        Thread sender = new Thread(call);
        sender.start();
        Awaitility.await()
                .atMost(QuorumHarness.PATIENCE)
                .until(() -> call.isDone() || sender.getState() == Thread.State.WAITING);
    }

    private void awaitApplied(long index) {
        Awaitility.await("entry " + index + " is applied")
                .atMost(QuorumHarness.PATIENCE)
                .until(() -> follower.machine().applied().index() >= index);
    }
}
