package io.tidemark.model.metadata;

import io.tidemark.model.PartitionId;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Explains which brokers are out of service at the time of an image, and how they left. Immutable. */
public final class Absences {
    private final ClusterImage image;
    private final Map<Integer, Departure> departures;
    private final ZoneId zone;

    /**
     * @param departures by broker; those of brokers that are in service are ignored, and any may be missing
     * @param zone the time zone of the texts
     */
    public Absences(ClusterImage image, Map<Integer, Departure> departures, ZoneId zone) {
        this.image = image;
        this.departures = Map.copyOf(departures);
        this.zone = zone;
    }

    public boolean isAbsent(int broker) {
        BrokerState state = image.broker(broker);
        return state == null || !state.active();
    }

    boolean isRegistered(int broker) {
        return image.broker(broker) != null;
    }

    /** Returns null if the broker is in service or not registered, or if it is not known how it left. */
    public Departure departure(int broker) {
        return image.broker(broker) == null || !isAbsent(broker) ? null : departures.get(broker);
    }

    /** Describes an absent broker without naming it, such as {@code stopped in order at 17:53:06}. */
    public String state(int broker) {
        Departure departure = departure(broker);
        if (departure != null) {
            return departure.words(zone, image.timestampMs());
        }
        BrokerState state = image.broker(broker);
        return state == null ? "is not registered" : state.fenced() ? "is fenced" : "is shutting down";
    }

    /**
     * Describes the one of these brokers that left the service last, such as
     * {@code broker 3 stopped in order at 17:53:06}. Empty if all are in service.
     */
    String latest(List<Integer> brokers) {
        return brokers.stream()
                .filter(this::isAbsent)
                .max(Comparator.comparingLong(this::leftMs))
                .map(broker -> "broker " + broker + " " + state(broker))
                .orElse("");
    }

    /** Returns those of the brokers whose replica of that partition is on an offline disk, in order. */
    public List<Integer> withoutDisk(List<Integer> brokers, PartitionId id) {
        return brokers.stream()
                .distinct()
                .filter(broker -> image.disks().isOffline(broker, id))
                .sorted()
                .toList();
    }

    /** Formats an earlier wall-clock time as in the other texts. */
    public String time(long timeMs) {
        return Departure.time(timeMs, zone, image.timestampMs());
    }

    private long leftMs(int broker) {
        Departure departure = departure(broker);
        return departure == null ? Long.MIN_VALUE : departure.timeMs();
    }
}
