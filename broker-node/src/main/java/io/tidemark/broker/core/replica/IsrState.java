package io.tidemark.broker.core.replica;

import java.util.List;

/**
 * The state of the ISR at its leader: committed, or with one change in flight (PE: partition epoch, LE: leader epoch).
 *
 * <pre>
 *   Committed     --joiner is caught up--------------&gt; PendingExpand   (R2.11-R2.14)
 *   Committed     --member lags----------------------&gt; PendingShrink   (R2.17, R2.18)
 *   Committed     --below min ISR, floor unknown-----&gt; Reporting       (B1, rule 4)
 *   Committed     --recovering, and nobody joins-----&gt; Reporting       (R2.41)
 *   Committed     --member is slow-------------------&gt; PendingShrink   (B24)
 *   Committed     --leader is slow-------------------&gt; HandingOver     (B25)
 *   Committed     --replica has a longer log---------&gt; GivingWay       (B26)
 *   Pending*      --accepted and applied-------------&gt; Committed, new  (R2.31, B3)
 *   Pending*      --refused, every attempt answered--&gt; Committed, old  (R2.33, B9)
 *   PendingExpand --refused, an attempt is unknown---&gt; Cancelling      (B9, B19)
 *   PendingShrink --refused, holds high watermark----&gt; Cancelling      (B1, rule 3)
 *   any           --metadata with a higher PE--------&gt; Committed, that (R2.41, R2.42)
 *   any           --metadata with the same LE and PE-&gt; unchanged       (B18)
 * </pre>
 *
 * An expansion is assumed to succeed and a shrink to fail (R2.5), so the high watermark waits for the maximal ISR. The
 * <i>floor</i> is the bound that {@link io.tidemark.model.metadata.Floor} describes.
 */
sealed interface IsrState {
    /** The ISR committed in the metadata. It is compared with the min ISR (R2.4). */
    List<Integer> isr();

    /**
     * True for members of the ISR and, while an expansion may still take effect, for its joiners. The high watermark
     * and acks=all wait for all of them.
     */
    default boolean inMaximalIsr(int broker) {
        return isr().contains(broker);
    }

    default int maximalSize() {
        return isr().size();
    }

    /** The proposal in flight, or null. */
    default Proposal proposal() {
        return null;
    }

    /** No change in flight. */
    record Committed(List<Integer> isr) implements IsrState {}

    record PendingExpand(List<Integer> isr, List<Integer> joiners, Proposal proposal) implements IsrState {
        @Override
        public boolean inMaximalIsr(int broker) {
            return isr.contains(broker) || joiners.contains(broker);
        }

        @Override
        public int maximalSize() {
            return isr.size() + joiners.size();
        }
    }

    record PendingShrink(List<Integer> isr, List<Integer> leavers, Proposal proposal) implements IsrState {}

    /** Asks the controllers to make another member the leader. This one leads as before until they have. */
    record HandingOver(List<Integer> isr, Proposal proposal) implements IsrState {}

    /** Asks the controllers to make a replica with a longer log the leader. The high watermark stands meanwhile. */
    record GivingWay(List<Integer> isr, int successor, Proposal proposal) implements IsrState {}

    /** Proposes the committed ISR unchanged, to report an upper bound of the high watermark or the end of a recovery. */
    record Reporting(List<Integer> isr, Proposal proposal) implements IsrState {}

    /**
     * A refused change is being cancelled. After an expansion of which an earlier attempt may still arrive, the joiners
     * count until the partition epoch has moved. After a shrink below the min ISR there are no joiners, and the high
     * watermark stays at the reported bound until the partition epoch has moved.
     */
    record Cancelling(List<Integer> isr, List<Integer> joiners, Proposal proposal) implements IsrState {
        @Override
        public boolean inMaximalIsr(int broker) {
            return isr.contains(broker) || joiners.contains(broker);
        }

        @Override
        public int maximalSize() {
            return isr.size() + joiners.size();
        }
    }
}
