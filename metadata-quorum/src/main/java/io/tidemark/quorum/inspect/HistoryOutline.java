package io.tidemark.quorum.inspect;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Sets;
import io.tidemark.model.codec.RecordCodec;
import io.tidemark.model.metadata.Absences;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Departure;
import io.tidemark.model.metadata.Departures;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.status.Diagnosis;
import java.io.IOException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Summarizes a whole metadata log for the console's timeline, without building full images: when brokers were in
 * service, and when partitions changed. It reads a little further at each call. Not thread-safe.
 */
public final class HistoryOutline {
    private static final int MOST_BUCKETS = 10_000;
    private static final int MOST_TURNS = 5_000;

    /** A slow controller must not use up the time of a call before its entries are read. */
    private static final int LEAST_ENTRIES = 2_000;

    /**
     * A change in the state of a broker.
     *
     * @param state the broker's state from this entry on, as {@link Diagnosis#state} names it
     */
    public record Turn(long index, long timeMs, int broker, String state) {}

    private record Kept(Turn turn, Departure departure) {}

    private final Deque<Kept> turns = new ArrayDeque<>();
    private final Departures departures = new Departures(ZoneOffset.UTC);
    private final Map<Integer, String> states = new HashMap<>();
    /** The number of partition changes in each interval of {@link #bucketMs}, by the interval's start. */
    private NavigableMap<Long, Long> changes = new TreeMap<>();

    private long bucketMs = 100;
    private long first = Long.MIN_VALUE;
    private long firstMs;
    /** The index of the next entry to read. */
    private long next;

    /** Has only the brokers; null before the first entry and in a gap. */
    private ClusterImage brokers;

    /** The last entry that took effect, and its time. */
    private long tip;

    private long lastMs;
    private final Outage.Watch watch = new Outage.Watch();
    private final Queue<Outage> outages = EvictingQueue.create(MOST_TURNS);

    /** Reads on while {@code goOn} allows it. Returns the share of the log that has been read, from 0 to 1. */
    public double advance(MetadataSource source, HistoryWindow window, BooleanSupplier goOn) throws IOException {
        if (first != window.begins()) {
            ClusterImage oldest = window.at(window.begins());
            first = window.begins();
            firstMs = oldest == null ? 0 : oldest.timestampMs();
            if (next <= first + 1) {
                adopt(first, oldest);
            }
        }
        if (next <= source.committed() && (firstMs == 0 || goOn.getAsBoolean())) {
            source.read(next, Long.MAX_VALUE, raw -> {
                if (raw.index() != next) {
                    adopt(raw.index() - 1, window.at(raw.index() - 1));
                }
                long beforeMs = lastMs;
                if (raw.isMetadata() && brokers != null) {
                    meet(raw.index(), RecordCodec.decode(raw.data()));
                }
                watch.meet(raw, beforeMs, lastMs).ifPresent(outages::add);
                next = raw.index() + 1;
                return next % LEAST_ENTRIES != 0 || goOn.getAsBoolean();
            });
        }
        return next > source.committed() ? 1 : (double) (next - first - 1) / (source.committed() - first);
    }

    private void adopt(long index, ClusterImage image) {
        next = index + 1;
        brokers = image == null ? null : image.onlyBrokers();
        departures.clear();
        if (image != null) {
            tip = image.tip();
            lastMs = image.timestampMs();
            noteTurns(index, image.timestampMs());
        }
    }

    private void meet(long index, MetadataEntry entry) {
        if (entry.basedOn() != tip) {
            return;
        }
        tip = index;
        lastMs = entry.timestampMs();
        firstMs = firstMs == 0 ? entry.timestampMs() : firstMs;
        List<MetadataRecord> ofBrokers = new ArrayList<>();
        long changed = 0;
        for (MetadataRecord record : entry.records()) {
            if (record instanceof MetadataRecord.PartitionChanged) {
                changed++;
            } else if (EntryFilter.brokerOf(record) >= 0 && !(record instanceof MetadataRecord.ProducerIdsAllocated)) {
                ofBrokers.add(record);
            }
        }
        if (changed > 0) {
            count(entry.timestampMs(), changed);
        }
        if (!ofBrokers.isEmpty()) {
            departures.observe(entry);
            brokers = brokers.apply(
                    index,
                    new MetadataEntry(brokers.tip(), entry.timestampMs(), entry.cause(), ofBrokers, entry.reply()));
            noteTurns(index, entry.timestampMs());
        }
    }

    private void count(long timeMs, long changed) {
        changes.merge(timeMs / bucketMs * bucketMs, changed, Long::sum);
        if (changes.size() > MOST_BUCKETS) {
            Map<Long, Long> finer = changes;
            changes = new TreeMap<>();
            bucketMs *= 2;
            finer.forEach(this::count);
        }
    }

    private void noteTurns(long index, long timeMs) {
        Absences absences = departures.in(brokers);
        for (int id :
                new TreeSet<>(Sets.union(states.keySet(), brokers.brokers().keySet()))) {
            String state = Diagnosis.state(brokers.broker(id), absences.departure(id));
            if (!state.equals(states.put(id, state))) {
                turns.add(new Kept(new Turn(index, timeMs, id, state), absences.departure(id)));
            }
            if (turns.size() > MOST_TURNS) {
                turns.removeFirst();
            }
        }
    }

    /** True if more than a moment's reading is left. */
    public boolean isFarFrom(MetadataSource source) throws IOException {
        return source.committed() - next > LEAST_ENTRIES;
    }

    /** The time at which the history begins; 0 while it is unknown. */
    public long beginsMs() {
        return firstMs;
    }

    /** Returns the turns in that time, behind the last earlier one of each broker. */
    public List<Turn> turns(long fromMs, long toMs) {
        Map<Integer, Turn> earlier = new TreeMap<>();
        List<Turn> within = new ArrayList<>();
        for (Kept kept : turns) {
            if (kept.turn().timeMs() < fromMs) {
                earlier.put(kept.turn().broker(), kept.turn());
            } else if (kept.turn().timeMs() <= toMs) {
                within.add(kept.turn());
            }
        }
        within.addAll(0, earlier.values());
        return within;
    }

    /** Returns the outages that reach into that time. */
    public List<Outage> outages(long fromMs, long toMs) {
        return outages.stream()
                .filter(one -> one.toMs() > fromMs && one.fromMs() < toMs)
                .toList();
    }

    /** Counts the changes of partitions in each of that many equal parts of the time. */
    public long[] changes(long fromMs, long toMs, int parts) {
        long[] counts = new long[parts];
        changes.subMap(fromMs, toMs)
                .forEach((timeMs, count) ->
                        counts[(int) ((double) (timeMs - fromMs) / (toMs - fromMs) * parts)] += count);
        return counts;
    }

    /** Tells how the absent brokers of that image had left, if the log has been read that far. */
    public Absences absences(ClusterImage image, ZoneId zone) {
        Map<Integer, Departure> last = new HashMap<>();
        turns.stream()
                .takeWhile(kept -> kept.turn().index() <= image.index() && image.index() < next)
                .forEach(kept -> last.compute(kept.turn().broker(), (broker, earlier) -> kept.departure()));
        return new Absences(image, last, zone);
    }
}
