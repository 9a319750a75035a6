package io.tidemark.node;

import java.util.List;
import java.util.Locale;

/**
 * The kinds of problems and warnings of {@code tidemark cluster health}. A node lists its findings in this order.
 *
 * <p>Each kind needs an alert in {@code config/prometheus-alerts.yml}, or {@code AlertsOfFindingsTest} fails. Users'
 * rules rely on the {@link #label}, so a released kind keeps its name.
 */
public enum FindingKind {
    // Nodes
    NODE_DOWN,
    /** An event loop is blocked, or the node cannot examine itself for another reason. */
    NODE_STUCK,
    NODE_NOT_READY,
    /** A health port refuses the caller. Prometheus takes such a node for down. */
    NODE_UNREAD,
    BROKER_FENCED,
    NO_BROKER,
    DUPLICATE_BROKER,

    // Controllers and metadata
    NO_ACTIVE_CONTROLLER,
    CONTROLLER_DIRECTORY_LOST,
    CONTROLLER_SILENT,
    CONTROLLER_BEHIND,
    /** A node knows that its metadata differs from a controller's. */
    METADATA_DIFFERS,
    METADATA_REPAIRED,
    /** Controllers that have applied the same entries have different digests, whether they know it or not. */
    DIGESTS_DIFFER,
    MEMBERS_DIFFER,

    // Disks and logs
    DISK_OFFLINE,
    REPLICAS_NOT_REBUILT,
    DISK_FULL,
    DISK_FILLING,
    COPY_WAITS_FOR_ROOM,
    COORDINATOR_FAILS,
    RECORDS_SET_ASIDE,
    TIER_FAULT,
    REPLICA_OUT_OF_SERVICE,
    RECORDS_DAMAGED,
    RECORDS_MAY_BE_MISSING,
    OLD_COPY,
    EARLY_PURGE,

    // Machines
    MEMORY_SHORT,
    BROKER_SLOW,
    HEARTBEATS_LATE,
    CLOCK_WRONG,
    RACK_TOO_FAR,
    LIMIT_NEAR,

    // Replication
    PARTITIONS_OFFLINE,
    UNDER_MIN_ISR,
    UNDER_REPLICATED,
    RACKS_WAIVED,
    HIGH_WATERMARK_HELD,
    ISR_CHANGE_PENDING,
    FOLLOWER_BEHIND,

    // Clients and their records
    TRANSACTION_BLOCKS_READERS,
    MARKERS_WAIT,
    QUEUE_STUCK,
    QUOTA_HOLDS_CLIENT,
    COMPACTION_FAILS,
    TOMBSTONES_OVERDUE,
    RETENTION_WAITS,

    // Copies
    TIER_DELAYED,
    TIER_STORE_MISSING,
    MIRROR_HINDERED,
    BACKUP_OVERDUE,
    BACKUP_INCOMPLETE,

    // Security
    CERTIFICATE_REFUSED,
    CERTIFICATE_EXPIRES,
    HANDSHAKE_FAILS,
    SECURITY_GAP,
    PORT_OPEN,

    // Settings
    MIN_ISR_TOO_HIGH,
    RACKS_AT_RISK,
    FILES_DISAGREE,
    /** No node knows the inventory, so a node counts this kind only if its own file has changed. */
    ROLL_PENDING,
    SETTING_WITHOUT_EFFECT;

    /** The value of the metric's label {@code kind}, such as {@code disk-full}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public HealthFinding of(String text) {
        return new HealthFinding(this, text);
    }

    public List<HealthFinding> ofEach(List<String> texts) {
        return texts.stream().map(this::of).toList();
    }
}
