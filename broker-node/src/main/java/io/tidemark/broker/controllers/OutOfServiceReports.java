package io.tidemark.broker.controllers;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand.FailedReplica;
import io.tidemark.model.metadata.QuorumCommand.RenewReplica;
import io.tidemark.model.metadata.QuorumCommand.ReportOutOfService;
import io.tidemark.model.metadata.QuorumReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports to the controllers which partitions of this broker are out of service, so that other replicas take over their
 * roles (R7.24). Each report lists all of them.
 *
 * <p>A report is sent when a partition fails, when a failed one is removed, and when another controller becomes active.
 * If a report is not accepted, the next answered heartbeat triggers it again. May be called on any thread.
 */
public final class OutOfServiceReports implements FailedPartitions {
    private static final Logger LOG = LoggerFactory.getLogger(OutOfServiceReports.class);
    /** Pause after the controllers have refused a report, milliseconds. */
    static final long PAUSE_MS = 10_000;
    /** The most reasons in one report: if very many partitions fail, they have the same reason. */
    private static final int REASONS = 100;

    private static final int REASON_LENGTH = 300;

    private record Failure(long offset, boolean reading, long atMs, String reason, boolean kept) {}

    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final QuorumPort quorum;
    private final Supplier<MonoTime> clock;
    private final Map<PartitionId, Failure> failures = new LinkedHashMap<>();
    private long revision;
    private long term = -1;
    /** True if the active controller does not know the current state yet. */
    private boolean untold;

    private boolean underWay;
    private long notBeforeMs = Long.MIN_VALUE;
    /** Why the last report could not be made, so that each reason is logged once; "" if it was accepted. */
    private String obstacle = "";

    /**
     * @param brokerEpoch of the registration; -1 before the broker is registered
     */
    public OutOfServiceReports(int brokerId, LongSupplier brokerEpoch, QuorumPort quorum, Supplier<MonoTime> clock) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.quorum = quorum;
        this.clock = clock;
    }

    @Override
    public synchronized void failed(PartitionId id, long offset, boolean reading, String reason) {
        failures.put(id, new Failure(offset, reading, clock.get().ms(), reason, false));
        untold = true;
        send();
    }

    @Override
    public synchronized void over(PartitionId id) {
        if (failures.remove(id) != null) {
            untold = true;
            send();
        }
    }

    @Override
    public void letGo(PartitionId id, int whole, String reason, LongConsumer answered) {
        quorum.submit(new RenewReplica(brokerId, brokerEpoch.getAsLong(), id, whole, reason))
                .whenComplete((answer, failure) -> answered.accept(
                        answer != null && answer.reply() instanceof QuorumReply.Done ? answer.index() : -1));
    }

    /** Called when the active controller of term {@code activeTerm} has answered a heartbeat. */
    public synchronized void controllerAnswered(long activeTerm) {
        if (activeTerm != term) {
            term = activeTerm;
            untold |= !failures.isEmpty();
        }
        send();
    }

    /** True if the controllers let this replica keep its role, because the other replicas have failed, too. */
    public synchronized boolean keepsRole(PartitionId id) {
        Failure failure = failures.get(id);
        return failure != null && failure.kept();
    }

    private void send() {
        long nowMs = clock.get().ms();
        if (!untold || underWay || brokerEpoch.getAsLong() < 0 || nowMs < notBeforeMs) {
            return;
        }
        List<FailedReplica> replicas = new ArrayList<>();
        failures.forEach((id, failure) -> replicas.add(new FailedReplica(
                id,
                failure.offset(),
                failure.reading(),
                nowMs - failure.atMs(),
                failure.kept(),
                replicas.size() < REASONS ? bounded(failure.reason()) : "")));
        untold = false;
        underWay = true;
        quorum.submit(new ReportOutOfService(brokerId, brokerEpoch.getAsLong(), ++revision, replicas))
                .whenComplete((answer, failure) -> answered(replicas, answer));
    }

    private static String bounded(String reason) {
        return reason.length() <= REASON_LENGTH ? reason : reason.substring(0, REASON_LENGTH) + "...";
    }

    /** @param answer null if the outcome is unknown */
    private synchronized void answered(List<FailedReplica> told, QuorumReply.Answer answer) {
        underWay = false;
        if (answer == null) {
            untold = true;
        } else if (answer.reply() instanceof QuorumReply.Rows rows) {
            obstacle = "";
            for (int i = 0; i < told.size(); i++) {
                if (rows.rows().get(i).error() != ErrorCode.NONE) {
                    failures.computeIfPresent(
                            told.get(i).id(),
                            (id, failure) -> new Failure(
                                    failure.offset(), failure.reading(), failure.atMs(), failure.reason(), true));
                }
            }
            send();
        } else {
            untold = true;
            notBeforeMs = clock.get().ms() + PAUSE_MS;
            obstacle("they answered " + answer.reply());
        }
    }

    private void obstacle(String problem) {
        if (!problem.equals(obstacle)) {
            obstacle = problem;
            LOG.warn(
                    "{} partitions are out of service on this broker, and no other broker takes over, because the"
                            + " report to the controllers failed: {}. Restart this broker",
                    failures.size(),
                    problem);
        }
    }
}
