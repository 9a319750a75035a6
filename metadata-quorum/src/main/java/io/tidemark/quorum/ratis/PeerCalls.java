package io.tidemark.quorum.ratis;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.IOUtils;

/**
 * Hands the appends and the requests for votes of other controllers to Ratis, one at a time (R7.104). Ratis 3.3.0
 * checks the term of an append under its lock, but changes the log after it has released the lock. A vote in between
 * would overlook entries that this controller then confirms, and a former leader's entries could replace those of the
 * next one. Thread-safe.
 */
final class PeerCalls {
    private final RaftServer server;

    /** Completes when Ratis has finished all appends so far, with or without success. */
    private CompletableFuture<?> finished = CompletableFuture.completedFuture(null);

    PeerCalls(RaftServer server) {
        this.server = server;
    }

    synchronized RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        return server.requestVote(request);
    }

    /**
     * Confirms entries only after all earlier appends are synced. Ratis confirms at once the entries that its log has
     * already, although the append that brought them may still wait for the disk. A heartbeat confirms nothing, so it
     * does not wait.
     */
    synchronized CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
            throws IOException {
        CompletableFuture<AppendEntriesReplyProto> answer = server.appendEntriesAsync(bounded(request));
        if (request.getEntriesCount() == 0) {
            return answer;
        }
        CompletableFuture<?> earlier = finished;
        finished = CompletableFuture.allOf(earlier, answer).exceptionally(failure -> null);
        return answer.thenCompose(reply -> reply.getResult() == AppendResult.SUCCESS
                ? earlier.thenApply(synced -> reply)
                : CompletableFuture.completedFuture(reply));
    }

    /** Does the same as {@link #append}, for the transport that waits for the answer. */
    AppendEntriesReplyProto appendAndWait(AppendEntriesRequestProto request) throws IOException {
        try {
            return append(request).join();
        } catch (CompletionException e) {
            throw IOUtils.asIOException(e.getCause());
        }
    }

    /**
     * Returns the request with its commit index capped at its last entry. A request that starts at the beginning of the
     * log names no previous entry, and Ratis then commits one entry more than the request holds. If the follower was the
     * leader for a moment before, that entry is its own, and the follower refuses the leader's log from then on.
     */
    static AppendEntriesRequestProto bounded(AppendEntriesRequestProto append) {
        long lastSent = append.getEntriesCount() - 1;
        return append.hasPreviousLog() || append.getLeaderCommit() <= lastSent
                ? append
                : append.toBuilder().setLeaderCommit(lastSent).build();
    }
}
