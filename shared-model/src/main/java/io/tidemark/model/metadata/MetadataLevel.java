package io.tidemark.model.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The metadata level of a cluster. It decides which kinds and fields the controllers write to the metadata log, and
 * which ones the nodes put into messages to each other. Nodes of the previous release cannot read anything newer than
 * the level that the cluster has finalized. So a version uses its additions only after an administrator has raised the
 * level ({@link QuorumCommand.FinalizeLevel}), which is refused while one node cannot read it.
 *
 * <p>A cluster runs at {@link #LOWEST} or above. Stored metadata of a lower level is only replayed, and then migrated
 * (R7.142). Below the level of a newer field, the sender leaves it at its default value, since defaults are not encoded.
 */
public final class MetadataLevel {
    /** The feature name under which Kafka's tools show and raise the level. */
    public static final String FEATURE = "tidemark.metadata.level";

    /** The lowest level whose stored metadata this version reads. */
    public static final int OLDEST = 1;
    /**
     * The lowest level at which this version runs a cluster. Level 6 is that of release 0.5. It has the rules for racks, the logs that
     * all replicas report before an unclean election, the notices of lost records, and the brokers' registered defaults.
     */
    public static final int LOWEST = 6;
    /** The highest level that this version reads; new clusters start with it. */
    public static final int LATEST = 7;

    // A replay must derive from each stored entry what the release that wrote it has derived. These levels changed
    // that.

    /** Each partition keeps its newest elections (B26). */
    public static final int LOG_COMPARISON = 4;

    /** Producer ids come from a range of the cluster's own (M21). */
    public static final int UNIQUE_PRODUCER_IDS = 5;

    /** A partition never forgets its last election from outside the ISR (T2.29). */
    public static final int LASTING_LOSS = 6;

    /** The settings of {@link RackSettings} take effect. */
    public static final int RACKS = 6;

    // Each constant below names one addition of this version, which nodes of the previous release cannot read.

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

    /** The written end in the fetch of a follower that syncs (B50). */
    public static final int FETCH_AHEAD = 7;

    /** Registrations that name the last answer to their process, from every broker that reads this level (R7.1). */
    public static final int LAST_ANSWER = 7;

    /** Records that raise the leader epochs of a deleted topic which can still be restored (R7.152). */
    public static final int EPOCHS_OF_HIDDEN = 7;

    /** The marks of {@link Ownership}, and the replication factors that {@code tidemark apply} sets (R7.150, R7.151). */
    public static final int OWNERS = 7;

    private MetadataLevel() {}

    /** True if a cluster of that level cannot run before a migration. A new cluster has level 0 until its first entry. */
    public static boolean needsMigration(int level) {
        return level > 0 && level < LOWEST;
    }

    /** Tells the operator of a cluster that {@link #needsMigration} what to do. */
    public static String migrationAdvice(int level) {
        return "the cluster has metadata level " + level + ", and this version runs only from level " + LOWEST
                + " on. Stop all brokers, start the controllers with this version, and run 'tidemark cluster migrate'."
                + " To upgrade while clients work, roll to release 0.5 and raise the level to " + LOWEST
                + " first (docs/operating/upgrade.md)";
    }

    /** Explains why this version cannot read metadata of that level; null if it can. */
    public static String problem(int level) {
        return level <= LATEST
                ? null
                : "the cluster's metadata level is " + level + ", but this version can read only " + OLDEST + " to "
                        + LATEST + "; run the version of the other nodes";
    }

    /**
     * Names the controllers and the brokers that cannot read a level, each with the level that it reads.
     *
     * @param voters the highest level that each controller reads
     */
    public static List<String> nodesBelow(int level, Map<Integer, Integer> voters, Map<Integer, BrokerState> brokers) {
        List<String> nodes = new ArrayList<>();
        new TreeMap<>(voters).forEach((id, reads) -> {
            if (reads < level) {
                nodes.add("controller " + id + " (reads " + reads + ")");
            }
        });
        for (BrokerState broker : new TreeMap<>(brokers).values()) {
            if (broker.maxLevel() < level) {
                nodes.add("broker " + broker.id() + " (reads " + broker.maxLevel() + ")");
            }
        }
        return nodes;
    }
}
