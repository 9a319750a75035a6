package io.tidemark.quorum.ratis.guard;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.ProtoUtils;

/**
 * Hands the calls of other controllers and of {@code Succession} to Ratis, one at a time (R7.104). Ratis 3.3.1 checks
 * the term of an append under its lock, but changes the log after it has released the lock. A vote in between would
 * overlook entries that this controller then confirms, and a former leader's entries could replace those of the next
 * one. Thread-safe.
 */
public final class PeerCalls {
    /** How long an append or a snapshot waits for its turn, milliseconds. The leader then sends it again. */
    private static final long TURN_MS = 1_000;

    private final RaftServer server;

    /** The answers to the appends that Ratis has not finished. */
    private final Set<CompletableFuture<?>> unfinished = ConcurrentHashMap.newKeySet();

    /** The answer to the last append that may have replaced entries. */
    private CompletableFuture<?> replacement = CompletableFuture.completedFuture(null);

    /** Ends with all heartbeats so far. Ratis raises the commit index for them on another thread. */
    private CompletableFuture<?> heartbeats = CompletableFuture.completedFuture(null);

    /** The log may hold entries that are not synced, whatever its flush index says. */
    private volatile boolean anAppendFailed;

    PeerCalls(RaftServer server) {
        this.server = server;
    }

    public synchronized RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        return server.requestVote(request);
    }

    public synchronized StartLeaderElectionReplyProto stand(StartLeaderElectionRequestProto request)
            throws IOException {
        return server.startLeaderElection(request);
    }

    /**
     * A snapshot waits for the unfinished appends. Ratis would drop their writes without an answer, and a follower
     * with an unanswered append never stands for election. It also waits for heartbeats, so that the commit index
     * stands still while {@link ReceivedSnapshots} works.
     */
    public InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        while (true) {
            CompletableFuture<?> obstacle;
            synchronized (this) {
                obstacle = earlierAppends();
                if (obstacle.isDone()) {
                    awaitEnd(heartbeats);
                    return server.installSnapshot(request);
                }
            }
            awaitEnd(obstacle);
        }
    }

    /**
     * An append that replaces entries has the log to itself. Ratis would confirm its entries without a sync if further
     * writes followed at once, and the sync of an earlier write would note a file that the truncation deletes (R7.103).
     * The first append to an empty log has it to itself too, because Ratis counts its entries as synced beforehand.
     * A heartbeat writes nothing, so it never waits for the disk.
     */
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        while (true) {
            CompletableFuture<?> obstacle;
            synchronized (this) {
                if (request.getEntriesCount() == 0) {
                    return heartbeat(request);
                }
                RaftServer.Division division = divisionOf(request);
                boolean replaces = mayReplaceEntries(division, request)
                        || division.getRaftLog().getLastEntryTermIndex() == null;
                obstacle = replaces ? earlierAppends() : replacement;
                if (obstacle.isDone()) {
                    return store(request, replaces);
                }
            }
            awaitEnd(obstacle);
        }
    }

    /**
     * Confirms the leader's own last entry again if it is synced. Ratis does not repeat an append whose answer was lost
     * with its connection, and its heartbeats confirm nothing. A new leader would then never commit its first entry.
     */
    private CompletableFuture<AppendEntriesReplyProto> heartbeat(AppendEntriesRequestProto request) throws IOException {
        long last = request.getPreviousLog().getIndex();
        boolean synced = request.hasPreviousLog()
                && request.getPreviousLog().getTerm() == request.getLeaderTerm()
                && unfinished.isEmpty()
                && !anAppendFailed;
        CompletableFuture<AppendEntriesReplyProto> answer = server.appendEntriesAsync(bounded(request));
        heartbeats = CompletableFuture.allOf(heartbeats, answer);
        if (!synced || divisionOf(request).getRaftLog().getFlushIndex() < last) {
            return answer;
        }
        return answer.thenApply(reply -> reply.getResult() == AppendResult.SUCCESS
                ? reply.toBuilder().setMatchIndex(last).build()
                : reply);
    }

    private RaftServer.Division divisionOf(AppendEntriesRequestProto request) throws IOException {
        return server.getDivision(
                ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
    }

    /** A leader adds entries of its own until the append deposes it, so its log does not tell beforehand. */
    static boolean mayReplaceEntries(RaftServer.Division division, AppendEntriesRequestProto request) {
        RaftLog log = division.getRaftLog();
        return !division.getInfo().isFollower()
                || request.getEntriesList().stream().anyMatch(entry -> {
                    TermIndex stored = log.getTermIndex(entry.getIndex());
                    return stored != null && stored.getTerm() != entry.getTerm();
                });
    }

    private CompletableFuture<?> earlierAppends() {
        return CompletableFuture.allOf(unfinished.toArray(CompletableFuture<?>[]::new));
    }

    private static void awaitEnd(CompletableFuture<?> obstacle) throws IOException {
        boolean ended = obstacle.handle((answer, failure) -> true)
                .completeOnTimeout(false, TURN_MS, TimeUnit.MILLISECONDS)
                .join();
        if (!ended) {
            throw new IOException("the metadata log still waits for its disk");
        }
    }

    /**
     * Confirms the entries only after all earlier appends are synced. Ratis confirms at once the entries that its log
     * has already, although the append that brought them may still wait for the disk.
     */
    private CompletableFuture<AppendEntriesReplyProto> store(AppendEntriesRequestProto request, boolean replaces)
            throws IOException {
        CompletableFuture<?> earlier = earlierAppends();
        CompletableFuture<AppendEntriesReplyProto> answer = server.appendEntriesAsync(bounded(request));
        unfinished.add(answer);
        if (replaces) {
            replacement = answer;
        }
        return answer.whenComplete((reply, failure) -> {
                    if (failure != null) {
                        anAppendFailed = true;
                    }
                    unfinished.remove(answer);
                })
                .thenCompose(reply -> reply.getResult() == AppendResult.SUCCESS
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
     * log names no previous entry, and Ratis then commits one entry more than the request holds. If the follower was
     * the leader for a moment before, that entry is its own, and the follower refuses the leader's log from then on.
     */
    static AppendEntriesRequestProto bounded(AppendEntriesRequestProto append) {
        long lastSent = append.getEntriesCount() - 1;
        return append.hasPreviousLog() || append.getLeaderCommit() <= lastSent
                ? append
                : append.toBuilder().setLeaderCommit(lastSent).build();
    }
}
