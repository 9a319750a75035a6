package io.tidemark.broker.core.replica;

import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;

/** An AlterPartition in flight: the request, and the outcome of its attempts. */
final class Proposal {
    /** Unique per replica; answers with another number are ignored (R2.30). */
    final long number;

    final QuorumCommand.IsrProposal request;
    /** When the proposal was made, monotonic milliseconds. */
    final long madeMs;
    /** True if an attempt ended without an answer, so that it may still take effect (B9). */
    private boolean unknownAttempt;
    /**
     * When to send the proposal again, monotonic milliseconds; {@link Long#MAX_VALUE} while an attempt is in flight or
     * none is due.
     */
    private long resendAtMs = Long.MAX_VALUE;
    /** Metadata index from which on the accepted change takes effect (B3); -1 while it is not accepted. */
    private long acceptedIndex = -1;

    private int acceptedPartitionEpoch = -1;
    private List<Integer> acceptedIsr = List.of();

    private Proposal(long number, QuorumCommand.IsrProposal request, long madeMs) {
        this.number = number;
        this.request = request;
        this.madeMs = madeMs;
    }

    static Proposal of(long number, QuorumCommand.IsrProposal request, long nowMs) {
        return new Proposal(number, request, nowMs);
    }

    /** The ISR that a request asks for. */
    static List<Integer> members(QuorumCommand.IsrProposal request) {
        return request.isr().stream().map(QuorumCommand.IsrMember::brokerId).toList();
    }

    boolean everyAttemptAnswered() {
        return !unknownAttempt;
    }

    void outcomeUnknown(long resendAt) {
        unknownAttempt = true;
        resendAtMs = resendAt;
    }

    void resendAt(long resendAt) {
        resendAtMs = resendAt;
    }

    void sent() {
        resendAtMs = Long.MAX_VALUE;
    }

    long resendAtMs() {
        return resendAtMs;
    }

    void accepted(long index, int partitionEpoch, List<Integer> isr) {
        acceptedIndex = index;
        acceptedPartitionEpoch = partitionEpoch;
        acceptedIsr = isr;
    }

    boolean accepted() {
        return acceptedIndex >= 0;
    }

    boolean acceptedBy(long appliedIndex) {
        return acceptedIndex >= 0 && acceptedIndex <= appliedIndex;
    }

    int acceptedPartitionEpoch() {
        return acceptedPartitionEpoch;
    }

    List<Integer> acceptedIsr() {
        return acceptedIsr;
    }
}
