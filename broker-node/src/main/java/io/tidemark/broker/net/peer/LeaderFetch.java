package io.tidemark.broker.net.peer;

import io.tidemark.broker.core.replica.FetchOverlap;
import io.tidemark.broker.core.replica.FetchPosition;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.latency.LoopWatch;
import io.tidemark.broker.partition.FollowingPartition;
import io.tidemark.broker.partition.LoopServices;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Slices;
import io.tidemark.broker.partition.traffic.AheadField;
import io.tidemark.broker.partition.traffic.BacklogField;
import io.tidemark.broker.partition.traffic.BaseField;
import io.tidemark.broker.partition.traffic.CompactionFields;
import io.tidemark.broker.partition.traffic.FetchedFrom;
import io.tidemark.broker.partition.traffic.OverlapFields;
import io.tidemark.broker.partition.traffic.PauseField;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.model.EpochAndOffset;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Fetches from one leader for all partitions of a thread that follow it. The requests of its incremental session
 * (KIP-227) name only partitions whose position has moved. The offset in a request is also the acknowledgement, so it
 * is read after everything appended is written (B22).
 *
 * <p>One request is in flight at a time, with one exception: while it waits at the leader, another partition may get a
 * new position (because it has just begun to follow, or has synced the first batch of an epoch, R5.24). A second
 * request sends that position at once and makes the leader answer the first. Otherwise the records that this partition
 * has written would stay unacknowledged meanwhile. While a leader in a far site sends records, more requests overlap
 * (RK11). A partition that fetches ahead gets a new position with each write and with each sync (B50).
 */
final class LeaderFetch {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderFetch.class);
    /** This version has topic ids, the sender's broker epoch, and diverging epochs. */
    static final short FETCH_VERSION = 17;

    private static final long FIRST_BACKOFF_MS = 20;
    private static final long MAX_BACKOFF_MS = 500;

    /** The longest time for which a sync may delay the fetches of other partitions. */
    private static final long SYNC_PATIENCE_MS = 5;

    private final int leader;
    private final PartitionLoop loop;
    private final Function<Endpoint, PeerLink> links;
    private final IntFunction<Endpoint> endpoints;
    private final AheadGate gate;
    private final FollowerFetchers.Settings settings;
    private final FetchThrottle throttle;
    private final Map<PartitionId, FollowingPartition> partitions = new LinkedHashMap<>();
    private final LeaderSession session = new LeaderSession();
    private final FetchOverlap overlap = new FetchOverlap();
    /** Partitions whose position may differ from the one sent last. */
    private final Set<FollowingPartition> moved = new LinkedHashSet<>();

    private PeerLink connection;
    /** Number of requests without a response. */
    private int inFlight;

    /** True while the rows of a response are passed to their partitions, which may take several turns (X22). */
    private boolean delivering;
    /** The handling of the responses that have arrived while {@link #delivering}. */
    private final Queue<Runnable> nextResponses = new ArrayDeque<>();

    /** Wakes the loop for the next overlapping request; null before the first. */
    private LoopServices.Timer overlapTimer;

    private boolean closed;
    private long backoffMs = FIRST_BACKOFF_MS;
    private long notBeforeMs = Long.MIN_VALUE;
    private boolean reachable = true;

    /** Until this moment the next request may wait for a sync; monotonic milliseconds. */
    private long syncPatienceEndsMs = Long.MIN_VALUE;

    /** Ends that wait; null while no request waits. */
    private LoopServices.Timer syncTimer;

    /** When the leader last sent records, or when this fetch began; monotonic milliseconds. */
    private long recordsAtMs;

    /** The {@link LoopWatch#allStallNanos} at the last request, and its time in monotonic milliseconds. */
    private long reportedStallNanos;

    private long reportedAtMs;

    private long requests;
    private long bytes;

    LeaderFetch(
            int leader,
            PartitionLoop loop,
            Function<Endpoint, PeerLink> links,
            IntFunction<Endpoint> endpoints,
            AheadGate gate,
            FollowerFetchers.Settings settings,
            FetchThrottle throttle) {
        this.leader = leader;
        this.loop = loop;
        this.links = links;
        this.endpoints = endpoints;
        this.gate = gate;
        this.settings = settings;
        this.throttle = throttle;
        this.recordsAtMs = loop.now().ms();
        this.reportedAtMs = recordsAtMs;
    }

    int leader() {
        return leader;
    }

    FetchedFrom fetched() {
        Endpoint endpoint = endpoints.apply(leader);
        return new FetchedFrom(
                leader,
                endpoint == null ? "" : endpoint.host(),
                endpoint == null ? -1 : endpoint.port(),
                requests,
                bytes);
    }

    void add(FollowingPartition partition) {
        partitions.put(partition.id(), partition);
        moved.add(partition);
    }

    /** Removes a partition. Returns true if it was the last one: the connection is closed then. */
    boolean remove(FollowingPartition partition) {
        partitions.remove(partition.id());
        moved.remove(partition);
        session.leave(partition.id());
        if (partitions.isEmpty()) {
            closed = true;
            if (connection != null) {
                connection.close();
            }
        }
        return closed;
    }

    void moved(FollowingPartition partition) {
        moved.add(partition);
    }

    void sendIfDue(long nowMs) {
        if (closed || delivering || nowMs < notBeforeMs || inFlight > 0 && !anotherIsDue(nowMs)) {
            return;
        }
        if (inFlight == 0 && nowMs < syncPatienceEndsMs && anyWaitsForSync() && !anyNewPosition(false)) {
            // A request now would take the syncing partitions out of the session, and a second one would have to
            // bring them back.
            if (syncTimer == null) {
                syncTimer = loop.at(syncPatienceEndsMs, () -> {});
            }
            return;
        }
        if (syncTimer != null) {
            syncTimer.cancel();
            syncTimer = null;
        }
        if (session.epoch() == 0) {
            session.startOver();
            moved.addAll(partitions.values());
        }
        Map<TopicId, FetchRequestData.FetchTopic> rows = new LinkedHashMap<>();
        // A leader that did not answer is probably dead, so thousands of rows wait until it answers again.
        Iterator<FollowingPartition> next = moved.iterator();
        while (next.hasNext() && (reachable || session.size() < Slices.ROWS)) {
            name(next.next(), rows, nowMs);
            next.remove();
        }
        List<FetchRequestData.ForgottenTopic> forgotten = new ArrayList<>();
        session.takeLeaving().forEach(gone -> forgotten.add(forgotten(gone)));
        if (session.isEmpty() && forgotten.isEmpty() || !connect(nowMs)) {
            return;
        }
        boolean overlaps = overlap.isOn(nowMs);
        // Overlapping requests share the limit, so that no record queues behind many full responses. A follower that
        // catches up still gets a whole row of a partition.
        int limit = settings.responseMaxBytes();
        int share = Math.max(limit / OverlapFields.MOST_IN_FLIGHT, settings.partitionMaxBytes());
        int maxBytes = connection.portion(overlaps && inFlight > 0 ? Math.min(limit, share) : limit);
        FetchRequestData data = new FetchRequestData()
                .setReplicaState(new FetchRequestData.ReplicaState()
                        .setReplicaId(settings.brokerId())
                        .setReplicaEpoch(settings.brokerEpoch().getAsLong()))
                .setMaxWaitMs(session.maxWaitMs(settings.maxWaitMs(), partitions.size(), nowMs - recordsAtMs))
                .setMinBytes(Math.min(settings.minBytes(), maxBytes))
                .setMaxBytes(maxBytes)
                .setIsolationLevel(IsolationLevel.READ_UNCOMMITTED.id())
                .setSessionId(session.id())
                .setSessionEpoch(session.epoch())
                .setTopics(new ArrayList<>(rows.values()))
                .setForgottenTopicsData(forgotten);
        overlap.sent(nowMs);
        if (overlaps) {
            OverlapFields.addInFlight(data, inFlight);
            awaitOverlap();
        }
        PauseField.add(data, takePauseMs(nowMs));
        session.sent(inFlight > 0);
        inFlight++;
        requests++;
        connection.send(new FetchRequest(data, FETCH_VERSION), new Answer(session.generation()));
    }

    /** Returns for how long the loop has stood still since the last request. It has another watch after a change of its thread. */
    private long takePauseMs(long nowMs) {
        long stallNanos = loop.stalls().allStallNanos();
        long pauseMs = Math.min(TimeUnit.NANOSECONDS.toMillis(stallNanos - reportedStallNanos), nowMs - reportedAtMs);
        reportedStallNanos = stallNanos;
        reportedAtMs = nowMs;
        return pauseMs;
    }

    private boolean anotherIsDue(long nowMs) {
        if (!session.established()) {
            return false;
        }
        return overlap.isOn(nowMs)
                ? inFlight < OverlapFields.MOST_IN_FLIGHT && (nowMs >= overlap.nextMs() || anyNewPosition(true))
                : inFlight == 1 && anyNewPosition(true);
    }

    private void awaitOverlap() {
        if (overlapTimer != null) {
            overlapTimer.cancel();
        }
        overlapTimer = loop.at(overlap.nextMs(), () -> {});
    }

    /** B50: without a session, a fetch that waits at the leader would hold back the acknowledgement of a sync. */
    private FetchPosition positionOf(FollowingPartition partition) {
        return partition.position(!session.refused() && gate.isOpenFor(partition));
    }

    private boolean anyWaitsForSync() {
        for (FollowingPartition partition : moved) {
            if (partition.syncing() && positionOf(partition) == null) {
                return true;
            }
        }
        return false;
    }

    /** @param ofSynced false to leave out the partitions that wait for each sync: their syncs end at about the same time */
    private boolean anyNewPosition(boolean ofSynced) {
        for (FollowingPartition partition : moved) {
            FetchPosition position = positionOf(partition);
            if (position != null
                    && position.leader() == leader
                    && (ofSynced || !partition.syncsEachWrite() || position.fetchesAhead())
                    && !session.knows(partition.id(), position)) {
                return true;
            }
        }
        return false;
    }

    private void name(FollowingPartition partition, Map<TopicId, FetchRequestData.FetchTopic> rows, long nowMs) {
        PartitionId id = partition.id();
        FetchPosition position = positionOf(partition);
        if (position == null || position.leader() != leader) {
            session.pause(id, inFlight > 0);
            long due = partition.deadlineMs();
            if (due != Long.MAX_VALUE) {
                loop.at(Math.max(due, nowMs + 1), () -> again(partition));
            }
            return;
        }
        if (session.knows(id, position)) {
            return;
        }
        int maxBytes = throttle.allowedBytes(partition, nowMs);
        if (maxBytes == FetchThrottle.WAIT) {
            session.leave(id);
            return;
        }
        session.tell(id, position, inFlight > 0);
        FetchRequestData.FetchPartition row = new FetchRequestData.FetchPartition()
                .setPartition(id.partition())
                .setCurrentLeaderEpoch(position.leaderEpoch())
                .setFetchOffset(position.offset())
                .setLastFetchedEpoch(position.lastFetchedEpoch())
                .setLogStartOffset(position.logStart())
                .setPartitionMaxBytes(maxBytes);
        AheadField.add(CompactionFields.withSettledTo(row, position.settledTo()), position.writtenEnd());
        rows.computeIfAbsent(
                        id.topicId(),
                        topic -> new FetchRequestData.FetchTopic().setTopicId(new Uuid(topic.high(), topic.low())))
                .partitions()
                .add(row);
    }

    /** A partition may have gone meanwhile and come back as another one, which is fetched for itself. */
    private void again(FollowingPartition partition) {
        if (partitions.get(partition.id()) == partition) {
            moved.add(partition);
        }
    }

    private static FetchRequestData.ForgottenTopic forgotten(PartitionId id) {
        return new FetchRequestData.ForgottenTopic()
                .setTopicId(new Uuid(id.topicId().high(), id.topicId().low()))
                .setPartitions(List.of(id.partition()));
    }

    private boolean connect(long nowMs) {
        if (connection != null && connection.usable()) {
            return true;
        }
        Endpoint endpoint = endpoints.apply(leader);
        if (endpoint == null) {
            backOff(nowMs);
            return false;
        }
        connection = links.apply(endpoint);
        if (session.epoch() != 0) {
            session.startOver();
            backOff(nowMs);
            return false;
        }
        return true;
    }

    private void backOff(long nowMs) {
        notBeforeMs = nowMs + backoffMs;
        backoffMs = Math.min(MAX_BACKOFF_MS, backoffMs * 2);
        loop.at(notBeforeMs, () -> {});
    }

    private final class Answer implements PeerCallback {
        private final int generation;

        private Answer(int generation) {
            this.generation = generation;
        }

        @Override
        public void answered(PeerResponse response) {
            if (delivering) {
                response.retainFrame();
                nextResponses.add(() -> {
                    try {
                        answered(response);
                    } finally {
                        response.releaseFrame();
                    }
                });
                return;
            }
            loop.refreshTime();
            inFlight--;
            if (closed || generation != session.generation()) {
                return;
            }
            if (!reachable) {
                reachable = true;
                LOG.info("broker {} answers fetches again", leader);
            }
            FetchResponse body = (FetchResponse) response.body();
            if (body.error() != Errors.NONE) {
                session.startOver();
                if (body.error() != Errors.FETCH_SESSION_ID_NOT_FOUND
                        && body.error() != Errors.INVALID_FETCH_SESSION_EPOCH) {
                    LOG.warn("broker {} refuses fetches: {}", leader, body.error());
                    backOff(loop.now().ms());
                }
                return;
            }
            backoffMs = FIRST_BACKOFF_MS;
            deliverSlice(new FetchedRows(response));
        }

        private void deliverSlice(FetchedRows rows) {
            delivering = false;
            if (closed || generation != session.generation()) {
                return;
            }
            for (int i = 0; i < Slices.ROWS && rows.hasNext(); i++) {
                FetchResponseData.PartitionData row = rows.next();
                deliver(new PartitionId(rows.topicId(), row.partitionIndex()), row, rows.response());
            }
            if (rows.hasNext()) {
                delivering = true;
                rows.response().retainFrame();
                loop.slices().next(() -> goOn(rows));
            } else {
                syncPatienceEndsMs = loop.now().ms() + SYNC_PATIENCE_MS;
                session.answered(((FetchResponse) rows.response().body()).sessionId());
            }
        }

        private void goOn(FetchedRows rows) {
            try {
                deliverSlice(rows);
            } finally {
                rows.response().releaseFrame();
                while (!delivering && !nextResponses.isEmpty()) {
                    nextResponses.remove().run();
                }
            }
        }

        @Override
        public void failed(Throwable cause) {
            inFlight--;
            if (closed || generation != session.generation()) {
                return;
            }
            if (reachable) {
                reachable = false;
                LOG.atLevel(cause.getCause() instanceof OutOfMemoryError ? Level.WARN : Level.INFO)
                        .log("cannot fetch from broker {}, retrying: {}", leader, cause.toString());
            }
            loop.refreshTime();
            session.startOver();
            backOff(loop.now().ms());
        }
    }

    private void deliver(PartitionId id, FetchResponseData.PartitionData row, PeerResponse response) {
        FollowingPartition partition = partitions.get(id);
        FetchPosition asked = session.asked(id);
        if (partition == null || asked == null) {
            return;
        }
        moved.add(partition);
        ErrorCode error = ErrorCode.answered(row.errorCode());
        EpochAndOffset diverging = row.divergingEpoch().epoch() < 0
                ? EpochAndOffset.UNDEFINED
                : new EpochAndOffset(
                        row.divergingEpoch().epoch(), row.divergingEpoch().endOffset());
        ByteBuffer records = row.records() instanceof MemoryRecords memory ? memory.buffer() : ByteBuffer.allocate(0);
        List<ReplicaEvent.FetchedBatch> batches = new ArrayList<>();
        if (error == ErrorCode.NONE && !FetchedRows.batchesOf(records, partition.compacted(), batches)) {
            LOG.warn("[{}] batches fetched from broker {} are damaged, retrying", partition.name(), leader);
            error = ErrorCode.UNKNOWN_SERVER_ERROR;
            batches.clear();
        }
        if (error != ErrorCode.NONE) {
            // The leader keeps the partition in the session after an error. Remove it, so that its position is sent
            // again after the pause.
            session.leave(id);
        }
        ReplicationQuota quota = partition.quota();
        if (quota != null) {
            quota.moved(records.remaining(), loop.now().ms());
        }
        bytes += records.remaining();
        if (records.hasRemaining()) {
            recordsAtMs = loop.now().ms();
            overlap.recordsCame(partition.roundTripMs(), recordsAtMs);
        }
        response.retainFrame();
        partition.fetched(
                new ReplicaEvent.FetchAnswered(
                        asked.leaderEpoch(),
                        OverlapFields.offset(row, asked.offset()),
                        error,
                        diverging,
                        row.highWatermark(),
                        row.logStartOffset(),
                        batches,
                        CompactionFields.compactedTo(row)),
                records,
                BacklogField.bytes(row),
                response::releaseFrame);
        if (error == ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE) {
            BaseField.base(row).ifPresent(base -> partition.offer(base, asked.leaderEpoch(), row.logStartOffset()));
        }
    }

    /** Asks the leader for the start and end of its log (R6.35); the partition receives the outcome. */
    void askOffsets(FollowingPartition partition, int leaderEpoch) {
        if (connect(loop.now().ms())) {
            new LeaderOffsets(loop, settings.brokerId(), connection, partition, leaderEpoch).ask();
        } else {
            partition.heard(new ReplicaEvent.FetchFailed(leaderEpoch));
        }
    }
}
