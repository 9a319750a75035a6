package io.tidemark.drill.judge;

import io.tidemark.drill.AckLedger;
import io.tidemark.drill.ReadRecord;
import io.tidemark.drill.Verdict;
import io.tidemark.drill.judge.Promises.Ledger;
import io.tidemark.drill.judge.Promises.Reader;
import io.tidemark.drill.plan.Measure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares what clients were promised with what the partitions contain, and adds up the violations over all partitions.
 * Keeps some examples of each.
 */
public final class Reckoning {
    private final Findings findings = new Findings(
            Measure.LOST,
            Measure.WRONG_OFFSET,
            Measure.DUPLICATED,
            Measure.REORDERED,
            Measure.VANISHED,
            Measure.UNSEEN,
            Measure.ACKS_ONE_LOST,
            Measure.REPEATED,
            Measure.GIVEN_UP);
    private long acked;
    private long ackedOne;

    public void add(Promises promises) {
        for (Ledger ledger : promises.ledgers()) {
            add(promises, ledger);
        }
        Map<Long, Long> numberByOffset = new HashMap<>();
        promises.records().forEach(record -> numberByOffset.put(record.offset(), record.number()));
        for (Reader reader : promises.readers()) {
            add(promises, reader, numberByOffset);
        }
    }

    private void add(Promises promises, Ledger ledger) {
        List<ReadRecord> own = promises.records().stream()
                .filter(record -> record.number() / Promises.NUMBERS_PER_PRODUCER == ledger.index())
                .toList();
        Verdict verdict = Verdict.of(ledger.acks(), own);
        findings.count(Measure.GIVEN_UP, ledger.givenUp());
        if (ledger.producer().idempotent()) {
            findings.count(Measure.DUPLICATED, verdict.duplicated());
            findings.count(Measure.REORDERED, verdict.outOfOrder());
        } else {
            findings.count(Measure.REPEATED, verdict.duplicated());
        }
        if (ledger.producer().promises()) {
            acked += verdict.acked();
            findings.count(Measure.LOST, verdict.lost());
            findings.count(Measure.WRONG_OFFSET, verdict.wrongOffset());
        } else {
            ackedOne += verdict.acked();
            findings.count(Measure.ACKS_ONE_LOST, verdict.lost() + verdict.wrongOffset());
        }
        if (verdict.lost() + verdict.wrongOffset() > 0) {
            showMissing(promises, ledger, own);
        }
        if (verdict.duplicated() > 0) {
            showRepeats(promises, ledger, own);
        }
    }

    private void showMissing(Promises promises, Ledger ledger, List<ReadRecord> own) {
        Map<Long, Set<Long>> offsets = new HashMap<>();
        own.forEach(record -> offsets.computeIfAbsent(record.number(), number -> new HashSet<>())
                .add(record.offset()));
        ledger.acks().forEach((number, offset) -> {
            Set<Long> found = offsets.get(number);
            if (found == null) {
                findings.example(
                        ledger.producer().promises() ? Measure.LOST : Measure.ACKS_ONE_LOST,
                        name(promises, ledger, number) + ", acked at offset " + offset + ", is missing");
            } else if (offset != AckLedger.UNKNOWN_OFFSET && !found.contains(offset)) {
                findings.example(
                        ledger.producer().promises() ? Measure.WRONG_OFFSET : Measure.ACKS_ONE_LOST,
                        name(promises, ledger, number) + ", acked at offset " + offset + ", is at " + found);
            }
        });
    }

    private void showRepeats(Promises promises, Ledger ledger, List<ReadRecord> own) {
        Map<Long, Long> first = new HashMap<>();
        for (ReadRecord record : own) {
            Long before = first.putIfAbsent(record.number(), record.offset());
            if (before != null) {
                findings.example(
                        ledger.producer().idempotent() ? Measure.DUPLICATED : Measure.REPEATED,
                        name(promises, ledger, record.number()) + " is at " + before + " and at " + record.offset());
            }
        }
    }

    private static String name(Promises promises, Ledger ledger, long number) {
        return promises.partition() + ": record " + number % Promises.NUMBERS_PER_PRODUCER + " of "
                + ledger.producer().name();
    }

    private void add(Promises promises, Reader reader, Map<Long, Long> numberByOffset) {
        Set<ReadRecord> seen = new HashSet<>(reader.reads());
        for (ReadRecord read : seen) {
            Long number = numberByOffset.get(read.offset());
            if (number == null || number != read.number()) {
                findings.count(Measure.VANISHED, 1);
                findings.example(
                        Measure.VANISHED,
                        promises.partition() + ": " + reader.name() + " read record " + read.number() + " at offset "
                                + read.offset() + ", where now "
                                + (number == null ? "there is no record" : "record " + number + " is"));
            }
        }
        for (ReadRecord record : promises.records()) {
            if (!seen.contains(record)) {
                findings.count(Measure.UNSEEN, 1);
                findings.example(
                        Measure.UNSEEN,
                        promises.partition() + ": " + reader.name() + " never received offset " + record.offset());
            }
        }
    }

    public Map<Measure, Long> counts() {
        return findings.counts();
    }

    /** Returns up to ten examples for each measure. */
    public Map<Measure, List<String>> examples() {
        return findings.examples();
    }

    /** Records acknowledged with acks=all. */
    public long acked() {
        return acked;
    }

    /** Records acknowledged with acks=1. */
    public long ackedOne() {
        return ackedOne;
    }
}
