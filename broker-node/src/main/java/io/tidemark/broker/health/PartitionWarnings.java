package io.tidemark.broker.health;

import io.tidemark.broker.core.replica.Explanation;
import java.util.ArrayList;
import java.util.List;

/**
 * Early warnings about partitions, by kind. A condition must last for some time, because each of them occurs briefly on
 * a healthy cluster.
 */
final class PartitionWarnings {
    /** A high watermark that can rise does so many times within this time. */
    static final long FROZEN_MS = 5_000;
    /** The controllers answer a change within milliseconds, and within a few seconds after a failure. */
    static final long PENDING_MS = 5_000;

    private final long lagLimitMs;
    private final List<String> frozen = new ArrayList<>();
    private final List<String> pending = new ArrayList<>();
    private final List<String> behind = new ArrayList<>();
    private final List<String> slow = new ArrayList<>();
    private final List<String> transactions = new ArrayList<>();
    private final List<String> removals = new ArrayList<>();

    /** @param lagLimitMs time after which a member that is behind leaves the ISR, ms */
    PartitionWarnings(long lagLimitMs) {
        this.lagLimitMs = lagLimitMs;
    }

    /** Adds the warnings about one partition that its leader knows of. */
    void leader(String name, Explanation why) {
        Explanation.Leadership leadership = why.leadership();
        if (leadership.mark().hold() != Explanation.Hold.NOTHING
                && leadership.mark().standsForMs() > FROZEN_MS) {
            frozen.add(name + ": " + ExplanationText.mark(why, leadership));
        }
        if (leadership.pending() != null && leadership.pending().ageMs() > PENDING_MS) {
            pending.add(name + ": " + ExplanationText.pending(leadership.pending()));
        }
        leadership.slow().forEach(replica -> slow.add(name + ": " + ExplanationText.slow(replica)));
        for (Explanation.Follower follower : leadership.followers()) {
            if (follower.leavesInMs() < lagLimitMs / 2) {
                behind.add(name + ": " + ExplanationText.member(why, follower));
            }
        }
    }

    void transactions(List<String> warnings) {
        transactions.addAll(warnings);
    }

    void removal(String warning) {
        removals.add(warning);
    }

    void addAll(PartitionWarnings other) {
        frozen.addAll(other.frozen);
        pending.addAll(other.pending);
        behind.addAll(other.behind);
        slow.addAll(other.slow);
        transactions.addAll(other.transactions);
        removals.addAll(other.removals);
    }

    List<List<String>> kinds() {
        return List.of(frozen, pending, behind, slow, transactions, removals);
    }
}
