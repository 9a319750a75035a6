package io.tidemark.drill.judge;

import com.google.common.collect.Maps;
import io.tidemark.drill.judge.Promises.Ledger;
import io.tidemark.drill.judge.Promises.Missing;
import io.tidemark.drill.plan.Measure;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the records and transactions that a drill's cuts of power may lose. All earlier and all later ones are judged
 * in full. Times are wall clock, in ms.
 */
public record AllowedLoss(List<Window> windows) {
    public AllowedLoss {
        windows = List.copyOf(windows);
    }

    /**
     * The time in which the records that one cut may lose were acknowledged.
     *
     * @param toMs the return of the power, because an ack may reach its producer a moment after the cut
     */
    public record Window(long fromMs, long cutMs, long toMs) {
        public Window endingBy(long timeMs) {
            return new Window(fromMs, cutMs, Math.min(toMs, timeMs));
        }
    }

    /** Returns the promises without the acks of the records that were lost as allowed. */
    public Promises rest(Promises promises) {
        Set<Long> lost = lost(promises).map(Missing::number).collect(Collectors.toSet());
        List<Ledger> ledgers = promises.ledgers().stream()
                .map(ledger -> new Ledger(
                        ledger.index(),
                        ledger.producer(),
                        Maps.filterKeys(ledger.acks(), number -> !lost.contains(number)),
                        ledger.ackMs(),
                        ledger.givenUp()))
                .toList();
        return new Promises(promises.partition(), ledgers, promises.readers(), promises.records());
    }

    /** Measures what the cuts have lost in one partition. */
    public Map<Measure, Long> measures(Promises promises) {
        long oldestMs = promises.missing()
                .flatMap(record -> windows.stream()
                        .filter(window -> record.ackMs() <= window.toMs)
                        .limit(1)
                        .map(window -> window.cutMs - record.ackMs()))
                .reduce(0L, Math::max);
        return Map.of(Measure.LOST_IN_CUT, lost(promises).count(), Measure.OLDEST_LOST_MS, oldestMs);
    }

    private Stream<Missing> lost(Promises promises) {
        return promises.missing().filter(record -> touches(record.ackMs(), record.ackMs()));
    }

    /**
     * Returns the serials of the transactions that may have lost records, offsets or markers. The markers of a
     * transaction follow the answer to its commit. They are surely written once the next transaction has ended (T0.3).
     *
     * @param beginMs when each transaction of one processor began, in their order
     */
    public Set<Integer> transactions(List<Long> beginMs) {
        Set<Integer> serials = new HashSet<>();
        for (int index = 0; index < beginMs.size(); index++) {
            if (touches(beginMs.get(index), index + 2 < beginMs.size() ? beginMs.get(index + 2) : Long.MAX_VALUE)) {
                serials.add(index + 1);
            }
        }
        return serials;
    }

    private boolean touches(long fromMs, long toMs) {
        return windows.stream().anyMatch(window -> fromMs <= window.toMs && toMs >= window.fromMs);
    }
}
