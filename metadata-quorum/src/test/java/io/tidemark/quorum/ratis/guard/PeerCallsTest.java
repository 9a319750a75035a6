package io.tidemark.quorum.ratis.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.common.reflect.Reflection;
import io.tidemark.quorum.ratis.QuorumHarness;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cluster")
class PeerCallsTest {
    private static final AppendEntriesRequestProto APPEND = AppendEntriesRequestProto.newBuilder()
            .setServerRequest(RaftRpcRequestProto.newBuilder()
                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.emptyGroupId())))
            .addEntries(LogEntryProto.getDefaultInstance())
            .build();

    /** The names of the calls that have reached Ratis. */
    private final List<String> passed = new ArrayList<>();

    private final CompletableFuture<AppendEntriesReplyProto> synced = new CompletableFuture<>();
    private long flushIndex;
    private AppendEntriesReplyProto heartbeatAnswer;

    @Test
    void voteWaitsUntilAnAppendHasChangedTheLog() throws Exception {
        List<String> calls = new CopyOnWriteArrayList<>();
        CountDownLatch appended = new CountDownLatch(1);
        PeerCalls peers = new PeerCalls(Reflection.newProxy(RaftServer.class, (proxy, method, arguments) -> {
            if (method.getName().equals("requestVote")) {
                calls.add("vote");
                return RequestVoteReplyProto.getDefaultInstance();
            }
            calls.add("term checked");
            appended.await();
            calls.add("log changed");
            return new CompletableFuture<>();
        }));
        FutureTask<?> append = new FutureTask<>(() -> peers.append(AppendEntriesRequestProto.getDefaultInstance()));
        FutureTask<?> vote = new FutureTask<>(() -> peers.vote(RequestVoteRequestProto.getDefaultInstance()));
        Thread voter = new Thread(vote);

        new Thread(append).start();
        Awaitility.await().atMost(QuorumHarness.PATIENCE).until(() -> !calls.isEmpty());
        voter.start();
        Awaitility.await()
                .atMost(QuorumHarness.PATIENCE)
                .until(() -> vote.isDone() || voter.getState() == Thread.State.BLOCKED);
        appended.countDown();
        append.get();
        vote.get();

        assertThat(calls).containsExactly("term checked", "log changed", "vote");
    }

    @Test
    void snapshotReachesRatisOnlyWhenNoAppendWaitsForTheDisk() throws IOException {
        PeerCalls peers = withSlowDisk(RaftPeerRole.FOLLOWER);
        InstallSnapshotRequestProto snapshot = InstallSnapshotRequestProto.getDefaultInstance();
        peers.append(APPEND);

        assertThatIOException().isThrownBy(() -> peers.install(snapshot)).withMessageContaining("waits for its disk");
        synced.complete(AppendEntriesReplyProto.getDefaultInstance());
        peers.install(snapshot);

        assertThat(passed).containsExactly("appendEntriesAsync", "installSnapshot");
    }

    @Test
    void appendsOfAFollowerWaitForTheDiskTogether() throws IOException {
        PeerCalls peers = withSlowDisk(RaftPeerRole.FOLLOWER);

        peers.append(APPEND);
        peers.append(APPEND);

        assertThat(passed).hasSize(2);
    }

    @Test
    void appendThatDeposesALeaderHasTheLogToItself() throws IOException {
        PeerCalls peers = withSlowDisk(RaftPeerRole.LEADER);
        peers.append(APPEND);

        assertThatIOException().isThrownBy(() -> peers.append(APPEND)).withMessageContaining("waits for its disk");
        assertThat(passed).hasSize(1);
    }

    @ParameterizedTest(name = "entry 7 of term {0}, synced up to {1}, last append {2}, {3}: {4}")
    @CsvSource({
        "3, 7, none,    SUCCESS,        7",
        "3, 9, synced,  SUCCESS,        7",
        "3, 6, none,    SUCCESS,       -1",
        "3, 7, waiting, SUCCESS,       -1",
        "3, 7, failed,  SUCCESS,       -1",
        "2, 7, none,    SUCCESS,       -1",
        "3, 7, none,    INCONSISTENCY, -1",
    })
    void heartbeatConfirmsOnlyASyncedEntryOfItsLeader(
            long term, long flushed, String append, AppendEntriesReplyProto.AppendResult result, long confirmed)
            throws IOException {
        flushIndex = flushed;
        heartbeatAnswer = AppendEntriesReplyProto.newBuilder()
                .setResult(result)
                .setMatchIndex(-1)
                .build();
        PeerCalls peers = withSlowDisk(RaftPeerRole.FOLLOWER);
        if (!append.equals("none")) {
            peers.append(APPEND);
        }
        if (append.equals("synced")) {
            synced.complete(AppendEntriesReplyProto.getDefaultInstance());
        } else if (append.equals("failed")) {
            synced.completeExceptionally(new IOException("the disk fails"));
        }

        AppendEntriesRequestProto heartbeat = APPEND.toBuilder()
                .clearEntries()
                .setLeaderTerm(3)
                .setPreviousLog(TermIndex.valueOf(term, 7).toProto())
                .build();
        assertThat(peers.append(heartbeat).join().getMatchIndex()).isEqualTo(confirmed);
    }

    /** Ratis has none of the entries here, and answers appends when {@link #synced} completes. They make it a follower. */
    private PeerCalls withSlowDisk(RaftPeerRole role) {
        RaftLog log = Reflection.newProxy(RaftLog.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "getFlushIndex" -> flushIndex;
            case "getLastEntryTermIndex" -> TermIndex.valueOf(1, 0);
            default -> null;
        });
        DivisionInfo info = Reflection.newProxy(
                DivisionInfo.class, (proxy, method, arguments) -> role == RaftPeerRole.FOLLOWER || !passed.isEmpty());
        RaftServer.Division division = Reflection.newProxy(
                RaftServer.Division.class,
                (proxy, method, arguments) -> method.getName().equals("getInfo") ? info : log);
        return new PeerCalls(Reflection.newProxy(RaftServer.class, (proxy, method, arguments) -> {
            if (method.getName().equals("getDivision")) {
                return division;
            }
            if (arguments[0] instanceof AppendEntriesRequestProto append && append.getEntriesCount() == 0) {
                return CompletableFuture.completedFuture(heartbeatAnswer);
            }
            passed.add(method.getName());
            return method.getName().equals("installSnapshot")
                    ? InstallSnapshotReplyProto.getDefaultInstance()
                    : synced.copy();
        }));
    }

    @ParameterizedTest(name = "previous {0}, {1} entries, commit {2}: {3}")
    @CsvSource({
        "-1, 0, -1, -1",
        "-1, 0,  0, -1",
        "-1, 0,  9, -1",
        "-1, 1,  0,  0",
        "-1, 2,  9,  1",
        " 4, 0,  9,  9",
        " 4, 2,  9,  9",
    })
    void appendFromTheLogStartCommitsNoMoreThanItHolds(long previous, int entries, long commit, long then) {
        AppendEntriesRequestProto.Builder append =
                AppendEntriesRequestProto.newBuilder().setLeaderCommit(commit);
        if (previous >= 0) {
            append.setPreviousLog(TermIndexProto.newBuilder().setTerm(1).setIndex(previous));
        }
        for (int i = 0; i < entries; i++) {
            append.addEntries(LogEntryProto.newBuilder().setTerm(1).setIndex(previous + 1 + i));
        }
        assertThat(PeerCalls.bounded(append.build()).getLeaderCommit()).isEqualTo(then);
    }
}
