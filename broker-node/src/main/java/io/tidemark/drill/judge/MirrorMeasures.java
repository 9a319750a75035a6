package io.tidemark.drill.judge;

import com.google.common.collect.RangeSet;
import io.tidemark.drill.AckLedger;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.plan.Measure;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** Takes the measures of a drill with a source, one partition after the other. */
public final class MirrorMeasures {
    private final Findings findings = new Findings(Measure.RESETS, Measure.SET_ASIDE, Measure.UNSAVED);
    private final RangeSet<Long> copying;

    /**
     * @param copying the times in which the copy had to keep up with its source
     * @param switchesMs how long each undisturbed switch has refused writes
     */
    public MirrorMeasures(RangeSet<Long> copying, List<Long> switchesMs) {
        this.copying = copying;
        switchesMs.forEach(ms -> findings.longest(Measure.SWITCH_MS, ms));
    }

    /**
     * @param marks the copy's high watermarks, by the time of their samples
     * @param setAside the records that the source has set aside
     */
    public void add(Promises promises, SortedMap<Long, Long> marks, Set<ReadRecord> setAside) {
        copying.asRanges().forEach(time -> addPauses(marks, time.lowerEndpoint(), time.upperEndpoint()));
        for (Promises.Reader reader : promises.readers()) {
            findings.addAll(
                    Measure.RESETS,
                    reader.reads().stream()
                            .filter(read -> read.offset() == 0)
                            .skip(1)
                            .map(read -> promises.partition() + ": " + reader.name() + " began again at offset 0")
                            .toList());
        }
        addSetAside(promises, setAside);
    }

    private void addPauses(SortedMap<Long, Long> marks, long fromMs, long toMs) {
        long highest = marks.headMap(fromMs).values().stream().reduce(0L, Math::max);
        long movedMs = fromMs;
        for (Map.Entry<Long, Long> sample : marks.subMap(fromMs, toMs).entrySet()) {
            if (sample.getValue() > highest) {
                findings.longest(Measure.COPY_PAUSE_MS, sample.getKey() - movedMs);
                movedMs = sample.getKey();
                highest = sample.getValue();
            }
        }
        findings.longest(Measure.COPY_PAUSE_MS, toMs - movedMs);
    }

    /** Each record that a client was promised or has read must be in the log or set aside, and none in both. */
    private void addSetAside(Promises promises, Set<ReadRecord> setAside) {
        Set<ReadRecord> told = new HashSet<>();
        promises.readers().forEach(reader -> told.addAll(reader.reads()));
        promises.ledgers().stream()
                .filter(ledger -> ledger.producer().promises())
                .forEach(ledger -> ledger.acks().forEach((number, offset) -> told.add(new ReadRecord(offset, number))));
        Set<ReadRecord> kept = new HashSet<>(promises.records());
        findings.count(Measure.SET_ASIDE, setAside.size());
        findings.addAll(
                Measure.UNSAVED,
                told.stream()
                        .filter(record -> record.offset() != AckLedger.UNKNOWN_OFFSET
                                && kept.contains(record) == setAside.contains(record))
                        .map(record -> promises.partition() + ": offset " + record.offset()
                                + (kept.contains(record)
                                        ? " was set aside, and is in the log"
                                        : " is missing, and was not set aside"))
                        .toList());
    }

    public Findings findings() {
        return findings;
    }
}
