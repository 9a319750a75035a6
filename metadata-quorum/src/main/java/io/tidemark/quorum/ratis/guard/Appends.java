package io.tidemark.quorum.ratis.guard;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;

/**
 * Keeps the members in a follower's memory equal to those of its log (R7.106). Ratis adopts the members of an append
 * before it changes the log. It drops them again if the append replaces entries, and drops those of later entries if
 * the append is a late repeat. Called under the lock of {@link PeerCalls}.
 */
final class Appends {
    private Appends() {}

    static CompletableFuture<AppendEntriesReplyProto> store(
            RaftServer ratis, RaftServer.Division division, AppendEntriesRequestProto sent) throws IOException {
        return pass(ratis, division, wakingOnlyAMember(division, sent))
                .thenApply(answer -> skippingAStaleTail(sent, answer));
    }

    /**
     * Asks for all entries behind the commit index if the log differs from the leader's. Ratis goes back one entry at a
     * time, with growing pauses, so a former leader would take minutes to get rid of its tail.
     */
    private static AppendEntriesReplyProto skippingAStaleTail(
            AppendEntriesRequestProto append, AppendEntriesReplyProto answer) {
        return answer.getResult() == AppendResult.INCONSISTENCY
                        && answer.getNextIndex() == append.getPreviousLog().getIndex()
                ? answer.toBuilder()
                        .setNextIndex(Math.min(answer.getNextIndex(), answer.getFollowerCommit() + 1))
                        .build()
                : answer;
    }

    private static CompletableFuture<AppendEntriesReplyProto> pass(
            RaftServer ratis, RaftServer.Division division, AppendEntriesRequestProto append) throws IOException {
        if (append.getEntriesCount() == 0) {
            return ratis.appendEntriesAsync(append);
        }
        RaftLog log = division.getRaftLog();
        TermIndex last = TermIndex.valueOf(append.getEntries(append.getEntriesCount() - 1));
        if (log.contains(last)) {
            return confirmAgain(ratis, append, last);
        }
        if (append.getEntriesList().stream().noneMatch(LogEntryProto::hasConfigurationEntry)
                || !PeerCalls.mayReplaceEntries(division, append)) {
            return ratis.appendEntriesAsync(append);
        }
        // The second pass replaces nothing. Ratis would refuse it if the first one had committed its entries.
        AppendEntriesRequestProto twice = append.toBuilder().setLeaderCommit(-1).build();
        CompletableFuture<AppendEntriesReplyProto> stored = ratis.appendEntriesAsync(twice);
        if (log.contains(last)) {
            return stored.thenCombine(ratis.appendEntriesAsync(twice), (answer, second) -> answer);
        }
        return stored;
    }

    /** Answers a repeat like a heartbeat behind its last entry, which leaves the members alone. */
    private static CompletableFuture<AppendEntriesReplyProto> confirmAgain(
            RaftServer ratis, AppendEntriesRequestProto append, TermIndex last) throws IOException {
        return ratis.appendEntriesAsync(append.toBuilder()
                        .clearEntries()
                        .setPreviousLog(last.toProto())
                        .build())
                .thenApply(answer -> answer.getResult() != AppendResult.SUCCESS
                        ? answer.toBuilder().setIsHearbeat(false).build()
                        : answer.toBuilder()
                                .setIsHearbeat(false)
                                .setMatchIndex(last.getIndex())
                                .setNextIndex(last.getIndex() + 1)
                                .build());
    }

    /**
     * Lets a joining controller begin its election timer with the entry that adds it. Ratis goes by a flag of the
     * leader: too early, the controller closes itself at the first timeout as a stranger; too late, it never stands.
     */
    private static AppendEntriesRequestProto wakingOnlyAMember(
            RaftServer.Division division, AppendEntriesRequestProto append) {
        if (division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING) {
            return append;
        }
        boolean adds = append.getEntriesList().stream()
                .filter(entry -> entry.getIndex() > append.getLeaderCommit())
                .flatMap(entry -> entry.getConfigurationEntry().getPeersList().stream())
                .anyMatch(peer -> peer.getId().equals(division.getId().toByteString()));
        boolean follows = !append.hasPreviousLog()
                || division.getRaftLog().getNextIndex()
                        > append.getPreviousLog().getIndex();
        boolean added = !append.getInitializing() && Votes.isMember(division, division.getId());
        return append.toBuilder().setInitializing(!(adds && follows || added)).build();
    }
}
