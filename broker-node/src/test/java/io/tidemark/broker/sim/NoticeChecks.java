package io.tidemark.broker.sim;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.tidemark.broker.sim.PartitionHistory.Batch;
import io.tidemark.model.metadata.LossNotice;
import io.tidemark.model.metadata.PartitionState;
import java.util.List;

/**
 * Checks that the metadata names every batch that an unclean election has lost (R7.74). Nobody dismisses a notice here.
 */
final class NoticeChecks {
    private final Simulation sim;
    private final SetMultimap<PartitionHistory, Batch> lost = LinkedHashMultimap.create();

    NoticeChecks(Simulation sim) {
        this.sim = sim;
    }

    /**
     * Called before the winner of an unclean election gives up the batches from that offset on. A rewind gets no
     * notice, and neither does what a restored snapshot lacks.
     */
    void givesUp(PartitionState state, PartitionHistory history, long from) {
        if (state.copy().rewoundEpoch() <= Math.max(0, history.leaderEpoch())
                && !sim.checks().restores().inDoubt(state.id())) {
            lost.putAll(history, history.exposed(Math.max(from, history.deletedBelow()), history.end()));
        }
    }

    /** Runs at rest, because the winner's report may narrow a notice. */
    void checkAtRest() {
        lost.forEach((history, batch) -> {
            List<LossNotice> notices = sim.checks().newest().losses().of(history.id());
            if (history.deleted()) {
                return;
            } else if (notices.stream().noneMatch(notice -> names(notice, batch))) {
                throw new Violation("loss named", history.id() + " has lost " + batch + ", and has " + notices);
            }
            sim.checks().care.seen.add("a lost batch is named");
        });
    }

    private static boolean names(LossNotice notice, Batch batch) {
        return notice.leaderEpoch() > batch.epoch() && notice.covers(batch.base()) && notice.covers(batch.next() - 1);
    }
}
