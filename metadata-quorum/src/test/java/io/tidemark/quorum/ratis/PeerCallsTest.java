package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cluster")
class PeerCallsTest {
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
    void appendThatASnapshotHasDroppedHoldsNoLaterAnswerBack() throws IOException {
        AppendEntriesReplyProto confirmed = AppendEntriesReplyProto.newBuilder()
                .setResult(AppendResult.SUCCESS)
                .build();
        Queue<CompletableFuture<?>> answers =
                new ArrayDeque<>(List.of(new CompletableFuture<>(), CompletableFuture.completedFuture(confirmed)));
        RaftLog empty = Reflection.newProxy(RaftLog.class, (proxy, method, arguments) -> null);
        RaftServer.Division division =
                Reflection.newProxy(RaftServer.Division.class, (proxy, method, arguments) -> empty);
        PeerCalls peers = new PeerCalls(
                Reflection.newProxy(RaftServer.class, (proxy, method, arguments) -> switch (method.getName()) {
                    case "getDivision" -> division;
                    case "appendEntriesAsync" -> answers.remove();
                    default -> InstallSnapshotReplyProto.getDefaultInstance();
                }));
        AppendEntriesRequestProto append = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.emptyGroupId())))
                .addEntries(LogEntryProto.getDefaultInstance())
                .build();

        CompletableFuture<AppendEntriesReplyProto> dropped = peers.append(append);
        peers.install(InstallSnapshotRequestProto.newBuilder()
                .setSnapshotChunk(SnapshotChunkProto.newBuilder().setDone(true))
                .build());

        assertThat(dropped).isCompletedExceptionally();
        assertThat(peers.append(append)).isCompletedWithValue(confirmed);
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
