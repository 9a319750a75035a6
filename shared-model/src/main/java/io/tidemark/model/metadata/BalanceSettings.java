package io.tidemark.model.metadata;

import io.tidemark.config.Keys;
import io.tidemark.model.WallTime;
import java.util.Map;

/**
 * The cluster's settings of the balancer. They are read from the cluster's default configuration in the image.
 *
 * @param on false if it only advises
 * @param pausedUntilMs wall clock
 * @param replaceAfterMs the absence after which a broker's replicas are replaced
 * @param maxRate the limit for the copies of moves, in bytes per second
 */
public record BalanceSettings(boolean on, long pausedUntilMs, long replaceAfterMs, long maxRate) {
    public static final String MODE = "balance.mode";
    public static final String PAUSED_UNTIL = "balance.paused.until.ms";
    public static final String REPLACE_AFTER = "balance.replace.after.ms";
    public static final String MAX_RATE = "balance.max.rate.bytes";

    public static BalanceSettings of(ClusterImage image) {
        Map<String, String> set = image.configs(ConfigResource.CLUSTER_DEFAULT);
        return new BalanceSettings(
                "on".equals(set.get(MODE)),
                number(set, PAUSED_UNTIL),
                number(set, REPLACE_AFTER),
                number(set, MAX_RATE));
    }

    /** An earlier version stored any value under a key that it did not know. */
    private static long number(Map<String, String> set, String key) {
        String value = set.get(key);
        return Long.parseLong(
                value != null && BrokerKeys.legal(key, value)
                        ? value
                        : Keys.get(key).standard());
    }

    /** An operator has asked for a retirement, so neither the mode nor a pause holds it up. */
    public boolean starts(MoveReason reason, WallTime now) {
        return reason == MoveReason.RETIRE || on && now.ms() >= pausedUntilMs;
    }
}
