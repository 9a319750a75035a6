package io.tidemark.broker.api.records;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.RowLimit;
import io.tidemark.broker.core.replica.FetchAhead;
import io.tidemark.broker.core.replica.FetchSession;
import io.tidemark.broker.core.replica.FetchSessions;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.traffic.AheadField;
import io.tidemark.broker.partition.traffic.CompactionFields;
import io.tidemark.broker.partition.traffic.Counted;
import io.tidemark.broker.partition.traffic.PauseField;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.KafkaIds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Handles Fetch from consumers and followers: finds the session of the request, and starts a {@link FetchCall} that
 * responds.
 */
public final class FetchHandler implements ApiHandler {
    private static final long SESSION_CHECK_MS = 60_000;
    /** From this version on topics are identified by id, before that by name. */
    private static final short BY_ID_VERSION = 13;
    /** The heap that the sessions of consumers may take on all loops together (X21). */
    private static final long SESSION_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final String interBrokerListener;
    private final int maxBytes;
    private final boolean rackAware;
    private final List<LoopSessions> loops = new ArrayList<>();

    /** The fetch sessions of one loop and their readers. */
    private static final class LoopSessions {
        private final FetchSessions sessions;
        private final Map<FetchSession, SessionReader> readers = new LinkedHashMap<>();
        /** True if a follower's connection has ended, and its session may still be here. Read on any loop. */
        private volatile boolean hasAbandoned;

        private LoopSessions(int slots, long budgetBytes, IntSupplier ids) {
            sessions = new FetchSessions(slots, budgetBytes, ids);
        }
    }

    /**
     * @param slots number of sessions of all loops together ({@code max.incremental.fetch.session.cache.slots})
     * @param maxBytes largest response to a consumer, whatever it requests ({@code fetch.max.bytes}); one batch is
     *     always sent
     * @param rackAware true if a consumer that sends its rack is referred to a replica there (R4.40)
     */
    public FetchHandler(
            Supplier<ClusterImage> image,
            Partitions partitions,
            String interBrokerListener,
            int slots,
            int maxBytes,
            boolean rackAware) {
        this(
                image,
                partitions,
                interBrokerListener,
                slots,
                maxBytes,
                rackAware,
                () -> ThreadLocalRandom.current().nextInt());
    }

    /** @param ids returns random session ids; may be called on any thread */
    public FetchHandler(
            Supplier<ClusterImage> image,
            Partitions partitions,
            String interBrokerListener,
            int slots,
            int maxBytes,
            boolean rackAware,
            IntSupplier ids) {
        this.image = image;
        this.partitions = partitions;
        this.interBrokerListener = interBrokerListener;
        this.maxBytes = maxBytes;
        this.rackAware = rackAware;
        int count = partitions.loops().size();
        for (PartitionLoop loop : partitions.loops()) {
            LoopSessions sessions = new LoopSessions(Math.max(1, slots / count), SESSION_BYTES / count, ids);
            loops.add(sessions);
            loop.post(() -> checkSessions(loop, sessions));
        }
    }

    @Override
    public void handle(Call call) {
        FetchRequest request = (FetchRequest) call.body();
        PartitionLoop home = partitions.loop(call.loopIndex());
        long now = home.refreshTime().ms();
        boolean follower = request.isFromFollower();
        home.tally().add(Counted.FETCH_REQUESTS, 1);
        ClusterImage current = image.get();
        if (follower) {
            if (ReplicaIds.isForeign(call, request.replicaId())
                    || !call.rights().mayOnCluster(AclOperation.CLUSTER_ACTION)) {
                call.respond(FetchAnswer.refused(request));
                return;
            }
            Errors refusal = followerRefusal(request, call.listenerName(), current);
            if (refusal != Errors.NONE) {
                call.respond(failed(refusal));
                return;
            }
        } else {
            request.data().setMaxBytes(Math.min(request.maxBytes(), maxBytes));
        }
        LoopSessions own = loops.get(home.index());
        FetchSessions.Resolved resolved = own.sessions.resolve(
                sessionId(call, request, own), request.metadata().epoch(), follower, now);
        List<FetchSession.Row> rows = rows(request, request.version() >= BY_ID_VERSION);
        resolved = own.sessions.admit(resolved, rows, now);
        if (resolved.replaced() != null) {
            close(own, resolved.replaced());
        }
        FetchSession session = resolved.session();
        if (resolved.outcome() == FetchSessions.Outcome.CONTINUED
                && !follower
                && RowLimit.tooMany(session.size(), current)) {
            // X21: every fetch looks again at the rows of its session that name nothing.
            own.sessions.close(session);
            close(own, session);
            call.respond(failed(Errors.FETCH_SESSION_ID_NOT_FOUND));
            return;
        }
        switch (resolved.outcome()) {
            case ID_NOT_FOUND -> call.respond(failed(Errors.FETCH_SESSION_ID_NOT_FOUND));
            case INVALID_EPOCH -> call.respond(failed(Errors.INVALID_FETCH_SESSION_EPOCH));
            default -> fetch(call, request, rows, home, own, resolved, now);
        }
    }

    /** Returns 0 for the session of another principal, which the client may neither continue nor close (U3.3). */
    private static int sessionId(Call call, FetchRequest request, LoopSessions own) {
        int id = request.metadata().sessionId();
        if (!call.rights().limited() && call.peerBroker() < 0) {
            return id;
        }
        SessionReader reader = own.readers.get(own.sessions.find(id));
        return reader == null || reader.owner().equals(call.principal()) ? id : 0;
    }

    /**
     * Checks B15: followers must use the inter-broker listener, and must be the registered incarnation of their broker.
     */
    private Errors followerRefusal(FetchRequest request, String listener, ClusterImage current) {
        if (!listener.equals(interBrokerListener)) {
            return Errors.CLUSTER_AUTHORIZATION_FAILED;
        }
        BrokerState broker = current.broker(request.replicaId());
        if (request.replicaEpoch() < 0) {
            return Errors.INVALID_REQUEST;
        }
        // If the metadata of this broker does not contain the follower yet, the partitions decide.
        return broker != null && broker.epoch() > request.replicaEpoch() ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.NONE;
    }

    private void fetch(
            Call call,
            FetchRequest request,
            List<FetchSession.Row> rows,
            PartitionLoop home,
            LoopSessions own,
            FetchSessions.Resolved resolved,
            long now) {
        FetchSession session = resolved.session();
        boolean byId = request.version() >= BY_ID_VERSION;
        SessionReader reader = own.readers.get(session);
        if (reader == null) {
            reader = new SessionReader(home, partitions, image, session, byId, call.principal());
            own.readers.put(session, reader);
        } else if (reader.byId() != byId) {
            call.respond(failed(Errors.FETCH_SESSION_TOPIC_ID_ERROR));
            return;
        }
        if (session.isFollower()) {
            session.clock().fetched(now, request.replicaEpoch());
            session.clock().paused(PauseField.pauseMs(request.data()), now);
            call.whenDisconnected(() -> {
                session.clock().disconnected();
                own.hasAbandoned = true;
            });
            if (resolved.outcome() == FetchSessions.Outcome.OPENED) {
                reader.ofFollower(request.replicaId());
                closeAbandoned(request.replicaId());
            }
        }
        FetchAnswer answer = new FetchAnswer(request, resolved.outcome() != FetchSessions.Outcome.CONTINUED);
        Runnable whenDone = () -> {};
        if (resolved.outcome() == FetchSessions.Outcome.SESSIONLESS) {
            whenDone = () -> close(own, session);
        }
        FetchAccess access = FetchAccess.of(call, request, interBrokerListener);
        reader.start(
                new FetchCall(call, request, access, reader, partitions, answer, rackAware, whenDone),
                rows,
                forgotten(request, byId),
                now);
    }

    /**
     * Closes the sessions of a follower's earlier connections, on all loops. A follower connects again whenever its threads
     * change, and these sessions would take the slots of consumers for minutes.
     */
    private void closeAbandoned(int follower) {
        for (PartitionLoop loop : partitions.loops()) {
            LoopSessions own = loops.get(loop.index());
            if (own.hasAbandoned) {
                loop.execute(() -> closeAbandoned(own, follower));
            }
        }
    }

    private static void closeAbandoned(LoopSessions own, int follower) {
        for (SessionReader reader : List.copyOf(own.readers.values())) {
            if (reader.abandoned() && reader.follower() == follower) {
                own.sessions.close(reader.session());
                close(own, reader.session());
            }
        }
        own.hasAbandoned = own.readers.values().stream().anyMatch(SessionReader::abandoned);
    }

    private static List<FetchSession.Row> rows(FetchRequest request, boolean byId) {
        boolean follower = request.isFromFollower();
        List<FetchSession.Row> rows = new ArrayList<>();
        for (FetchRequestData.FetchTopic topic : request.data().topics()) {
            for (FetchRequestData.FetchPartition partition : topic.partitions()) {
                rows.add(new FetchSession.Row(
                        name(byId, topic.topicId(), topic.topic(), partition.partition()),
                        new FetchSession.Want(
                                partition.fetchOffset(),
                                partition.partitionMaxBytes(),
                                partition.currentLeaderEpoch(),
                                partition.lastFetchedEpoch(),
                                partition.logStartOffset(),
                                follower ? CompactionFields.settledTo(partition) : 0,
                                follower ? AheadField.writtenEnd(partition) : FetchAhead.OFF)));
            }
        }
        return rows;
    }

    private static List<FetchSession.Name> forgotten(FetchRequest request, boolean byId) {
        List<FetchSession.Name> forgotten = new ArrayList<>();
        for (FetchRequestData.ForgottenTopic topic : request.data().forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                forgotten.add(name(byId, topic.topicId(), topic.topic(), partition));
            }
        }
        return forgotten;
    }

    private static FetchSession.Name name(boolean byId, Uuid topicId, String topic, int partition) {
        return byId
                ? new FetchSession.Name(KafkaIds.topicId(topicId), "", partition)
                : new FetchSession.Name(TopicId.ZERO, topic, partition);
    }

    private static void close(LoopSessions own, FetchSession session) {
        SessionReader reader = own.readers.remove(session);
        if (reader != null) {
            reader.close();
        }
    }

    /**
     * Closes sessions that were not used for a long time, since they keep watching their partitions; a returning client
     * opens a new one. Also ends fetches whose client has disconnected, which would otherwise wait for the client's
     * maximum wait.
     */
    private void checkSessions(PartitionLoop loop, LoopSessions own) {
        long now = loop.now().ms();
        for (SessionReader reader : List.copyOf(own.readers.values())) {
            reader.giveUpIfAlone();
            FetchSession session = reader.session();
            if (session.id() != 0 && now - session.lastUsedMs() > FetchSessions.EVICTION_MS) {
                own.sessions.close(session);
                close(own, session);
            }
        }
        loop.at(now + SESSION_CHECK_MS, () -> checkSessions(loop, own));
    }

    /** Returns the figures of a loop. Called on that loop only. */
    public ReaderFigures figures(PartitionLoop loop) {
        LoopSessions own = loops.get(loop.index());
        long waiting =
                own.readers.values().stream().filter(SessionReader::waits).count();
        return new ReaderFigures(own.sessions.size(), own.sessions.partitions(), own.sessions.evictions(), waiting);
    }

    private static FetchResponse failed(Errors error) {
        return FetchResponse.of(error, 0, 0, new LinkedHashMap<>(), List.of());
    }
}
