package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.FailedReplica;
import io.tidemark.model.metadata.QuorumCommand.ReportOutOfService;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Replicas that are out of service although their brokers are live, as the brokers have reported to the active
 * controller (R7.24). No log holds this state: a broker reports anew to each active controller, and a new incarnation
 * starts with nothing out of service. Immutable.
 *
 * <pre>
 *   in service  --reported--------------------------------------&gt; out     leaves the ISR, neither joins it nor leads
 *   in service  --reported, failed like another one just before-&gt; kept    keeps its role, and gets no other
 *   out, kept   --the next report does not name it--------------&gt; in service
 *   out, kept   --its broker registers anew---------------------&gt; in service
 * </pre>
 *
 * A record that breaks every replica that reads or appends it would take out one replica after the other. So the second
 * replica to fail keeps its role, and those that fail after it keep theirs.
 *
 * <p>A replica in an offline directory is barred like one that is out (D5); the image knows these.
 */
public final class OutOfService {
    public static final OutOfService NONE = new OutOfService(Map.of());

    /** Two replicas that fail alike within this time are assumed to have failed for the same reason. */
    static final long ALIKE_MS = 60_000;

    /** The latest report of one broker incarnation. */
    private record Report(long brokerEpoch, long revision, Map<PartitionId, Failure> failures) {}

    /** @param kept true if the replica keeps its role */
    private record Failure(long offset, boolean reading, MonoTime at, boolean kept) {
        boolean alike(Failure other) {
            boolean sameRecord = offset == other.offset || (!reading && !other.reading);
            return sameRecord && Math.abs(at.since(other.at)) < ALIKE_MS;
        }
    }

    /** By broker id. */
    private final Map<Integer, Report> reports;

    private OutOfService(Map<Integer, Report> reports) {
        this.reports = reports;
    }

    /**
     * Returns the state with that report. Returns this object if the sender is not the registered incarnation, or if a
     * newer report is known.
     */
    public OutOfService reported(ClusterImage image, ReportOutOfService command, MonoTime now) {
        BrokerState broker = image.broker(command.brokerId());
        if (broker == null || broker.epoch() != command.brokerEpoch()) {
            return this;
        }
        Report before = reports.get(command.brokerId());
        boolean same = before != null && before.brokerEpoch() == command.brokerEpoch();
        if (same && before.revision() > command.revision()) {
            return this;
        }
        Map<PartitionId, Failure> failures = new HashMap<>();
        for (FailedReplica replica : command.replicas()) {
            Failure known = same ? before.failures().get(replica.id()) : null;
            failures.put(replica.id(), known != null ? known : judged(replica, command.brokerId(), now));
        }
        Map<Integer, Report> after = new HashMap<>(reports);
        after.keySet().removeIf(id -> image.broker(id) == null);
        after.put(command.brokerId(), new Report(command.brokerEpoch(), command.revision(), failures));
        return new OutOfService(after);
    }

    private Failure judged(FailedReplica replica, int broker, MonoTime now) {
        Failure failure = new Failure(replica.offset(), replica.reading(), now.plus(-replica.agoMs()), replica.kept());
        boolean second = reports.entrySet().stream()
                .filter(other -> other.getKey() != broker)
                .map(other -> other.getValue().failures().get(replica.id()))
                .anyMatch(other -> other != null && other.alike(failure));
        return second ? new Failure(failure.offset(), failure.reading(), failure.at(), true) : failure;
    }

    /** Partitions that this broker incarnation has reported, including those where its replica keeps its role. */
    Set<PartitionId> of(BrokerState broker) {
        Report report = reports.get(broker.id());
        return report == null || report.brokerEpoch() != broker.epoch()
                ? Set.of()
                : report.failures().keySet();
    }

    private Failure failure(ClusterImage image, PartitionId id, int broker) {
        Report report = reports.get(broker);
        BrokerState registered = report == null ? null : image.broker(broker);
        return registered == null || registered.epoch() != report.brokerEpoch()
                ? null
                : report.failures().get(id);
    }

    /** True if that replica has failed but keeps its role. */
    boolean keepsRole(ClusterImage image, PartitionId id, int broker) {
        Failure failure = failure(image, id, broker);
        return failure != null && failure.kept();
    }

    /** True if that replica must not join the ISR. */
    boolean barsFromIsr(ClusterImage image, PartitionId id, int broker) {
        Failure failure = failure(image, id, broker);
        return failure != null && !failure.kept() || image.disks().isOffline(broker, id);
    }

    /** True if that replica must not lead. A leader that keeps its role may go on leading. */
    boolean barsFromLeading(ClusterImage image, PartitionState state, int broker) {
        Failure failure = failure(image, state.id(), broker);
        return failure != null && !(failure.kept() && state.leader() == broker)
                || image.disks().isOffline(broker, state.id());
    }
}
