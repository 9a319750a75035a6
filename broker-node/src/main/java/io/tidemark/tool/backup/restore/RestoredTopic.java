package io.tidemark.tool.backup.restore;

import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.tidemark.model.metadata.BackupOrder.NewCopy;
import io.tidemark.model.metadata.BackupOrder.Target;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.tool.backup.format.Contents.GroupOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;

/**
 * One topic of a {@link RestoreRun}: its backup, the topic that it becomes, and what the restore has learned of both.
 */
public final class RestoredTopic {
    public final TopicBackup source;
    public final NewCopy copy;
    /** The offsets that groups get. */
    public final List<GroupOffset> offsets;

    /** The newest description from a broker; null before the first. */
    Target target;
    /** The description from before the leaders last confirmed their logs; null before they have. */
    Target confirmed;
    /** The topic has a record that is at least this old, if it has any. */
    long oldestMs;

    private final Map<String, String> defaults;
    private boolean filled;

    /** Describes a topic for a cluster that has the defaults of the backup. */
    public RestoredTopic(TopicBackup source, NewCopy copy, List<GroupOffset> offsets) {
        this(source, copy, offsets, source.catalog().contents().topicDefaults());
    }

    /** @param defaults the values that apply where the copy sets none */
    public RestoredTopic(TopicBackup source, NewCopy copy, List<GroupOffset> offsets, Map<String, String> defaults) {
        this.defaults = defaults;
        this.source = source;
        this.copy = copy;
        this.offsets = offsets;
        this.oldestMs = source.catalog().summary().timeMs();
    }

    /** Returns the new topic id, once {@link RestoreRun#fill} has created the topic. */
    public Uuid id() {
        return Uuid.fromString(target.id());
    }

    /**
     * Ignores a description that lags behind an earlier one, or that shows the topic while it is being created. Returns
     * false if the description has not shown the restore's copy.
     */
    boolean learn(Target described) {
        boolean same = target != null && target.id().equals(described.id());
        if (filled && !same) {
            return false;
        }
        if (described.leaders().size() == copy.partitions() && (!same || described.epochSum() >= target.epochSum())) {
            target = described;
        }
        return target != null;
    }

    /**
     * Binds the restore to the present copy. A broker with late metadata may still describe a purged copy of this
     * restore, and the copy that gets the offsets and confirms its logs must be the one that gets the name.
     */
    void filled() {
        filled = true;
    }

    /**
     * False if the partition's leader may have changed since it confirmed the log. A new one may have fewer records.
     */
    boolean isConfirmed(int partition) {
        return confirmed != null
                && confirmed
                        .leaderEpochs()
                        .get(partition)
                        .equals(target.leaderEpochs().get(partition));
    }

    private Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(defaults);
        settings.putAll(copy.configs());
        return settings;
    }

    /**
     * Returns the least room that one replica of each partition needs. A tiered topic uploads while it fills, so with a
     * local retention it needs only that size and a segment. The records that a limit in time keeps are unknown.
     */
    public long localBytes() {
        Map<String, String> settings = settings();
        ToLongFunction<String> number = key -> Objects.requireNonNullElse(
                Longs.tryParse(settings.getOrDefault(key, "").strip()), -1L);
        long keptBytes = number.applyAsLong("local.retention.bytes");
        if (!Tiering.isIn(settings) || Math.max(keptBytes, number.applyAsLong("local.retention.ms")) < 0) {
            return source.bytes();
        }
        long most = LongMath.saturatedAdd(Math.max(0, keptBytes), Math.max(0, number.applyAsLong("segment.bytes")));
        return source.sizes().map(size -> Math.min(size, most)).sum();
    }

    /** True if the topic has records that its retention does not keep at that time (W10). */
    public boolean exceedsRetention(long timeMs) {
        Map<String, String> settings = settings();
        long keptMs = Long.parseLong(settings.getOrDefault("retention.ms", "-1").strip());
        long keptBytes =
                Long.parseLong(settings.getOrDefault("retention.bytes", "-1").strip());
        boolean tooOld = keptMs >= 0 && source.bytes() > 0 && timeMs - oldestMs > keptMs;
        boolean tooLarge = keptBytes >= 0 && source.sizes().anyMatch(size -> size > keptBytes);
        return settings.getOrDefault("cleanup.policy", "delete").contains("delete") && (tooOld || tooLarge);
    }
}
