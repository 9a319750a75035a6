package io.tidemark.model.metadata;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reads the topic settings about racks from an image. They have no effect below {@link MetadataLevel#RACKS}. An earlier
 * version may have stored any text under these keys as the cluster's default, so an illegal value counts as none.
 */
public final class RackSettings {
    public static final String MIN = "min.insync.racks";
    public static final String WAIVE = "min.insync.racks.waive.ms";
    public static final String PREFERRED = "preferred.leader.racks";
    public static final List<String> KEYS = List.of(MIN, WAIVE, PREFERRED);

    /** The value of {@link #WAIVE} with which a partition waits for a lost rack for ever. */
    public static final long NEVER = -1;

    private RackSettings() {}

    /** Returns the number in a value of {@link #MIN}, which may be null. */
    public static int min(String value) {
        Integer number = value == null ? null : Ints.tryParse(value.strip());
        return number == null ? 1 : Math.max(1, number);
    }

    public static int min(ClusterImage image, String topic) {
        return min(value(image, topic, MIN));
    }

    /** Returns the milliseconds after which the topic goes on without a lost rack, or {@link #NEVER}. */
    public static long waiveMs(ClusterImage image, String topic) {
        String value = value(image, topic, WAIVE);
        Long ms = value == null ? null : Longs.tryParse(value.strip());
        return ms == null ? NEVER : Math.max(NEVER, ms);
    }

    /** Returns the racks in a value of {@link #PREFERRED}, which may be null. */
    public static List<String> preferred(String value) {
        return value == null
                ? List.of()
                : Splitter.on(',').trimResults().omitEmptyStrings().splitToList(value);
    }

    /** @param topic empty for the cluster's default */
    public static List<String> preferred(ClusterImage image, String topic) {
        return preferred(value(image, topic, PREFERRED));
    }

    /** Returns the place of a rack among the preferred ones. All other racks, and null, share the place behind them. */
    public static int rank(List<String> preferred, String rack) {
        int place = rack == null ? -1 : preferred.indexOf(rack);
        return place < 0 ? preferred.size() : place;
    }

    /** Orders replicas by the {@link #rank} of their racks. */
    public static Comparator<Integer> order(ClusterImage image, List<String> preferred) {
        return Comparator.comparingInt(id -> {
            BrokerState broker = image.broker(id);
            return rank(preferred, broker == null ? null : broker.rack());
        });
    }

    /** True if the cluster or one of its topics asks for several racks, or prefers one. */
    public static boolean areUsed(ClusterImage image) {
        return image.level() >= MetadataLevel.RACKS
                && image.configs().values().stream()
                        .anyMatch(values -> min(values.get(MIN)) > 1
                                || !preferred(values.get(PREFERRED)).isEmpty());
    }

    /** False if this setting needs more racks than these, or names another. True for every other key. */
    public static boolean canBeMet(String key, String value, Set<String> racks) {
        return switch (key) {
            case MIN -> min(value) <= Math.max(1, racks.size());
            case PREFERRED -> racks.containsAll(preferred(value));
            default -> true;
        };
    }

    /** Returns the racks of the registered brokers, in alphabetical order. */
    public static SortedSet<String> racksOfBrokers(ClusterImage image) {
        return image.brokers().values().stream()
                .map(BrokerState::rack)
                .filter(rack -> !rack.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String value(ClusterImage image, String topic, String key) {
        return image.level() < MetadataLevel.RACKS ? null : image.topicConfig(topic, key);
    }
}
