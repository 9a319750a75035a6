package io.tidemark.broker.sim;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts the transactions of many seeds, and the seeds that have reached each {@link Situation}. */
final class TransactionTally {
    private final Map<Situation, Integer> seeds = new EnumMap<>(Situation.class);
    private long committed;
    private long aborted;
    private int withoutPromise;

    void add(Simulation simulation) {
        TransactionalWork work = simulation.transactions();
        if (work != null) {
            committed += work.decided(true);
            aborted += work.decided(false);
            withoutPromise += work.checks().decisionsIntact() ? 0 : 1;
            work.situations().reached().forEach(situation -> seeds.merge(situation, 1, Integer::sum));
        }
    }

    /** Returns no line if there was no transaction. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (committed + aborted > 0) {
            for (Situation situation : Situation.values()) {
                lines.add(String.format("%6d seeds reached %s", seeds.getOrDefault(situation, 0), situation));
            }
            lines.add(String.format(
                    "%d transactions committed, %d aborted; %d seeds with an unclean election of a coordinator",
                    committed, aborted, withoutPromise));
        }
        return lines;
    }
}
