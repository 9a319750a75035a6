package io.tidemark.broker.partition.traffic;

import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the bytes of records that one loop sends to each rack. A client names its rack itself, so only the racks of
 * registered brokers get counters, and all other names share {@link #UNKNOWN}. Counts nothing in a cluster without racks.
 */
public final class RackBytes {
    public static final String UNKNOWN = "unknown";

    /** The bytes for one rack. */
    public static final class Sent {
        private long toFollowers;
        private long toConsumers;

        public long toFollowers() {
            return toFollowers;
        }

        public long toConsumers() {
            return toConsumers;
        }
    }

    private final Map<String, Sent> racks = new HashMap<>();
    /** The brokers whose racks have counters; null before the first count. */
    private Map<Integer, BrokerState> known;

    public void toFollower(ClusterImage image, int broker, long bytes) {
        if (hasRacks(image)) {
            BrokerState follower = image.broker(broker);
            of(follower == null ? UNKNOWN : follower.rack()).toFollowers += bytes;
        }
    }

    /** @param rack the consumer's {@code client.rack} */
    public void toConsumer(ClusterImage image, String rack, long bytes) {
        if (hasRacks(image)) {
            of(rack).toConsumers += bytes;
        }
    }

    @SuppressWarnings("ReferenceEquality") // The map is the same instance until a broker changes.
    private boolean hasRacks(ClusterImage image) {
        if (known != image.brokers()) {
            known = image.brokers();
            for (BrokerState broker : known.values()) {
                if (!broker.rack().isEmpty()) {
                    racks.putIfAbsent(broker.rack(), new Sent());
                    racks.putIfAbsent(UNKNOWN, new Sent());
                }
            }
        }
        return !racks.isEmpty();
    }

    private Sent of(String rack) {
        Sent sent = racks.get(rack);
        return sent != null ? sent : racks.get(UNKNOWN);
    }

    /** Returns the counters by rack, in alphabetical order. */
    public Map<String, Sent> byRack() {
        return new TreeMap<>(racks);
    }

    void addAll(RackBytes other) {
        other.racks.forEach((rack, sent) -> {
            Sent sum = racks.computeIfAbsent(rack, first -> new Sent());
            sum.toFollowers += sent.toFollowers;
            sum.toConsumers += sent.toConsumers;
        });
    }
}
