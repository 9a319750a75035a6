package io.tidemark.model.metadata;

import java.util.List;

/**
 * Kafka has no requests for undo and balancing. So tools read and change these two resources as if they were the settings
 * of topics, with the login and the retries of any admin client. A description is JSON, cut into values whose keys sort.
 */
public final class OwnResource {
    /** Describes as a list of {@link DeletedTopic}. */
    public static final String DELETED = "~deleted";
    /** These take {@code ID NAME}. */
    public static final String RESTORE = "restore";

    public static final String REPLACE = "replace";
    /** Takes the id. */
    public static final String PURGE = "purge";

    /** Describes as a {@link BalanceReport}. */
    public static final String BALANCE = "~balance";
    /** These take the id of a broker. */
    public static final String RETIRE = "retire";

    public static final String KEEP = "keep";
    /** Takes a topic, or nothing for all. */
    public static final String UNPIN = "unpin";

    /** These are keys of a broker's own resource, so that they reach that broker. Each takes the path of a data directory. */
    public static final String DISK_ONLINE = "~disk.online";

    public static final String DISK_FORMAT = "~disk.format";
    public static final String DISK_FORGET = "~disk.forget";
    public static final String DISK_DRAIN = "~disk.drain";
    /** Changes nothing, and fails with REASSIGNMENT_IN_PROGRESS while the directory has replicas, also of deleted topics. */
    public static final String DISK_EMPTY = "~disk.empty";

    /**
     * @param nameTaken true if another topic has the name now
     * @param absentBrokers they have replicas, and cannot erase them until they are back
     * @param awaitedBrokers they have replicas of partitions without a leader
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
            List<Integer> awaitedBrokers) {}

    private OwnResource() {}
}
