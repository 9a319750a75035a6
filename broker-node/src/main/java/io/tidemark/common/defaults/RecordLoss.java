package io.tidemark.common.defaults;

import com.google.common.primitives.Doubles;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.Protection;
import io.tidemark.model.metadata.RackSettings;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.model.metadata.UnsetTimes;
import java.util.Map;
import java.util.Set;

/**
 * Decides which changes of a topic's settings can lose records. The console and {@code tidemark apply} make such a
 * change only if the user confirms it.
 */
public final class RecordLoss {
    /** Every change of these keys needs confirmation. They are also the ones that users look for most. */
    public static final Set<String> RETENTION = Set.of("retention.ms", "retention.bytes", "cleanup.policy");

    /** The value with which each of these keys loses nothing. */
    private static final Map<String, String> SAFE = Map.of(
            "unclean.leader.election.enable",
            "false",
            "unclean.recovery.strategy",
            "none",
            RackSettings.WAIVE,
            "-1",
            // Retention follows the timestamps, and a producer's may be old.
            "message.timestamp.type",
            "LogAppendTime",
            // Without it, the dead letters for this topic are dropped.
            "errors.deadletterqueue.group.enable",
            "true",
            Tiering.ENABLE,
            "true",
            Protection.KEY,
            "true");

    private static final Set<String> LOWER_LOSES = Set.of(
            Deletion.RETENTION,
            "min.insync.replicas",
            RackSettings.MIN,
            UnsetTimes.TOMBSTONES,
            "min.compaction.lag.ms",
            "max.compaction.lag.ms",
            "min.cleanable.dirty.ratio");
    private static final Set<String> HIGHER_LOSES =
            Set.of("flush.messages", "flush.ms", "message.timestamp.before.max.ms");

    /** Compaction and a limit of size spare the active segment, so closing it earlier gives its records to them. */
    private static final Set<String> OF_SEGMENTS =
            Set.of("segment.ms", "segment.bytes", "internal.segment.bytes", "segment.jitter.ms");

    private RecordLoss() {}

    /**
     * True if the change can lose records, at once or at a later failure.
     *
     * @param wanted null if the topic returns to the default, which may differ from broker to broker
     * @param now the settings that apply; a missing one may have any value
     */
    public static boolean isPossible(String key, String wanted, Map<String, String> now) {
        String value = wanted == null ? null : wanted.strip();
        if (RETENTION.contains(key)) {
            return true;
        } else if (SAFE.containsKey(key)) {
            // These have no default but false, so only a topic that has them can lose them.
            boolean alreadyOff =
                    (key.equals(Protection.KEY) || key.equals(Tiering.ENABLE)) && "false".equals(now.get(key));
            return !alreadyOff && !SAFE.get(key).equalsIgnoreCase(value);
        } else if (key.equals(UnsetTimes.TOMBSTONES) && compacts(now)) {
            // Also a longer time ends the wait for groups, if nobody had set one (G2.20).
            return true;
        } else if (key.startsWith("local.retention.")) {
            // Compaction reaches the records of a tiered topic when they leave the disks.
            return compacts(now) && !"false".equals(now.get(Tiering.ENABLE));
        } else if (OF_SEGMENTS.contains(key)) {
            boolean trimmed =
                    compacts(now) || !now.getOrDefault("retention.bytes", "").startsWith("-");
            return trimmed && mayMove(now.get(key), value, key.equals("segment.jitter.ms") ? 1 : -1);
        }
        return LOWER_LOSES.contains(key) && mayMove(now.get(key), value, -1)
                || HIGHER_LOSES.contains(key) && mayMove(now.get(key), value, 1);
    }

    /** True if the topic may be compacted, so that a record without a value deletes those with its key. */
    public static boolean compacts(Map<String, String> now) {
        return now.getOrDefault("cleanup.policy", "compact").contains("compact");
    }

    /** @param direction 1 for up, -1 for down */
    private static boolean mayMove(String from, String to, int direction) {
        Double before = from == null ? null : Doubles.tryParse(from);
        Double after = to == null ? null : Doubles.tryParse(to);
        return before == null || after == null || Math.signum(after - before) == direction;
    }
}
