package io.tidemark.model.metadata;

import io.tidemark.model.GroupPace;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Names the pseudo-resources and keys of Tidemark's own commands for deleted topics, the balancer and disks. Kafka has
 * no requests for these, so tools read and change them as if they were settings, with the login and the retries of any
 * admin client. A description is JSON, cut into values whose keys sort.
 */
public final class OwnResource {
    /** Describes as a list of {@link DeletedTopic}. */
    public static final String DELETED = "~deleted";
    /** These take {@code ID NAME}. */
    public static final String RESTORE = "restore";

    public static final String REPLACE = "replace";
    /** Takes the id. */
    public static final String PURGE = "purge";

    /** Describes as a {@link io.tidemark.model.LatencySummary}. Takes the parameters since, topic and client. */
    public static final String LATENCY = "~latency";

    /** Takes a {@link BackupOrder}, and describes as a list of {@link BackupOrder.Target}. */
    public static final String BACKUP = "~backup";

    /** Describes as {@link ClusterDefaults}. */
    public static final String DEFAULTS = "~defaults";

    /** Takes a {@link MirrorOrder}, and describes as a {@link MirrorView}. */
    public static final String MIRROR = "~mirror";

    /** Takes a {@link TierView.Order}, and describes as a {@link TierView}. */
    public static final String TIER = "~tier";

    /** Describes as a {@link BalanceReport}. */
    public static final String BALANCE = "~balance";
    /** These take the id of a broker. */
    public static final String RETIRE = "retire";

    public static final String KEEP = "keep";
    /** Takes a topic, or nothing for all. */
    public static final String UNPIN = "unpin";

    /** Describes as a list of {@link PossibleLoss}. */
    public static final String LOSS = "~loss";
    /** Takes {@code INDEX [TOPIC [PARTITION]]}, as in {@link QuorumCommand.DismissLosses}. */
    public static final String DISMISS = "dismiss";

    /** With a parameter {@code group}, {@code group1} and so on for each group, describes as a list of {@link PartitionPace}. */
    public static final String PACE = "~pace";

    /** Takes an {@link ApplyOrder}, and describes as an {@link ApplyView}. */
    public static final String APPLY = "~apply";

    /** Describes what the broker that is asked has seen of some topics since the last poll. It needs ALTER on the cluster. */
    public static final String WATCH = "~watch";

    /** Describes as a new {@link io.tidemark.model.Cut}. That holds commits back, so it needs ALTER on the cluster. */
    public static final String CUT = "~cut";

    /**
     * These are keys of a broker's own resource, so that they reach that broker. Each takes the path of a data
     * directory.
     */
    public static final String DISK_ONLINE = "~disk.online";

    public static final String DISK_FORMAT = "~disk.format";

    /** Follows the path in the refusal of {@link #DISK_FORMAT} for a directory that needs none. */
    public static final String FORMATTED = " is online and formatted";

    public static final String DISK_FORGET = "~disk.forget";
    public static final String DISK_DRAIN = "~disk.drain";
    /**
     * Changes nothing, and fails with REASSIGNMENT_IN_PROGRESS while the directory has replicas, also of deleted
     * topics.
     */
    public static final String DISK_EMPTY = "~disk.empty";

    /** DescribeLogDirs shows a client with this id the logs of deleted topics too, under their {@link HiddenName}. */
    public static final String ALL_LOGS_CLIENT = "tidemark~all-logs";

    /**
     * @param nameTaken true if another topic has the name now
     * @param absentBrokers they have replicas, and cannot erase them until they are back
     * @param awaitedBrokers they have replicas of partitions without a leader
     * @param lostPartitions they have lost their last complete copy since the deletion
     * @param restoring true if the topic was not deleted: a restore from a backup began to fill it at {@code deletedMs}
     */
    public record DeletedTopic(
            String name,
            String id,
            int partitions,
            long deletedMs,
            String by,
            long untilMs,
            boolean nameTaken,
            List<Integer> absentBrokers,
            List<Integer> awaitedBrokers,
            List<Integer> lostPartitions,
            boolean restoring) {
        private static final int NAMED = 10;

        public DeletedTopic {
            lostPartitions = lostPartitions == null ? List.of() : lostPartitions;
        }

        /** Says what a restore does not bring back, or not yet. */
        public List<String> warnings() {
            List<String> lines = new ArrayList<>();
            if (restoring) {
                lines.add("the restore of " + name
                        + " from a backup has not finished; if it no longer runs, repeat it, or erase its records with 'tidemark topic purge "
                        + id + "'");
            }
            int lost = lostPartitions.size();
            if (lost > 0) {
                String some = lostPartitions.stream()
                                .limit(NAMED)
                                .map(String::valueOf)
                                .collect(Collectors.joining(", "))
                        + (lost > NAMED ? " and " + (lost - NAMED) + " more" : "");
                lines.add(
                        (lost == 1 ? "partition " : "partitions ") + some + " of " + name + " lost "
                                + (lost == 1 ? "its" : "their")
                                + " last complete copy after the deletion, as by 'tidemark disk forget'; some or all records may be missing");
            }
            if (!awaitedBrokers.isEmpty()) {
                lines.add("a partition of " + name + " has no leader; bring back the brokers " + awaitedBrokers
                        + ", or their disks");
            }
            return lines;
        }
    }

    /**
     * The last verdict of a group's coordinator on one partition.
     *
     * @param pace null if unknown
     * @param transactionalId of the transaction that was open at {@code stableOffset}; null if none can be named
     */
    public record PartitionPace(
            String group, String topic, int partition, GroupPace pace, String transactionalId, long stableOffset) {}

    /**
     * Tells a client how new ACLs would affect it. {@link #BACKUP} describes as this with the parameter {@code standing}.
     *
     * @param principal such as "User:alice"; empty if the broker has no authorizer
     * @param openWithoutAcls true if everyone may use a resource until it gets its first ACL
     */
    public record Standing(String principal, boolean superUser, boolean openWithoutAcls) {
        public static final Standing NO_AUTHORIZER = new Standing("", true, true);
    }

    private OwnResource() {}

    /**
     * Returns the value of the order {@link #DISMISS}.
     *
     * @param topic null for all topics; {@code partition} likewise
     */
    public static String dismissal(long upToIndex, String topic, Integer partition) {
        return upToIndex + (topic == null ? "" : " " + topic) + (partition == null ? "" : " " + partition);
    }

    /** Returns the key of a piece of an order's value. A value that is too long for a string of the protocol has several. */
    public static String pieceKey(String verb, int piece) {
        return piece == 0 ? verb : verb + "." + piece;
    }
}
