package io.tidemark.broker.api.records;

import io.tidemark.broker.core.replica.FetchSession;
import io.tidemark.broker.core.replica.ReplicaEvent;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.partition.loop.Watcher;
import io.tidemark.broker.partition.traffic.OverlapFields;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Runs one fetch session on the loop of its connection: finds its partitions, watches them, and notifies the waiting
 * fetch.
 */
final class SessionReader implements Watcher {
    private final PartitionLoop home;
    private final Partitions partitions;
    private final Supplier<ClusterImage> image;
    private final FetchSession session;
    private final boolean byId;
    private final KafkaPrincipal owner;
    private final long token;

    private int follower = -1;

    /** The version of the client's rights under which all partitions of the session were last checked. */
    private long checkedVersion = Rights.UNVERSIONED;
    /** The fetch in progress. A consumer that sends another one has abandoned this one. */
    private FetchCall current;
    /** A follower's fetches that wait for the end of the current one's look. */
    private final Queue<Queued> queued = new ArrayDeque<>(1);

    private record Queued(FetchCall call, List<FetchSession.Row> rows, List<FetchSession.Name> forgotten, long atMs) {}

    /** @param byId true if topics are identified by id, false if by name; the same for all requests of a session */
    SessionReader(
            PartitionLoop home,
            Partitions partitions,
            Supplier<ClusterImage> image,
            FetchSession session,
            boolean byId,
            KafkaPrincipal owner) {
        this.owner = owner;
        this.home = home;
        this.partitions = partitions;
        this.image = image;
        this.session = session;
        this.byId = byId;
        this.token = home.readers().watch(this);
    }

    PartitionLoop home() {
        return home;
    }

    FetchSession session() {
        return session;
    }

    ClusterImage image() {
        return image.get();
    }

    boolean byId() {
        return byId;
    }

    /** The principal that has opened the session. */
    KafkaPrincipal owner() {
        return owner;
    }

    private void update(List<FetchSession.Row> rows, List<FetchSession.Name> forgotten) {
        List<FetchSession.Partition> dropped = new ArrayList<>();
        session.update(rows, forgotten, dropped);
        dropped.forEach(partition -> unwatch(partition, false));
    }

    /**
     * Looks up the partition in the current metadata (R4.33).
     *
     * @return NONE, or the reason why the partition cannot be read
     */
    Errors find(FetchSession.Partition partition, FetchAccess access) {
        ClusterImage current = image.get();
        FetchSession.Name name = partition.name;
        TopicState topic = byId ? access.find(current, name.topicId()) : current.topic(name.topic());
        if (topic == null) {
            return byId ? Errors.UNKNOWN_TOPIC_ID : TopicLookup.unknown(access.allowsMissing(name.topic()));
        }
        if (!access.allows(topic)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        PartitionState state = topic.partition(name.partition());
        if (state == null) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        session.found(partition, state.id());
        return Errors.NONE;
    }

    /**
     * Returns the partitions that the client has read before and may no longer read (U3.3). Looks at none while its
     * rights are unchanged, so that an idle partition still costs nothing.
     */
    List<FetchSession.Partition> revoked(FetchAccess access) {
        long version = access.rights().version();
        if (!access.rights().limited() || (version == checkedVersion && version != Rights.UNVERSIONED)) {
            return List.of();
        }
        checkedVersion = version;
        ClusterImage current = image.get();
        Map<TopicId, Boolean> allowed = new HashMap<>();
        // A topic that has been deleted since cannot be asked about, so its records are withheld.
        Function<TopicId, Boolean> ask =
                id -> access.find(current, id) != null && access.stillAllows(access.find(current, id));
        return session.partitions().stream()
                .filter(partition -> partition.id() != null
                        && !allowed.computeIfAbsent(partition.id().topicId(), ask))
                .toList();
    }

    /** Identifies this reader to the partitions that it watches. */
    long token() {
        return token;
    }

    /** @param forGood true if the session ends, so that the partition cannot be watched again and there is no hurry */
    private void unwatch(FetchSession.Partition partition, boolean forGood) {
        PartitionId id = partition.id();
        if (id == null) {
            return;
        }
        PartitionLoop loop = partitions.loopOf(id);
        Runnable leave = () -> {
            PartitionHost host = loop.host(id);
            if (host != null) {
                host.receive(new ReplicaEvent.Unwatch(token));
                if (session.isFollower()) {
                    host.receive(new ReplicaEvent.SessionLeft(session.clock()));
                }
            }
        };
        if (forGood) {
            loop.slices().execute(leave);
        } else {
            loop.execute(leave);
        }
    }

    /**
     * Applies a request to the session and starts its fetch. A follower's request lets the look in progress end first
     * (R4.27). Otherwise a follower that sends requests faster than a look takes would never get records.
     */
    void start(FetchCall call, List<FetchSession.Row> rows, List<FetchSession.Name> forgotten, long nowMs) {
        if (queued.size() >= (call.overlaps() ? OverlapFields.MOST_IN_FLIGHT : 1)) {
            FetchCall oldest = current;
            oldest.giveUp();
            finished(oldest);
        }
        if (!queued.isEmpty() || awaitsLook()) {
            queued.add(new Queued(call, rows, forgotten, nowMs));
        } else {
            begin(call, rows, forgotten, nowMs);
        }
    }

    private boolean awaitsLook() {
        return current != null && session.isFollower() && current.answersAfterLook();
    }

    private void begin(FetchCall call, List<FetchSession.Row> rows, List<FetchSession.Name> forgotten, long nowMs) {
        session.overlaps(call.inFlight());
        update(rows, forgotten);
        FetchCall abandoned = current;
        current = call;
        if (abandoned != null) {
            abandoned.giveUp();
        }
        call.start(nowMs);
    }

    void finished(FetchCall call) {
        if (current == call) {
            current = null;
            while (!queued.isEmpty() && !awaitsLook()) {
                Queued next = queued.remove();
                begin(next.call(), next.rows(), next.forgotten(), next.atMs());
            }
        }
    }

    /** Called when a partition that a fetch has passed over is no longer paused (R4.26). */
    void resumed(FetchSession.Partition partition) {
        partition.pause(FetchSession.Pause.ENDED);
        session.keepDirty(partition);
        lookAgain();
    }

    /** Called when partitions have to be looked at that the fetch in progress, if any, does not know of. */
    void lookAgain() {
        if (current != null) {
            current.changed(true);
        }
    }

    /** Notes the broker whose follower fetches in this session. */
    void ofFollower(int broker) {
        follower = broker;
    }

    /** Returns the broker that fetches in this session; -1 for a consumer. */
    int follower() {
        return follower;
    }

    /** True for a follower's session whose connection has ended. A follower never continues such a session. */
    boolean abandoned() {
        return follower >= 0 && !session.clock().connected();
    }

    /** True if a fetch is in progress. */
    boolean waits() {
        return current != null;
    }

    /** Ends a fetch whose connection is closed. */
    void giveUpIfAlone() {
        if (current != null && !current.call().connectionOpen()) {
            current.giveUp();
        }
    }

    @Override
    public void changed(PartitionId partition, boolean data) {
        session.changed(partition);
        if (current != null) {
            current.changed(data);
        }
    }

    void close() {
        home.readers().unwatch(token);
        session.partitions().forEach(partition -> unwatch(partition, true));
        List<Queued> waiting = List.copyOf(queued);
        queued.clear();
        if (current != null) {
            current.giveUp();
        }
        waiting.forEach(next -> next.call().giveUp());
    }
}
