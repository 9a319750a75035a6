package io.tidemark.node;

import io.tidemark.model.ClockReading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Holds the newest reading of each other node's clock, and finds the clocks that agree. Not thread-safe. */
final class HeardClocks {
    /** A reading counts for this long. */
    static final long FRESH_MS = 15_000;

    /** The most readings of other nodes in a message, so that its size does not grow with the cluster. */
    private static final int MOST_TOLD = 15;

    /** Clocks that agree, the earliest first. */
    record Camp(List<ClockReading> clocks) {
        long machines() {
            return clocks.stream().map(ClockReading::machine).distinct().count();
        }

        /** Returns the median. */
        long wallMs() {
            return clocks.get((clocks.size() - 1) / 2).wallMs();
        }
    }

    private record Heard(ClockReading reading, long atMs) {
        ClockReading at(long monoMs) {
            long since = monoMs - atMs;
            return new ClockReading(
                    reading.node(),
                    reading.machine(),
                    reading.wallMs() + since,
                    reading.monoMs() + since,
                    reading.ageMs() + since);
        }
    }

    private final Map<Integer, Heard> heard = new TreeMap<>();

    /**
     * Takes the readings of a message. A message that was long on its way would show all clocks as behind. Its reading
     * of this node's monotonic clock betrays it.
     */
    void add(List<ClockReading> readings, ClockReading own) {
        long monoMs = own.monoMs();
        if (readings.stream().anyMatch(one -> one.node() == own.node() && Math.abs(one.monoMs() - monoMs) > FRESH_MS)) {
            return;
        }
        for (ClockReading one : readings) {
            Heard known = heard.get(one.node());
            if (one.node() != own.node()
                    && (known == null || one.ageMs() <= known.at(monoMs).ageMs())) {
                heard.put(one.node(), new Heard(one, monoMs));
            }
        }
    }

    /** Returns the readings for a message to that node: the own, that node's, and the newest of the others. */
    List<ClockReading> toTell(int receiver, ClockReading own) {
        Comparator<ClockReading> order = Comparator.comparing(one -> one.node() != receiver);
        return Stream.concat(
                        Stream.of(own),
                        fresh(own)
                                .sorted(order.thenComparing(ClockReading::ageMs))
                                .limit(MOST_TOLD))
                .toList();
    }

    /** Groups all clocks, the own too; the earliest camp comes first. */
    List<Camp> camps(ClockReading own) {
        List<List<ClockReading>> camps = new ArrayList<>();
        List<ClockReading> last = null;
        for (ClockReading one : Stream.concat(Stream.of(own), fresh(own))
                .sorted(Comparator.comparingLong(ClockReading::wallMs))
                .toList()) {
            if (last == null || one.wallMs() - last.get(0).wallMs() > ClusterClock.TOLERANCE_MS) {
                last = new ArrayList<>();
                camps.add(last);
            }
            last.add(one);
        }
        return camps.stream().map(Camp::new).toList();
    }

    private Stream<ClockReading> fresh(ClockReading own) {
        heard.values().removeIf(one -> one.at(own.monoMs()).ageMs() > FRESH_MS);
        return heard.values().stream().map(one -> one.at(own.monoMs()));
    }
}
