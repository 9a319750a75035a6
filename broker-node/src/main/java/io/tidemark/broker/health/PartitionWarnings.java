package io.tidemark.broker.health;

import io.tidemark.broker.core.replica.Explanation;
import io.tidemark.node.FindingKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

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
    private final Map<FindingKind, List<String>> lines = new EnumMap<>(FindingKind.class);

    /** @param lagLimitMs time after which a member that is behind leaves the ISR, ms */
    PartitionWarnings(long lagLimitMs) {
        this.lagLimitMs = lagLimitMs;
    }

    /** Adds the warnings about one partition that its leader knows of. */
    void leader(String name, Explanation why) {
        Explanation.Leadership leadership = why.leadership();
        if (leadership.mark().hold() != Explanation.Hold.NOTHING
                && leadership.mark().standsForMs() > FROZEN_MS) {
            add(FindingKind.HIGH_WATERMARK_HELD, name + ": " + ExplanationText.mark(why, leadership));
        }
        if (leadership.pending() != null && leadership.pending().ageMs() > PENDING_MS) {
            add(FindingKind.ISR_CHANGE_PENDING, name + ": " + ExplanationText.pending(leadership.pending()));
        }
        leadership
                .slow()
                .forEach(replica -> add(FindingKind.FOLLOWER_BEHIND, name + ": " + ExplanationText.slow(replica)));
        for (Explanation.Follower follower : leadership.followers()) {
            if (follower.leavesInMs() < lagLimitMs / 2) {
                add(FindingKind.FOLLOWER_BEHIND, name + ": " + ExplanationText.member(why, follower));
            }
        }
    }

    void add(FindingKind kind, String line) {
        lines.computeIfAbsent(kind, any -> new ArrayList<>()).add(line);
    }

    void addAll(PartitionWarnings other) {
        other.lines.forEach((kind, some) -> some.forEach(line -> add(kind, line)));
    }

    /** Has only the kinds with a warning. */
    Map<FindingKind, List<String>> kinds() {
        return lines;
    }
}
