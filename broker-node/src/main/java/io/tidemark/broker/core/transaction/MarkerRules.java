package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongFunction;

/**
 * Decides at the leader of one epoch which markers are written (T3.6), so that a marker ends its own transaction and no
 * other, however late it comes and however often.
 *
 * <p>The producer epoch names the transaction of a new client. The transactions of an old client differ only in the
 * offsets of their Prepare records, which this class remembers. Memory is enough for that, because a marker is valid
 * only in the leader epoch that it was sent to.
 */
final class MarkerRules {
    private static final int FEW = 1_000;

    private final LongFunction<ProducerView> log;

    /** For old clients, by producer id: the decision offset of the last marker written in this leader epoch. */
    private final Map<Long, Long> lastDecisions = new HashMap<>();

    private int pruneAbove = FEW;

    MarkerRules(LongFunction<ProducerView> log) {
        this.log = log;
    }

    /** @param currentEpoch the epoch of the producer's coordinator in this broker's metadata; -1 if it has none */
    MarkerVerdict judge(Marker marker, int currentEpoch) {
        ProducerView known = log.apply(marker.producer().id());
        if (marker.coordinatorEpoch() < known.coordinatorEpoch()) {
            return new MarkerVerdict.Refused(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
        } else if (!marker.fromCoordinator()) {
            return ofAdministrator(marker, known, currentEpoch);
        } else if (marker.coordinatorEpoch() < currentEpoch) {
            return new MarkerVerdict.Refused(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
        } else if (!marker.ends(known.epoch()) || wasWritten(marker, known)) {
            return new MarkerVerdict.Repeated();
        } else if (known.open() && known.epoch() != marker.committedEpoch()) {
            // The open records are those of an earlier transaction, whose own marker was lost.
            return new MarkerVerdict.Write(changed(marker, false, marker.coordinatorEpoch()));
        }
        // Also if nothing is open: a deposed leader, which lacks the transaction's records, cannot replicate this.
        return new MarkerVerdict.Write(marker);
    }

    private boolean wasWritten(Marker marker, ProducerView known) {
        return marker.coordinatorEpoch() == known.coordinatorEpoch()
                && marker.decisionOffset()
                        <= lastDecisions.getOrDefault(marker.producer().id(), Marker.NO_DECISION);
    }

    private static MarkerVerdict ofAdministrator(Marker marker, ProducerView known, int currentEpoch) {
        if (marker.producer().epoch() < known.epoch() || known.open() && !marker.ends(known.epoch())) {
            return new MarkerVerdict.Refused(ErrorCode.INVALID_PRODUCER_EPOCH);
        }
        // An epoch that no coordinator has yet would fence all later markers of this producer.
        int highest = Math.max(0, Math.max(known.coordinatorEpoch(), currentEpoch));
        return new MarkerVerdict.Write(changed(marker, marker.commit(), Math.min(marker.coordinatorEpoch(), highest)));
    }

    static Marker changed(Marker marker, boolean commit, int coordinatorEpoch) {
        return new Marker(marker.producer(), commit, coordinatorEpoch, marker.newClient(), marker.decisionOffset());
    }

    void written(Marker marker) {
        if (marker.fromCoordinator() && !marker.newClient()) {
            lastDecisions.merge(marker.producer().id(), marker.decisionOffset(), Math::max);
        }
        if (lastDecisions.size() > pruneAbove) {
            lastDecisions.keySet().removeIf(id -> !log.apply(id).known());
            pruneAbove = FEW + 2 * lastDecisions.size();
        }
    }
}
