package io.tidemark.quorum.ratis;

import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.codec.StampCodec;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.quorum.core.HeartbeatOutcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers queries, which write no log entry. Only the active controller answers heartbeats and queries for the members.
 */
final class QueryAnswers {
    private static final Logger LOG = LoggerFactory.getLogger(QueryAnswers.class);

    private final String clusterId;
    private final DecisionMaker decisions;
    private final NodeClock clock;
    private final ControllerClock time;
    private final LongSupplier term;
    private final Supplier<AppliedState> applied;
    private final Supplier<QuorumQuery.StatusAnswer> status;
    private final RecordFeed feed;
    private final HistoryReads historyReads;
    private final QuorumMembers members;
    private final StampCheck stamps;

    /** Receives the commands that heartbeats lead to. */
    private volatile Consumer<QuorumCommand> submitter = command -> {};

    private volatile Function<QuorumQuery, CompletableFuture<byte[]>> balancer =
            query -> CompletableFuture.completedFuture(QueryCodec.encodeFailure("the controller is starting"));

    QueryAnswers(
            String clusterId,
            DecisionMaker decisions,
            NodeClock clock,
            ControllerClock time,
            LongSupplier term,
            Supplier<AppliedState> applied,
            Supplier<QuorumQuery.StatusAnswer> status,
            RecordFeed feed,
            HistoryReads historyReads,
            QuorumMembers members,
            StampCheck stamps) {
        this.clusterId = clusterId;
        this.decisions = decisions;
        this.clock = clock;
        this.time = time;
        this.term = term;
        this.applied = applied;
        this.status = status;
        this.feed = feed;
        this.historyReads = historyReads;
        this.members = members;
        this.stamps = stamps;
    }

    /** Called before the server starts. */
    void submitTo(Consumer<QuorumCommand> consumer) {
        submitter = consumer;
    }

    void balanceWith(Function<QuorumQuery, CompletableFuture<byte[]>> answerer) {
        balancer = answerer;
    }

    /**
     * Errors become answers with a message: an exception would break the caller's stream with all its other requests.
     */
    CompletableFuture<Message> answer(Message request, boolean leading) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        try {
            QuorumQuery query = QueryCodec.decodeQuery(request.getContent().toByteArray());
            Optional<String> refusal = stamps.refusal();
            if (refusal.isPresent()
                    && !(query instanceof QuorumQuery.Levels || query instanceof QuorumQuery.ClusterId)) {
                answer.complete(QueryCodec.encodeFailure(refusal.get()));
            } else if (query instanceof QuorumQuery.Compare compare) {
                answer.complete(StampCodec.encodeAnswer(stamps.answer(compare.stamp())));
            } else if (query instanceof QuorumQuery.Poll poll) {
                answer = feed.poll(poll);
            } else if (query instanceof QuorumQuery.ReadHistory read) {
                historyReads.read(read, answer);
            } else if (query instanceof QuorumQuery.ReadKeyframe read) {
                historyReads.read(read, answer);
            } else if (query instanceof QuorumQuery.ReadPart read) {
                return CompletableFuture.completedFuture(message(feed.large().part(read)));
            } else if (query instanceof QuorumQuery.Status) {
                feed.offload(answer, () -> QueryCodec.encode(status.get()));
            } else if (query instanceof QuorumQuery.Levels) {
                answer.complete(
                        QueryCodec.encode(new QuorumQuery.LevelsAnswer(MetadataLevel.OLDEST, MetadataLevel.LATEST)));
            } else if (query instanceof QuorumQuery.ClusterId) {
                answer.complete(clusterId());
            } else if (query instanceof QuorumQuery.Clocks clocks) {
                answer.complete(time.answer(clocks));
            } else if (!leading) {
                answer.complete(QueryCodec.encodeFailure(
                        "only the active controller answers heartbeats and questions about members"));
            } else if (query instanceof QuorumQuery.Load || query instanceof QuorumQuery.Balance) {
                answer = balancer.apply(query);
            } else if (query instanceof QuorumQuery.Members) {
                answer.complete(QueryCodec.encode(members.answer(applied.get().image())));
            } else {
                answer.complete(QueryCodec.encode(heartbeat((QuorumQuery.Heartbeat) query)));
            }
        } catch (UnreadableException e) {
            answer.complete(QueryCodec.encodeFailure(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("a query failed", e);
            answer.complete(QueryCodec.encodeFailure(e.toString()));
        }
        return answer.thenApply(feed.large()::sent).thenApply(QueryAnswers::message);
    }

    /** False if a majority has outvoted this controller (R7.122). */
    boolean serves() {
        return stamps.refusal().isEmpty();
    }

    /** Returns the encoded answer to {@link QuorumQuery.ClusterId}. */
    byte[] clusterId() {
        return QueryCodec.encodeClusterId(clusterId);
    }

    /** The caller must have checked that this controller leads, is ready and {@link #serves}. */
    QuorumQuery.HeartbeatAnswer heartbeat(QuorumQuery.Heartbeat heartbeat) {
        long inTerm = term.getAsLong();
        AppliedState here = applied.get();
        HeartbeatOutcome beat = decisions.heartbeat(inTerm, here.image(), heartbeat, clock.mono());
        if (beat.error() == ErrorCode.NONE) {
            members.heartbeat(inTerm, heartbeat.brokerId(), heartbeat.metadataIndex(), here);
        }
        if (beat.toSubmit() != null) {
            submitter.accept(beat.toSubmit());
        }
        return new QuorumQuery.HeartbeatAnswer(
                beat.error(),
                inTerm,
                beat.caughtUp(),
                beat.fenced(),
                beat.shouldShutDown(),
                here.image().index(),
                time.cluster().earliestMs());
    }

    static Message message(byte[] bytes) {
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes));
    }
}
