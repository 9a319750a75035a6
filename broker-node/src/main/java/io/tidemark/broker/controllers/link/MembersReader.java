package io.tidemark.broker.controllers.link;

import com.google.common.base.Throwables;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.AnswerParts;
import io.tidemark.model.codec.ClockCodec;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumQuery.Members;
import io.tidemark.model.metadata.QuorumQuery.MembersAnswer;
import io.tidemark.node.ClusterClock;
import io.tidemark.node.OtherClusterException;
import io.tidemark.node.SocketErrors;
import io.tidemark.node.Threads;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;

/**
 * Asks the active controller for the members of the quorum, and tries one controller after another until it is found.
 * Uses its own connections, so that its queries delay no command and no heartbeat.
 */
final class MembersReader implements AutoCloseable {
    /** The query fails if no active controller answers within this time. */
    private static final int GIVE_UP_MS = 5_000;

    private static final int RETRY_MS = 50;
    private static final byte[] QUESTION = QueryCodec.encode(new Members());
    private static final byte[] LEVELS = QueryCodec.encode(new QuorumQuery.Levels());

    private final String clusterId;
    private final LeaderGuess leader;
    private final Supplier<List<QuorumVoter>> announced;
    /** The list that {@link #leader} has last taken from {@link #announced}. */
    private volatile List<QuorumVoter> adopted;

    private final QuorumCaller caller;
    private final ScheduledThreadPoolExecutor thread;
    /** Controllers whose last answer was that they belong to another cluster. */
    private final Set<QuorumVoter> ofOtherClusters = ConcurrentHashMap.newKeySet();

    /** Questions that have failed since the last answer. */
    private final AtomicInteger failures = new AtomicInteger();

    /** @param announced the controllers as the metadata log names them; a new list after each change */
    MembersReader(LinkSettings settings, Supplier<List<QuorumVoter>> announced) {
        this.announced = announced;
        this.adopted = announced.get();
        this.clusterId = settings.clusterId();
        // Not the shared one: what this search finds out must not redirect the heartbeats.
        this.leader = new LeaderGuess(adopted);
        this.caller = new QuorumCaller(settings, "members-calls", settings.rpcTimeoutMs());
        this.thread = new ScheduledThreadPoolExecutor(1, Threads.daemon(settings.name() + "-members"));
        this.thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Fails at once with {@link OtherClusterException} if most controllers belong to another cluster. */
    CompletableFuture<MembersAnswer> read() {
        CompletableFuture<MembersAnswer> result = new CompletableFuture<>();
        ask(result, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(GIVE_UP_MS));
        return result;
    }

    /** See {@link io.tidemark.broker.controllers.QuorumMembership#voterLevels}. */
    CompletableFuture<Map<Integer, Integer>> levels() {
        return read().thenCompose(members -> {
            Map<Integer, Integer> levels = new ConcurrentHashMap<>();
            CompletableFuture<?>[] answers = leader.voters().stream()
                    .map(voter -> caller.read(voter, LEVELS)
                            .handle((reply, failure) -> levels.put(voter.id(), level(reply, failure))))
                    .toArray(CompletableFuture[]::new);
            return CompletableFuture.allOf(answers).thenApply(done -> levels);
        });
    }

    /**
     * Reads the entry at {@code index} from the controller that answered as the active one. It may have lost the
     * leadership since, without knowing it; then other controllers may have more entries.
     */
    CompletableFuture<EntryAt> entry(long index) {
        CompletableFuture<EntryAt> result = new CompletableFuture<>();
        ask(index, result, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(GIVE_UP_MS));
        return result;
    }

    private void ask(long index, CompletableFuture<EntryAt> result, long deadlineNanos) {
        byte[] question = QueryCodec.encode(new QuorumQuery.ReadHistory(index, 1));
        read().thenCompose(members -> caller.read(active(members), question)).whenComplete((reply, failure) -> {
            Throwable problem = failure != null ? failure : reply.getException();
            if (problem != null) {
                result.completeExceptionally(problem);
                return;
            }
            try {
                byte[] answer = reply.getMessage().getContent().toByteArray();
                result.complete(EntryAt.of(index, QueryCodec.decodeHistory(answer)));
            } catch (QueryCodec.QueryFailedException e) {
                // Too many brokers ask at the same time, as they do after an election, or the controller cannot read
                // its files.
                askAgain(index, result, deadlineNanos);
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
    }

    private void askAgain(long index, CompletableFuture<EntryAt> result, long deadlineNanos) {
        if (System.nanoTime() - deadlineNanos >= 0) {
            result.complete(EntryAt.UNKNOWN);
        } else {
            later(() -> ask(index, result, deadlineNanos), result);
        }
    }

    /** See {@link QuorumLink#compareClocks}. */
    CompletableFuture<Boolean> compareClocks(int broker, ClusterClock clock) {
        adoptNewList();
        List<QuorumVoter> voters = leader.voters();
        CompletableFuture<Boolean> most = new CompletableFuture<>();
        AtomicInteger answered = new AtomicInteger();
        CompletableFuture<?>[] answers = voters.stream()
                .map(voter -> caller.read(
                                voter, QueryCodec.encode(new QuorumQuery.Clocks(broker, clock.tell(voter.id()))))
                        .thenAccept(reply -> {
                            if (reply.isSuccess()) {
                                clock.hear(ClockCodec.decodeAnswer(
                                        reply.getMessage().getContent().toByteArray()));
                                if (answered.incrementAndGet() > voters.size() / 2) {
                                    most.complete(true);
                                }
                            }
                        }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(answers).whenComplete((all, failure) -> most.complete(false));
        return most;
    }

    /** Sends a query to the active controller, and returns its encoded answer. */
    CompletableFuture<byte[]> askActive(QuorumQuery query) {
        return read().thenCompose(members -> caller.readFromLeader(active(members), QueryCodec.encode(query)))
                .thenCompose(reply -> reply.getException() != null
                        ? CompletableFuture.failedFuture(reply.getException())
                        : CompletableFuture.completedFuture(
                                reply.getMessage().getContent().toByteArray()));
    }

    /** See {@link QuorumLink#image}. */
    CompletableFuture<ClusterImage> image() {
        return askActive(new QuorumQuery.Status())
                .thenCompose(answer -> {
                    AnswerParts parts = AnswerParts.of(answer);
                    return parts == null ? CompletableFuture.completedFuture(answer) : rest(parts);
                })
                .thenApply(answer -> QueryCodec.decodeStatus(answer).image());
    }

    private CompletableFuture<byte[]> rest(AnswerParts parts) {
        if (parts.complete()) {
            return CompletableFuture.completedFuture(parts.answer());
        }
        return askActive(parts.next()).thenCompose(part -> {
            parts.add(part);
            return rest(parts);
        });
    }

    /** A follower must not be asked: its log may end before the entry. */
    private QuorumVoter active(MembersAnswer members) {
        return leader.voters().stream()
                .filter(voter -> voter.id() == members.leaderId())
                .findFirst()
                .orElseGet(leader::current);
    }

    private static int level(RaftClientReply reply, Throwable failure) {
        try {
            return failure != null || reply.getException() != null
                    ? 0
                    : QueryCodec.decodeLevels(reply.getMessage().getContent().toByteArray())
                            .latest();
        } catch (QueryCodec.QueryFailedException | UnreadableException e) {
            return 0;
        }
    }

    private void ask(CompletableFuture<MembersAnswer> result, long deadlineNanos) {
        List<QuorumVoter> contacts = leader.contacts();
        // The members' addresses may all be outdated: a controller names its old one until the new one is in the log.
        int failed = failures.get();
        QuorumVoter to = failed < leader.voters().size() ? leader.current() : contacts.get(failed % contacts.size());
        caller.readFromLeader(to, QUESTION).whenComplete((reply, failure) -> {
            try {
                MembersAnswer members = decode(reply, failure);
                failures.set(0);
                ofOtherClusters.clear();
                List<QuorumVoter> voters = members.voters().stream()
                        .map(voter -> voter.id() == to.id()
                                ? to
                                : QuorumVoter.parseList(voter.id() + "@" + voter.address())
                                        .get(0))
                        .toList();
                leader.update(voters);
                leader.confirm(to);
                result.complete(members);
            } catch (Exception e) {
                failures.incrementAndGet();
                leader.failed(to, e);
                if (e instanceof GroupMismatchException) {
                    ofOtherClusters.add(to);
                } else {
                    ofOtherClusters.remove(to);
                }
                adoptNewList();
                again(result, deadlineNanos, e);
            }
        });
    }

    /** Queries are rare, so all controllers may have moved since the last answer. */
    @SuppressWarnings("ReferenceEquality") // an equal list is news if the controllers have named another in between
    private void adoptNewList() {
        List<QuorumVoter> latest = announced.get();
        if (latest != adopted) {
            adopted = latest;
            leader.update(latest);
        }
    }

    private static MembersAnswer decode(RaftClientReply reply, Throwable failure) throws Exception {
        if (failure != null) {
            throw failure instanceof Exception exception ? exception : new IllegalStateException(failure);
        }
        if (reply.getException() != null) {
            throw reply.getException();
        }
        return QueryCodec.decodeMembers(reply.getMessage().getContent().toByteArray());
    }

    private void again(CompletableFuture<MembersAnswer> result, long deadlineNanos, Exception problem) {
        try {
            OtherClusterException.check(leader.voters(), ofOtherClusters, clusterId);
        } catch (OtherClusterException e) {
            result.completeExceptionally(e);
            return;
        }
        if (System.nanoTime() - deadlineNanos >= 0) {
            // Only the cause names the reason of a failed handshake, such as a certificate for another host.
            String reason = Throwables.getCausalChain(problem).stream()
                    .filter(SSLException.class::isInstance)
                    .findFirst()
                    .map(tls -> "the TLS handshake failed: " + tls.getMessage())
                    .orElse(SocketErrors.plain(problem.getMessage()));
            TimeoutException late = new TimeoutException("no active controller answered: " + reason);
            late.initCause(problem);
            result.completeExceptionally(late);
            return;
        }
        later(() -> ask(result, deadlineNanos), result);
    }

    private void later(Runnable question, CompletableFuture<?> result) {
        try {
            thread.schedule(question, RETRY_MS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(e);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        caller.close();
    }
}
