package io.tidemark.config;

import java.util.HashMap;
import java.util.Map;

/**
 * Describes what each configuration key of a topic does. A key whose default is the value of a broker key has the
 * description of that one in {@link Keys}, unless this table has another.
 */
public final class TopicKeys {
    /** Begins the description of a key that is accepted and changes nothing; the reason follows. */
    public static final String NO_EFFECT = "No effect: ";

    private static final Map<String, String> OWN = Map.ofEntries(
            Map.entry(
                    "deletion.protection",
                    "True refuses deleting or trimming the topic, a shorter retention and another cleanup.policy."),
            Map.entry(
                    "errors.deadletterqueue.group.enable",
                    "True if share groups may write their dead letters to the topic."),
            Map.entry(
                    "follower.replication.throttled.replicas",
                    "Replicas, as partition:broker or * for all, that fetch at most"
                            + " follower.replication.throttled.rate bytes per second in total."),
            Map.entry(
                    "internal.segment.bytes",
                    "The same as segment.bytes, which it overrides, without a lower limit; for tests only."),
            Map.entry(
                    "leader.replication.throttled.replicas",
                    "Replicas, as partition:broker or * for all, that send at most leader.replication.throttled.rate"
                            + " bytes per second in total."),
            Map.entry(
                    "remote.log.copy.disable",
                    "True stops the uploads of a tiered topic; the store's records stay readable."),
            Map.entry(
                    "remote.log.delete.on.disable",
                    "True allows turning the tier off, which deletes the records that only the store has."),
            Map.entry("remote.storage.enable", "True uploads closed segments to the store of the cold tier."),
            Map.entry(
                    "retention.ms",
                    "Milliseconds that closed segments are kept, -1 for ever. If nobody sets it, new and unread records stay."),
            Map.entry(
                    "segment.jitter.ms",
                    "Most milliseconds by which a segment begins earlier, another part for each segment, so that those"
                            + " of many partitions do not begin together."),
            Map.entry("segment.ms", "Age in milliseconds at which a new segment begins."));

    private static final Map<String, String> DOCUMENTATION = new HashMap<>(OWN);

    static {
        for (Key key : Keys.all()) {
            if (key.topicKey() != null) {
                DOCUMENTATION.putIfAbsent(key.topicKey(), key.documentation());
            }
        }
    }

    private TopicKeys() {}

    /** Returns what a key does, or "No effect" and the reason; null if neither table describes the key. */
    public static String documentation(String topicKey) {
        return DOCUMENTATION.get(topicKey);
    }
}
