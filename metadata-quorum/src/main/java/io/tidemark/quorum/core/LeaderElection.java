package io.tidemark.quorum.core;

import io.tidemark.model.metadata.PartitionState;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Elects the leader of a partition from the replicas that may lead.
 *
 * <p>A replica is <em>valid</em> if it is acceptable and in the target ISR or, when the target ISR is empty, is a proven member of the target ELR (R7.31, {@link ElrRules}). So the ELR is used only when the ISR is empty. Any proven
 * member will do: the records that one of them lacks cannot have been exposed. The last-known leader has no advantage
 * from having led last (B1).
 *
 * <pre>
 * ONLINE      the current leader, if valid; else the first valid replica; else nobody                   (R7.32)
 * BALANCED    as ONLINE; instead of nobody, if the target ISR is empty, the best of the last ISR and ELR
 *             once all of them have reported: records may be lost. If none of them has the log any more,
 *             another acceptable replica. A better replica outside them wins if it has reported         (B1)
 * ALL_HEARD   as BALANCED, but only once every replica has reported                                     (R7.73)
 * AGGRESSIVE  as ONLINE; instead of nobody, the best acceptable replica: records may be lost            (R7.33)
 * PREFERRED   the first replica of the list, if valid; else as ONLINE                                   (R7.34)
 * </pre>
 */
final class LeaderElection {
    /** How far an election may go. */
    enum Mode {
        ONLINE,
        BALANCED,
        ALL_HEARD,
        AGGRESSIVE,
        PREFERRED
    }

    /**
     * @param leader the broker, or {@link PartitionState#NO_LEADER}
     * @param unclean true if the leader was not known to have every exposed record
     */
    record Outcome(int leader, boolean unclean) {}

    private LeaderElection() {}

    /**
     * @param replicas in order of preference
     * @param eligible the ELR that goes with that ISR
     * @param current the leader before the change, or {@link PartitionState#NO_LEADER}
     * @param acceptable true for active brokers, as the current decision sees them (R7.30)
     */
    static Outcome elect(
            Mode mode,
            List<Integer> replicas,
            List<Integer> isr,
            ElrRules.Beside eligible,
            int current,
            IntPredicate acceptable) {
        List<Integer> electable = isr.isEmpty() ? eligible.proven() : isr;
        IntPredicate valid = replica -> electable.contains(replica) && acceptable.test(replica);
        if (mode == Mode.PREFERRED && valid.test(replicas.get(0))) {
            return new Outcome(replicas.get(0), false);
        }
        if (current != PartitionState.NO_LEADER && valid.test(current)) {
            return new Outcome(current, false);
        }
        for (int replica : replicas) {
            if (valid.test(replica)) {
                return new Outcome(replica, false);
            }
        }
        int any = PartitionState.NO_LEADER;
        if (mode == Mode.AGGRESSIVE) {
            any = UncleanRecovery.aggressive(replicas, eligible, acceptable);
        } else if (isr.isEmpty()
                && (mode == Mode.BALANCED
                        || mode == Mode.ALL_HEARD && eligible.reports().size() == replicas.size())) {
            any = UncleanRecovery.balanced(replicas, eligible, acceptable);
        }
        return new Outcome(any, any != PartitionState.NO_LEADER);
    }
}
