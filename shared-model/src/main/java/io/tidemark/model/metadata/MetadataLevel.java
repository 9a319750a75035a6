package io.tidemark.model.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The metadata level of a cluster. It decides which kinds and fields the controllers write to the metadata log, and
 * which ones the nodes put into messages to each other. Nodes of the previous version cannot read anything newer than
 * the level that the cluster has finalized. So a version uses its additions only after an administrator has raised the
 * level ({@link QuorumCommand.FinalizeLevel}), which is refused while one node cannot read it.
 *
 * <pre>
 * level   what nodes may write and send from this level on
 * 1       everything up to version 0.1
 * 2       levels of other features; the evidence of single logs and the last broker epoch in a registration;
 *         the controller's clock in answers to heartbeats; reports of replicas that are out of service or damaged;
 *         hand-overs of slow leaders; merges of compacted segments
 * 3       ACLs, SCRAM credentials and client quotas; transactions
 * 4       the comparison of logs after the loss of a whole ISR; settled offsets, and compacted logs without
 *         tombstones, markers and transactional flags; the health ports of brokers; streams groups;
 *         share groups; subscriptions to clients' metrics; protected topics; undo; the balancer; several disks
 * 5       backups and their restores; copied topics; producer ids that differ between clusters; the cold tier
 * 6       everything that version 0.5 adds
 * 7       everything that version 0.6 adds
 * </pre>
 *
 * Below the level of a newer field, the sender leaves it at its default value, since defaults are not encoded. Each
 * constant below names one addition and the level that it needs.
 */
public final class MetadataLevel {
    /** The feature name under which Kafka's tools show and raise the level. */
    public static final String FEATURE = "tidemark.metadata.level";

    /** The lowest level that this version reads. */
    public static final int OLDEST = 1;
    /** The highest level that this version reads; new clusters start with it. */
    public static final int LATEST = 7;

    /**
     * Registrations that say for each log whether it is intact, and under which broker epoch the directory was last
     * used.
     */
    public static final int EVIDENCE_PER_LOG = 2;
    /** Answers to heartbeats that contain the time on the active controller's clock. */
    public static final int CONTROLLER_CLOCK = 2;

    /** Commands with which brokers report replicas that are out of service or damaged. */
    public static final int OUT_OF_SERVICE = 2;

    /** Proposals with which a slow leader asks for a successor. */
    public static final int HAND_OVER = 2;

    /** Compaction that puts segments together: after a crash, only a newer version finds the merged segment. */
    public static final int MERGED_SEGMENTS = 2;

    /** The hash of an entry in a broker's file {@code metadata.known}. */
    public static final int KNOWN_ENTRY = 2;

    /** Records and commands of ACLs, SCRAM credentials and client quotas (U4.11). */
    public static final int ACCESS = 3;

    /** Transactional batches and markers in the logs of brokers. The first transaction raises the level. */
    public static final int TRANSACTIONS = 3;

    /** The newest elections of each partition, and proposals that hand a partition to a longer log (B26). */
    public static final int LOG_COMPARISON = 4;

    /** Compaction that removes tombstones and markers (G1.30): an older replica would bring deleted keys back. */
    public static final int SETTLED_OFFSETS = 4;

    /** Registrations with the endpoint {@link Endpoint#HEALTH}, which older tools would show as a listener. */
    public static final int HEALTH_ENDPOINT = 4;

    /** Streams groups and their configuration: an older broker could not serve one as its coordinator (Q1.5). */
    public static final int STREAMS_GROUPS = 4;

    /** Share groups and their configuration: an older broker serves neither their records nor their state (Q2.8). */
    public static final int SHARE_GROUPS = 4;

    /** Configurations of the type {@link ConfigResource.Type#CLIENT_METRICS}. */
    public static final int CLIENT_METRICS = 4;

    /** Envelopes between brokers. They store nothing, so a broker receives them once it has registered with this level. */
    public static final int ENVELOPES = 4;

    /** The topic setting {@link Protection#KEY}, which an older node would not enforce. */
    public static final int PROTECTION = 4;

    /** Hidden topics, their logs under hidden names, and saved offsets. */
    public static final int UNDO = 4;

    /** Reports of loads, the balancer's moves, pins, and retiring brokers. */
    public static final int BALANCER = 4;

    /** Several data directories in one broker, and cordoned ones. */
    public static final int DISKS = 4;

    /** The cut and the note of a backup, copied topics, and producer ids from a range of the cluster's own (M21). */
    public static final int BACKUPS = 5;

    /** Adds mirrors of other clusters, and sealed topics. */
    public static final int MIRRORS = BACKUPS;

    /** The cold tier: its pointers, and logs whose oldest records are only in the store. */
    public static final int TIER = BACKUPS;

    /** Reports of the replicas outside a lost ISR and ELR, and elections that wait for them (R7.73). */
    public static final int REPORTS_OF_ALL_REPLICAS = 6;

    /** Seats in the ELR of a partition that is created below its min ISR (R7.46). */
    public static final int SEATS_AT_CREATION = 6;

    /** Reports that a leader has outdated, and elections that wait for new ones (R7.76). */
    public static final int OUTDATED_REPORTS = 6;

    /** Registrations with {@link FileDefaults}. */
    public static final int FILE_DEFAULTS = 6;

    /** Notes of backups with their numbers of topics. */
    public static final int BACKUP_TOPICS = 6;

    /**
     * Partitions that never forget their last election from outside the ISR, and records of transactions that name it
     * (T2.29).
     */
    public static final int LASTING_LOSS = 6;

    /**
     * States of share groups with the leader epoch of their last record, which an older broker would take for records.
     */
    public static final int STAMPED_SHARE_STATES = 6;

    /** Writes that replace the state of a share group (Q4.18). An older coordinator would merge them into it. */
    public static final int REPLACED_SHARE_STATES = 6;

    /** Late copies that go on and compare their keys with the source (M20). An older leader would not finish that. */
    public static final int LATE_COPIES = 6;

    /** Rejoined topics with their {@link MirroredTopic#takeoverEpochs}, which an older controller would drop. */
    public static final int TAKEOVER_EPOCHS = 6;

    /** Notices of elections that may have lost records, and reports of logs that were never written (R7.74). */
    public static final int LOSS_NOTICES = 6;

    /** The settings of {@link RackSettings}, waivers, and the racks of controllers. */
    public static final int RACKS = 6;

    /** Entries with a {@link Stamp}, the comparison of digests between nodes, and the members in a status (R7.120). */
    public static final int STAMPS = 7;

    /** Configurations of the type {@link ConfigResource.Type#FILE}, and one value for files that disagree. */
    public static final int NODE_FILES = 7;

    /** The {@link DefaultReplicas}, and partitions that grow to them. */
    public static final int SAFE_REPLICAS = 7;

    /** Orders of a mirror's driver with the replication factor of each source topic (M6). */
    public static final int SOURCE_REPLICAS = 7;

    /** Racks whatever their spelling, hosts in place of racks, and the default of {@code min.insync.racks} (RK12, RK13). */
    public static final int SAFE_RACKS = 7;

    private MetadataLevel() {}

    /** Explains why a cluster of that level has no settings about racks; null if it has. */
    public static String racksProblem(int level) {
        return lacks("the settings about racks", RACKS, level);
    }

    /** Explains why a cluster of that level can be neither backed up nor restored into; null if it can. */
    public static String backupProblem(int level) {
        return lacks("backups and their restores", BACKUPS, level);
    }

    /** Explains why a cluster of that level can neither have a mirror nor be sealed; null if it can. */
    public static String mirrorProblem(int level) {
        return lacks("mirrors", MIRRORS, level);
    }

    /** Explains why a cluster of that level has no cold tier; null if it can have one. */
    public static String tierProblem(int level) {
        return lacks("tiered topics", TIER, level);
    }

    /** Explains why a cluster of that level knows only one directory of each broker; null if it knows all. */
    public static String disksProblem(int level) {
        return lacks("several or cordoned log.dirs", DISKS, level);
    }

    /** Explains why a cluster of that level keeps no deleted topics; null if it can. */
    public static String undoProblem(int level) {
        return lacks("restores of deleted topics", UNDO, level);
    }

    /** Explains why a cluster of that level has no balancer; null if it has. */
    public static String balancerProblem(int level) {
        return lacks("balancing and retiring", BALANCER, level);
    }

    /** Explains why a cluster of that level has no protected topics; null if it has. */
    public static String protectionProblem(int level) {
        return lacks("protected topics", PROTECTION, level);
    }

    /** Explains why a cluster of that level has no streams groups; null if it has. */
    public static String streamsProblem(int level) {
        return lacks("streams groups", STREAMS_GROUPS, level);
    }

    /** Explains why a cluster of that level has no share groups; null if it has. */
    public static String shareProblem(int level) {
        return lacks("share groups", SHARE_GROUPS, level);
    }

    /** Explains why a cluster of that level has no subscriptions to clients' metrics; null if it has. */
    public static String subscriptionProblem(int level) {
        return lacks("subscriptions to clients' metrics", CLIENT_METRICS, level);
    }

    /** Explains why a cluster of that level does not note which records may be missing; null if it does. */
    public static String lossProblem(int level) {
        return lacks("notices of records that may be missing", LOSS_NOTICES, level);
    }

    private static String lacks(String things, int needed, int level) {
        return level >= needed
                ? null
                : things + " need " + FEATURE + "=" + needed + ", and the cluster has " + level
                        + ": upgrade all nodes, then raise the level";
    }

    /** Explains why this version cannot read metadata of that level; null if it can. */
    public static String problem(int level) {
        return level <= LATEST
                ? null
                : "the cluster's metadata level is " + level + ", but this version can read only " + OLDEST + " to "
                        + LATEST + "; run the version of the other nodes";
    }

    /**
     * Names the controllers and the registered brokers that cannot read a level, each with the level that it reads.
     *
     * @param voters the highest level that each controller reads
     */
    public static List<String> nodesBelow(int level, Map<Integer, Integer> voters, ClusterImage image) {
        List<String> nodes = new ArrayList<>();
        new TreeMap<>(voters).forEach((id, reads) -> {
            if (reads < level) {
                nodes.add("controller " + id + " (reads " + reads + ")");
            }
        });
        for (BrokerState broker : new TreeMap<>(image.brokers()).values()) {
            if (broker.maxLevel() < level) {
                nodes.add("broker " + broker.id() + " (reads " + broker.maxLevel() + ")");
            }
        }
        return nodes;
    }
}
