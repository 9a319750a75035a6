package io.tidemark.broker.partition.loop;

import com.google.common.collect.Iterables;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.storage.log.OpenedLog;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.ReportLogs;
import io.tidemark.model.metadata.QuorumCommand.ReportedLog;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Tells the controllers what this broker's logs hold, for the partitions that want to know it before an unclean
 * election (R7.73), or after one that this broker has won without a report (R7.74). The metadata shows which reports
 * are missing, so one that is lost or left out follows with the next {@link #send}. May be called on any thread.
 */
public final class LogReports {
    /** Time between two calls of {@link #send}, milliseconds. */
    public static final long SEND_EVERY_MS = 200;

    /** The most logs in one command. */
    private static final int MOST = 1_000;

    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final Partitions partitions;
    private final QuorumPort quorum;

    /** The loops whose reports are under way. A loop that hangs in a disk holds up no other. */
    private final Set<PartitionLoop> reporting = ConcurrentHashMap.newKeySet();

    public LogReports(int brokerId, LongSupplier brokerEpoch, Partitions partitions, QuorumPort quorum) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.partitions = partitions;
        this.quorum = quorum;
    }

    /** Sends the reports that this image, the last published one, wants from this broker. */
    public void send(ClusterImage image) {
        for (PartitionId id :
                Iterables.concat(image.leaderless(), image.losses().provisional())) {
            PartitionLoop loop = partitions.loopOf(id);
            if (isWanted(image, image.partition(id)) && reporting.add(loop)) {
                loop.post(() -> sendFrom(loop, image));
            }
        }
    }

    private boolean isWanted(ClusterImage image, PartitionState state) {
        return state.wantsReportOf(brokerId) || image.losses().wantsReportOf(brokerId, state);
    }

    private void sendFrom(PartitionLoop loop, ClusterImage image) {
        List<ReportedLog> logs = new ArrayList<>();
        for (PartitionHost host : loop.hosts()) {
            if (logs.size() < MOST && canReport(host) && isWanted(image, host.state())) {
                ReplicaReport log = OpenedLog.report(host.log(), brokerId, host.id());
                logs.add(new ReportedLog(
                        host.state().leaderEpoch(),
                        log.asOutsider(host.replica().role().committedBeforeLeading())));
            }
        }
        if (logs.isEmpty()) {
            reporting.remove(loop);
        } else {
            quorum.submit(new ReportLogs(brokerId, brokerEpoch.getAsLong(), logs))
                    .whenComplete((answer, failure) -> reporting.remove(loop));
        }
    }

    /** The log of a paused partition belongs to another thread. */
    private static boolean canReport(PartitionHost host) {
        return !host.failed() && !host.paused() && host.state() != null;
    }
}
