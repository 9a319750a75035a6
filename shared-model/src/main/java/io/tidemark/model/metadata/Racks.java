package io.tidemark.model.metadata;

import com.google.common.base.CharMatcher;
import com.google.common.net.InetAddresses;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Says which registered brokers can fail together (RK12). Values of {@code broker.rack} that differ only in letter case or
 * blanks are one rack. If no broker has a rack and some share a host, the hosts take the place of racks. Both need
 * {@link MetadataLevel#SAFE_RACKS}. Clients still get each {@link BrokerState#rack} as it was written. Immutable.
 */
public final class Racks {
    private static final String LOOPBACK = "localhost";

    private final int level;
    /** The spelling of each rack by its {@link #key}: that of its broker with the lowest id. */
    private final Map<String, String> spellings = new HashMap<>();

    private final Map<Integer, String> named = new HashMap<>();
    private final Map<Integer, String> counted;

    Racks(int level, Map<Integer, BrokerState> brokers) {
        this.level = level;
        for (BrokerState broker : new TreeMap<>(brokers).values()) {
            String key = key(broker.rack());
            if (!key.isEmpty()) {
                named.put(broker.id(), spellings.computeIfAbsent(key, first -> broker.rack()));
            }
        }
        counted = named.isEmpty() && level >= MetadataLevel.SAFE_RACKS ? sharedHosts(brokers) : named;
    }

    /** Returns the host of each broker; none if all are on one host or each is on its own, which tells no replicas apart. */
    private static Map<Integer, String> sharedHosts(Map<Integer, BrokerState> brokers) {
        Map<Integer, String> hosts = new HashMap<>();
        for (BrokerState broker : brokers.values()) {
            Endpoint endpoint = broker.interBrokerEndpoint();
            if (endpoint != null) {
                String host = endpoint.host().toLowerCase(Locale.ROOT);
                boolean loopback = InetAddresses.isInetAddress(host)
                        && InetAddresses.forString(host).isLoopbackAddress();
                hosts.put(broker.id(), loopback ? LOOPBACK : host);
            }
        }
        int different = new HashSet<>(hosts.values()).size();
        return different > 1 && different < hosts.size() ? hosts : Map.of();
    }

    /** Returns the text that all spellings of a rack share. */
    public static String plain(String rack) {
        return CharMatcher.whitespace().removeFrom(rack).toLowerCase(Locale.ROOT);
    }

    /** Returns a text that is equal for two names exactly if they are one rack at this metadata level. */
    public String key(String rack) {
        return level < MetadataLevel.SAFE_RACKS ? rack : plain(rack);
    }

    /** Returns the name of a rack as {@link #named} spells it, or unchanged if no broker is there. */
    public String spelled(String rack) {
        return spellings.getOrDefault(key(rack), rack);
    }

    /** Returns the racks that brokers name, in alphabetical order. */
    public SortedSet<String> names() {
        return new TreeSet<>(spellings.values());
    }

    /** Returns the rack that a broker names; "" if it names none or is not registered. Settings refer to these. */
    public String named(int broker) {
        return named.getOrDefault(broker, "");
    }

    /** Returns the rack that a broker names, or its host in place of that; else "". Replicas are spread over these. */
    public String counted(int broker) {
        return counted.getOrDefault(broker, "");
    }

    /** Returns how many of these replicas are in the rack of the broker. */
    public long inRackOf(int broker, List<Integer> replicas) {
        return replicas.stream()
                .map(this::counted)
                .filter(counted(broker)::equals)
                .count();
    }

    /** True if both give the broker the same racks. */
    boolean agreesOn(int broker, Racks other) {
        return Objects.equals(named.get(broker), other.named.get(broker))
                && Objects.equals(counted.get(broker), other.counted.get(broker));
    }

    /** True if two named racks have two brokers each, as a partition needs for {@link RackRule#UNSET}. */
    boolean haveTwoPairs() {
        return RackRule.hasTwoPairs(named.keySet(), named);
    }
}
