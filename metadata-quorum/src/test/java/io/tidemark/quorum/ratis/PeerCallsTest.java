package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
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
