package io.tidemark.drill.judge;

import com.google.common.collect.Maps;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.plan.Measure;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks a partition that was restored from a backup. It must be the beginning of the original log, with the same
 * offsets, and have all records that were acknowledged before the backup's cut.
 */
public final class RestoredRecords {
    private RestoredRecords() {}

    /** @param cutMs by the wall clock */
    public static void judge(Promises original, long cutMs, List<ReadRecord> restored, Findings findings) {
        Set<Long> due = new TreeSet<>();
        long lastOffset = restored.isEmpty() ? -1 : restored.getLast().offset();
        original.records().stream()
                .filter(record -> record.offset() <= lastOffset)
                .forEach(record -> due.add(record.number()));
        for (Promises.Ledger ledger : original.ledgers()) {
            if (ledger.producer().promises()) {
                due.addAll(Maps.filterValues(ledger.ackMs(), ackMs -> ackMs < cutMs)
                        .keySet());
            }
        }
        String name = "the restored " + original.partition();
        Set<ReadRecord> known = new HashSet<>(original.records());
        Set<Long> seen = new HashSet<>();
        for (ReadRecord record : restored) {
            boolean first = seen.add(record.number());
            if (!known.contains(record)) {
                findings.addAll(
                        first ? Measure.WRONG_OFFSET : Measure.DUPLICATED,
                        List.of(name + " has record " + record.number() + " at offset " + record.offset()));
            }
        }
        due.removeAll(seen);
        findings.addAll(
                Measure.LOST,
                due.stream().map(number -> name + " lacks record " + number).toList());
        findings.count(Measure.RESTORED, restored.size());
    }
}
