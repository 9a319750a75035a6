package io.tidemark.broker.core.transaction;

import io.tidemark.model.metadata.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Holds the requests that wait for the end of a transaction (T0.2) or for a producer id, in the order of arrival. */
final class WaitingRequests {
    /**
     * @param deadlineMs monotonic milliseconds
     * @param ifLate the answer at the deadline
     */
    record Waiting(long token, Request request, long deadlineMs, ErrorCode ifLate) {}

    private final Map<String, List<Waiting>> byId = new LinkedHashMap<>();

    /** A lower bound of all deadlines. */
    private long earliestMs = Long.MAX_VALUE;

    void add(String id, Waiting waiting) {
        byId.computeIfAbsent(id, ignored -> new ArrayList<>(2)).add(waiting);
        earliestMs = Math.min(earliestMs, waiting.deadlineMs());
    }

    /** Removes and returns the requests that wait for this transactional id. */
    List<Waiting> take(String id) {
        List<Waiting> taken = byId.remove(id);
        return taken == null ? List.of() : taken;
    }

    /** Removes and returns the requests whose deadline is {@code nowMs} or earlier. */
    List<Waiting> takeDue(long nowMs) {
        if (nowMs < earliestMs) {
            return List.of();
        }
        List<Waiting> due = new ArrayList<>();
        Map<String, List<Waiting>> all = new LinkedHashMap<>(byId);
        byId.clear();
        earliestMs = Long.MAX_VALUE;
        all.forEach((id, requests) -> requests.forEach(waiting -> {
            if (waiting.deadlineMs() <= nowMs) {
                due.add(waiting);
            } else {
                add(id, waiting);
            }
        }));
        return due;
    }

    long nextDeadlineMs() {
        return earliestMs;
    }
}
