package io.tidemark.broker.partition.tier;

import io.tidemark.broker.core.tier.TierStatus;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Deletes the files that no pointer needs, in the background, and retries after a pause. Its list is in memory only,
 * since the next sweep finds these files again.
 */
final class Garbage {
    private final TierContext tier;
    /** The sizes by path, of the queued files and of those that are being deleted. */
    private final Map<String, Long> files = new HashMap<>();

    private final ArrayDeque<String> queue = new ArrayDeque<>(0);
    private long bytes;
    private long restUntilMs = Long.MIN_VALUE;
    private TierStatus.Problem problem;

    Garbage(TierContext tier) {
        this.tier = tier;
    }

    void add(String path, long size) {
        if (files.putIfAbsent(path, size) == null) {
            queue.add(path);
            bytes += size;
        }
    }

    /** Starts deletions, which go on until one fails. While the store fails, one at a time probes it. */
    void delete() {
        while (!queue.isEmpty()
                && files.size() - queue.size() < (problem == null ? tier.limits.deletions() : 1)
                && tier.nowMs() >= restUntilMs) {
            String path = queue.remove();
            tier.delete(path).whenComplete((done, failure) -> {
                if (failure == null) {
                    bytes -= files.remove(path);
                    problem = null;
                    delete();
                } else {
                    queue.add(path);
                    restUntilMs = tier.nowMs() + tier.limits.retryMs();
                    problem = TierFailure.of(failure, TierStatus.Reason.STORE).after(problem, tier.wallMs());
                }
            });
        }
    }

    int files() {
        return files.size();
    }

    long bytes() {
        return bytes;
    }

    /** Returns null unless the last deletion has failed. */
    TierStatus.Problem problem() {
        return problem;
    }
}
