package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.DiskReport;
import io.tidemark.model.metadata.Floor;
import io.tidemark.model.metadata.HiddenName;
import io.tidemark.model.metadata.QuorumCommand.LogRef;
import io.tidemark.model.metadata.QuorumCommand.RegisterBroker;
import io.tidemark.model.metadata.ReplicaReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides which logs of a returning broker are <em>intact</em>: known to hold everything they held when the registered
 * incarnation ended (B1). Two things are checked, in this order:
 *
 * <pre>
 * the directory   shut down cleanly as the registered epoch, or
 *                 last used by the registered incarnation, and the broker knows of every loss since: it is on the same
 *                 kernel boot and mount, or what it acknowledged was synced, at least in the logs that it does not
 *                 doubt
 * the single log  the broker itself misses nothing in it, and
 *                 nothing is missing below an exact floor: the leader that reported it had exposed that much. An
 *                 inexact floor may lie above what intact logs hold (trap C9)
 * </pre>
 */
final class ReturnedLogs {
    private static final int TOLD = 10;
    private static final String ONLY_SYNCED = "another boot, so only synced logs are known to be complete";

    private final ClusterImage image;
    private final Map<PartitionId, ReplicaReport> reports = new HashMap<>();
    private final int brokerId;
    /** Why the directory is trusted, in words; null if it is not. */
    private final String evidence;

    private final Set<LogRef> doubted;
    private final Set<String> missing = new TreeSet<>();

    /** For a broker that has never had several directories. */
    ReturnedLogs(ClusterImage image, BrokerState old, RegisterBroker command) {
        this(
                image,
                command.brokerId(),
                command.everyDisk().get(0),
                old == null || !Registration.sharesDirectory(old, command)
                        ? null
                        : evidence(
                                image,
                                old,
                                command.directoryIds().containsAll(old.directoryIds()) ? old.bootEvidence() : "",
                                command.everyDisk().get(0)));
    }

    /** @param evidence why the directory is trusted; null if it is not */
    ReturnedLogs(ClusterImage image, int brokerId, DiskReport disk, String evidence) {
        this.image = image;
        this.brokerId = brokerId;
        this.evidence = evidence;
        this.doubted = new HashSet<>(disk.doubts().doubted());
        // An older copy of the directory may stem from before the first record of a log (R7.74).
        BrokerState registered = image.broker(brokerId);
        boolean provesUnwritten = registered != null && disk.doubts().wasLeftBy(registered);
        logsOf(image, brokerId, disk)
                .forEach(log -> reports.put(log.partition(), provesUnwritten ? log : log.maybeWritten()));
    }

    /** Returns the reports of a directory, which say so if it is known to be an older copy (R7.74). */
    static List<ReplicaReport> logsOf(ClusterImage image, int brokerId, DiskReport disk) {
        BrokerState registered = image.broker(brokerId);
        boolean olderCopy = registered != null
                && disk.doubts().lastEpoch() >= 0
                && !disk.doubts().wasLeftBy(registered);
        return olderCopy ? disk.logs().stream().map(ReplicaReport::ofOlderCopy).toList() : disk.logs();
    }

    /** Returns why a directory that was online under that registration is trusted; null if it is not. */
    static String evidence(ClusterImage image, BrokerState old, String registered, DiskReport told) {
        if (told.previousBrokerEpoch() == old.epoch()) {
            return "clean shutdown";
        }
        String boot = told.disk().evidence();
        boolean same = !boot.isEmpty() && since(boot).equals(since(registered));
        boolean olderCopy = !told.doubts().wasLeftBy(old);
        if (!same || olderCopy || !told.nothingCut()) {
            return null;
        }
        if (boot.startsWith(RegisterBroker.SYNCED)) {
            return "everything that it acknowledged was synced";
        }
        return boot.equals(registered) ? "same boot and nothing truncated" : ONLY_SYNCED;
    }

    boolean has(PartitionId id) {
        return reports.containsKey(id);
    }

    /** The run since which the broker knows of every loss. */
    private static String since(String bootEvidence) {
        return bootEvidence.substring(Math.max(0, bootEvidence.lastIndexOf(RegisterBroker.SINCE)));
    }

    /** Returns the broker's report of that partition's log. If there is none, the broker has no such log. */
    ReplicaReport report(PartitionId id) {
        return reports.getOrDefault(id, ReplicaReport.nothing(brokerId, id));
    }

    /** @param floor of the partition before the broker returned */
    boolean intact(PartitionId id, Floor floor) {
        if (evidence == null) {
            return false;
        }
        LogRef name = new LogRef(image.anyTopic(id.topicId()).name(), id.partition());
        if (doubted.contains(name)
                || doubtedUnderFormerName(id)
                || (floor.exact() && report(id).lacks(floor))) {
            missing.add(name.toString());
            return false;
        }
        return true;
    }

    /** Returns the reason for the metadata log. Call this after {@link #intact} was called for all partitions. */
    String reason() {
        if (evidence == null) {
            return "logs possibly incomplete";
        }

        if (missing.isEmpty() || evidence.equals(ONLY_SYNCED)) {
            return evidence;
        }
        return evidence + ", but records are missing in "
                + String.join(", ", missing.stream().limit(TOLD).toList())
                + (missing.size() > TOLD ? " and " + (missing.size() - TOLD) + " more" : "");
    }

    /** The broker names its logs by their folders, and may have missed a deletion or a restore. */
    private boolean doubtedUnderFormerName(PartitionId id) {
        Deletion deletion = image.undo().deletion(id.topicId());
        return deletion != null
                && Stream.concat(deletion.names().stream(), Stream.of(HiddenName.of(id.topicId())))
                        .anyMatch(name -> doubted.contains(new LogRef(name, id.partition())));
    }
}
