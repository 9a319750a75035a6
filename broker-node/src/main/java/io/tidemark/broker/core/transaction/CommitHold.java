package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a {@link Coordinator} from deciding commits while a backup takes a cut (W4). A cut is granted its hold when all
 * earlier commits have their markers. From then on no COMMIT marker of this coordinator is on its way. Cuts that overlap
 * share one hold, which ends at the deadline of the first. Times are monotonic milliseconds.
 */
public final class CommitHold {
    /** Below {@link TransactionSettings#PATIENCE_MS}, so that a held request is never refused for its wait. */
    public static final long LONGEST_MS = 2_000;

    /** The transactional ids whose commit was decided before the hold, and still lacks markers. */
    private final Set<String> committing = new LinkedHashSet<>();

    /** The transactional ids whose EndTxn waits for the end of the hold. */
    private final Set<String> held = new LinkedHashSet<>();

    /** The cuts that wait for those markers, by the token of their request. */
    private final Map<Long, Long> asking = new LinkedHashMap<>();

    /** The cuts that have the hold. */
    private final Set<Long> granted = new LinkedHashSet<>();

    private final int coordinatorEpoch;
    private long untilMs = Long.MAX_VALUE;

    CommitHold(int coordinatorEpoch) {
        this.coordinatorEpoch = coordinatorEpoch;
    }

    boolean isOn() {
        return untilMs != Long.MAX_VALUE;
    }

    long nextDeadlineMs() {
        return untilMs;
    }

    /** @param decided the transactional ids in PrepareCommit */
    void begin(CoordinatorEvent.HoldCommits asked, List<String> decided, long nowMs, List<CoordinatorEffect> effects) {
        untilMs = Math.min(untilMs, nowMs + LONGEST_MS);
        committing.addAll(decided);
        asking.put(asked.token(), asked.cut());
        grant(effects);
    }

    /** True if the decision must wait. {@link #end} then returns the id. */
    boolean defers(String id, Decision decision) {
        boolean defers = isOn()
                && decision instanceof Decision.Write write
                && write.next().state() == TransactionState.PREPARE_COMMIT;
        if (defers) {
            held.add(id);
        }
        return defers;
    }

    /** Returns the transactional ids whose markers the hold waits for. */
    Set<String> awaited() {
        return committing;
    }

    /** Called when a transaction has all its markers. */
    void completed(String id, List<CoordinatorEffect> effects) {
        if (committing.remove(id)) {
            grant(effects);
        }
    }

    private void grant(List<CoordinatorEffect> effects) {
        if (committing.isEmpty()) {
            granted.addAll(asking.values());
            answerAll(ErrorCode.NONE, effects);
        }
    }

    /** Answers NONE if the cut has had its hold without a break. Returns true if no cut needs the hold any more. */
    boolean release(CoordinatorEvent.ReleaseCommits asked, List<CoordinatorEffect> effects) {
        boolean unbroken = granted.remove(asked.cut());
        answer(asked.token(), unbroken ? ErrorCode.NONE : ErrorCode.REQUEST_TIMED_OUT, effects);
        return granted.isEmpty() && asking.isEmpty();
    }

    /** Ends the hold for all cuts. Returns the transactional ids whose requests have waited. */
    List<String> end(List<CoordinatorEffect> effects) {
        List<String> waited = List.copyOf(held);
        answerAll(ErrorCode.CONCURRENT_TRANSACTIONS, effects);
        untilMs = Long.MAX_VALUE;
        granted.clear();
        committing.clear();
        held.clear();
        return waited;
    }

    private void answerAll(ErrorCode error, List<CoordinatorEffect> effects) {
        asking.keySet().forEach(token -> answer(token, error, effects));
        asking.clear();
    }

    private void answer(long token, ErrorCode error, List<CoordinatorEffect> effects) {
        effects.add(new CoordinatorEffect.Answered(token, new Answer(error, Producer.NONE, coordinatorEpoch)));
    }
}
