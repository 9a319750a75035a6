package io.tidemark.model.metadata;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Reads the topic settings about racks from an image. An old release may have stored any text under these keys
 * as the cluster's default, so an illegal value counts as none.
 */
public final class RackSettings {
    public static final String MIN = "min.insync.racks";
    public static final String WAIVE = "min.insync.racks.waive.ms";
    public static final String PREFERRED = "preferred.leader.racks";
    public static final List<String> KEYS = List.of(MIN, WAIVE, PREFERRED);

    /** The value of {@link #WAIVE} with which a partition waits for a lost rack for ever. */
    public static final long NEVER = -1;

    /** The milliseconds after which a topic that sets neither key goes on without a lost rack (RK13). */
    private static final long WAIVE_IF_UNSET_MS = 10_000;

    private RackSettings() {}

    /**
     * Returns the {@link RackRule#configured} value for these values of {@link #MIN} and of the min ISR, which may be null.
     * A min ISR of 1 lets a single replica commit, so such a topic gets no default rule of racks.
     */
    public static int configured(int level, String value, String minIsr) {
        if (level >= MetadataLevel.SAFE_RACKS && value == null && !"1".equals(minIsr)) {
            return RackRule.UNSET;
        }
        return level < MetadataLevel.RACKS ? 1 : min(value);
    }

    /** @param topic empty for the cluster's default */
    public static int configured(ClusterImage image, String topic) {
        return configured(
                image.level(), image.topicConfig(topic, MIN), image.topicConfig(topic, ClusterImage.MIN_ISR_KEY));
    }

    /** Returns the number in a value of {@link #MIN}, which may be null. */
    public static int min(String value) {
        Integer number = value == null ? null : Ints.tryParse(value.strip());
        return number == null ? 1 : Math.max(1, number);
    }

    public static int min(ClusterImage image, String topic) {
        return min(image.topicConfig(topic, MIN));
    }

    /** Returns the milliseconds after which the topic goes on without a lost rack, or {@link #NEVER}. */
    public static long waiveMs(ClusterImage image, String topic) {
        String value = image.topicConfig(topic, WAIVE);
        Long ms = value == null ? null : Longs.tryParse(value.strip());
        if (ms != null) {
            return Math.max(NEVER, ms);
        }
        return configured(image, topic) == RackRule.UNSET ? WAIVE_IF_UNSET_MS : NEVER;
    }

    /** Returns the racks in a value of {@link #PREFERRED}, which may be null. */
    public static List<String> preferred(String value) {
        return value == null
                ? List.of()
                : Splitter.on(',').trimResults().omitEmptyStrings().splitToList(value);
    }

    /** @param topic empty for the cluster's default */
    public static List<String> preferred(ClusterImage image, String topic) {
        return preferredIn(image, image.topicConfig(topic, PREFERRED));
    }

    /** Returns the racks in a value of {@link #PREFERRED} as the brokers spell them. */
    public static List<String> preferredIn(ClusterImage image, String value) {
        return value == null
                ? List.of()
                : preferred(value).stream().map(image.racks()::spelled).toList();
    }

    /** Returns the place of a rack among the preferred ones. All other racks, and null, share the place behind them. */
    public static int rank(List<String> preferred, String rack) {
        int place = rack == null ? -1 : preferred.indexOf(rack);
        return place < 0 ? preferred.size() : place;
    }

    /** Orders replicas by the {@link #rank} of their racks. */
    public static Comparator<Integer> order(ClusterImage image, List<String> preferred) {
        return Comparator.comparingInt(id -> rank(preferred, image.racks().named(id)));
    }

    /** True if the cluster or one of its topics asks for several racks or prefers one, or can get such a rule unasked. */
    public static boolean areUsed(ClusterImage image) {
        if (configured(image, "") == RackRule.UNSET && image.racks().haveTwoPairs()) {
            return true;
        }
        return image.configs().values().stream()
                .anyMatch(values -> min(values.get(MIN)) > 1
                        || !preferred(values.get(PREFERRED)).isEmpty());
    }

    /** False if this setting needs more racks than these, or names another. True for every other key. */
    public static boolean canBeMet(String key, String value, Set<String> racks) {
        return switch (key) {
            case MIN ->
                min(value)
                        <= Math.max(
                                1, racks.stream().map(Racks::plain).distinct().count());
            case PREFERRED -> racks.containsAll(preferred(value));
            default -> true;
        };
    }
}
