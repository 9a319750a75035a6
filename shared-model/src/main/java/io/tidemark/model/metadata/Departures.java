package io.tidemark.model.metadata;

import java.time.ZoneId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers from the entries of the metadata log how each absent broker left the service; an image does not contain
 * that. May be used on any thread.
 */
public final class Departures {
    private final ZoneId zone;
    private final Map<Integer, Departure> last = new ConcurrentHashMap<>();

    /** @param zone the time zone of the texts */
    public Departures(ZoneId zone) {
        this.zone = zone;
    }

    /** Called for each entry, in log order. */
    public void observe(MetadataEntry entry) {
        for (MetadataRecord record : entry.records()) {
            if (record instanceof MetadataRecord.BrokerFenced fenced) {
                left(fenced.brokerId(), Departure.fenced(entry.cause().reason()), entry);
            } else if (record instanceof MetadataRecord.BrokerShuttingDown stopping) {
                left(stopping.brokerId(), Departure.How.SHUTTING_DOWN, entry);
            } else if (record instanceof MetadataRecord.BrokerRegistered registered && registered.fenced()) {
                left(registered.brokerId(), Departure.How.STARTED, entry);
            } else if (record instanceof MetadataRecord.BrokerUnfenced unfenced) {
                last.remove(unfenced.brokerId());
            } else if (record instanceof MetadataRecord.BrokerUnregistered gone) {
                last.remove(gone.brokerId());
            }
        }
    }

    private void left(int broker, Departure.How how, MetadataEntry entry) {
        last.put(
                broker,
                new Departure(broker, how, entry.timestampMs(), entry.cause().reason()));
    }

    /** Called when entries were missed: a broker may have returned and left again. */
    public void clear() {
        last.clear();
    }

    /** Returns the absences at the time of that image, which must not be older than the entries. */
    public Absences in(ClusterImage image) {
        return in(image, zone);
    }

    /** Like {@link #in(ClusterImage)}, for a reader in another time zone. */
    public Absences in(ClusterImage image, ZoneId reader) {
        return new Absences(image, last, reader);
    }
}
