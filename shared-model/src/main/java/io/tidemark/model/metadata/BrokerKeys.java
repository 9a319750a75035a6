package io.tidemark.model.metadata;

import io.tidemark.config.AddressCounts;
import io.tidemark.config.CleanerConfig;
import io.tidemark.config.ClusterValues;
import io.tidemark.config.DiskConfig;
import io.tidemark.config.GroupKeys;
import io.tidemark.config.KafkaKeys;
import io.tidemark.config.Key;
import io.tidemark.config.Keys;
import io.tidemark.config.KnownKeys;
import io.tidemark.model.WholeNumbers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The settings of a broker that can change while it runs, apart from the defaults for topics ({@link BrokerDefaults}).
 * They use Kafka's keys, and apply to one broker or, as the cluster's default, to all. Without a value, the one in the
 * broker's file applies.
 */
public final class BrokerKeys {
    /** Maximum of open connections to the process, 1 or more. */
    public static final String CONNECTIONS = "max.connections";
    /** Maximum of open connections from one client address; 0 refuses every address without an override. */
    public static final String CONNECTIONS_PER_IP = "max.connections.per.ip";

    public static final String CONNECTIONS_PER_IP_OVERRIDES = "max.connections.per.ip.overrides";
    /** Maximum of accepted connections per second, 1 or more. */
    public static final String CONNECTION_RATE = "max.connection.creation.rate";
    /** Milliseconds after which the state of an idle producer expires, 1 or more (R5.35). */
    public static final String PRODUCER_EXPIRATION = "producer.id.expiration.ms";

    /** Without the keys that are defaults for topics. */
    private static final Map<String, Key> OWN = Keys.all().stream()
            .filter(key -> key.dynamic() && key.topicKey() == null)
            .collect(Collectors.toUnmodifiableMap(Key::name, key -> key));

    private static final Set<String> COMMON = Keys.all().stream()
            .filter(key -> key.change() == Key.Change.CLUSTER)
            .map(Key::name)
            .collect(Collectors.toUnmodifiableSet());

    private BrokerKeys() {}

    public static boolean contains(String key) {
        return OWN.containsKey(key) || GroupKeys.DYNAMIC.contains(key);
    }

    /** True if only the cluster as a whole can have a value, because the controllers act on it. */
    public static boolean forAllAlike(String key) {
        return COMMON.contains(key);
    }

    /** Returns the keys of {@link #forAllAlike}, in alphabetical order. */
    public static List<String> ofWholeCluster() {
        return COMMON.stream().sorted().toList();
    }

    public static String standard(String key) {
        return Keys.get(key).standard();
    }

    /** True if a controller can report this value of its file. */
    public static boolean legalInReport(String key, String value) {
        return ClusterValues.isLegal(key, value);
    }

    /**
     * True if the key has no meaning for a node, neither in Tidemark nor in Kafka. It can belong to a plug-in: as in
     * Kafka, a request may set it, and it has no effect.
     */
    public static boolean unknown(String key) {
        return !contains(key) && BrokerDefaults.topicKey(key) == null && !KnownKeys.contains(key);
    }

    /**
     * True if a running Kafka broker can change the key, and here it has no effect. Requests may set it all the same, so
     * that tools that keep a cluster as described succeed. Not secrets, though: the metadata log would show them.
     */
    public static boolean withoutEffect(String key) {
        return KafkaKeys.withoutEffect(key)
                .filter(row -> row.dynamic() && !row.sensitive())
                .isPresent();
    }

    /** True if the key may have this value. */
    public static boolean legal(String key, String value) {
        if (GroupKeys.LEAST.containsKey(key)) {
            return WholeNumbers.between(GroupKeys.LEAST.get(key), Integer.MAX_VALUE)
                    .test(value);
        } else if (GroupKeys.DYNAMIC.contains(key)) {
            return !key.endsWith(".enable") || value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false");
        }
        if (key.equals(DiskConfig.CORDONED)) {
            return DiskConfig.starProblem(value).isEmpty();
        } else if (key.equals(DiskConfig.BALANCE)) {
            return value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false");
        } else if (!OWN.get(key).choices().isEmpty()) {
            return OWN.get(key).choices().contains(value);
        }
        Key.Range range = OWN.get(key).range();
        return range == null
                ? parses(value, key.equals(CleanerConfig.RATE) ? CleanerConfig::rate : AddressCounts::parse)
                : WholeNumbers.between(range.min(), range.max()).test(value);
    }

    /** Explains why these values of one resource do not fit together; null if they do. */
    public static String conflict(Map<String, String> configs) {
        boolean nobody = "0".equals(configs.get(CONNECTIONS_PER_IP))
                && configs.getOrDefault(CONNECTIONS_PER_IP_OVERRIDES, "").isBlank();
        return nobody
                ? CONNECTIONS_PER_IP + "=0 refuses all connections unless " + CONNECTIONS_PER_IP_OVERRIDES
                        + " is set too"
                : null;
    }

    /** Returns the broker's own value, else the cluster's default, else that of the {@link BrokerFiles}, else null: its file applies then. */
    public static String value(ClusterImage image, int brokerId, String key) {
        String own = image.configs(ConfigResource.broker(brokerId)).get(key);
        String requested = own != null
                ? own
                : image.configs(ConfigResource.CLUSTER_DEFAULT).get(key);
        return requested != null ? requested : image.brokerFiles().instead(brokerId, key);
    }

    /** Like {@link #value}, but leaves out an illegal value: earlier versions stored values unchecked. */
    public static Optional<String> legalValue(ClusterImage image, int brokerId, String key) {
        return Optional.ofNullable(value(image, brokerId, key)).filter(value -> legal(key, value));
    }

    /** Returns the {@link #legalValue} of a key for a whole number, or else the value of the broker's file. */
    public static long number(ClusterImage image, int brokerId, String key, long ofFile) {
        return legalValue(image, brokerId, key)
                .map(value -> Long.parseLong(value.trim()))
                .orElse(ofFile);
    }

    private static boolean parses(String value, Function<String, ?> parser) {
        try {
            return parser.apply(value) != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
