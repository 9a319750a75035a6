package io.tidemark.console.cluster;

import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.node.MonoClock;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds out which controller is active and which ones are silent, for the console's pages. All users share one query of
 * the quorum, whose answer is kept for three seconds. Thread-safe.
 */
public final class ControllerWatch {
    private static final long FRESH_MS = 3_000;
    private static final long PATIENCE_MS = 1_500;

    /** The active controller hears from a live follower several times a second. */
    private static final long SILENT_MS = 5_000;

    /** @param state "active", "follower", "silent", or "unknown" if no controller is active */
    public record Member(int id, String address, String state) {}

    private final QuorumLink quorum;
    /** The latest query; null before the first. */
    private CompletableFuture<QuorumQuery.MembersAnswer> question;
    /** The result of that query, or null as its value once a page has waited long enough. */
    private CompletableFuture<QuorumQuery.MembersAnswer> answer;

    private MonoTime asked;

    public ControllerWatch(QuorumLink quorum) {
        this.quorum = quorum;
    }

    /** Begins to ask. The result is null without an active controller. */
    public synchronized CompletableFuture<QuorumQuery.MembersAnswer> send() {
        if (question == null || question.isDone() && MonoClock.SYSTEM.now().since(asked) > FRESH_MS) {
            // While no controller is active, pages do not wait for each new attempt to fail.
            long patienceMs = question != null
                            && question.join() == null
                            && MonoClock.SYSTEM.now().since(asked) < 2 * SILENT_MS
                    ? 0
                    : PATIENCE_MS;
            asked = MonoClock.SYSTEM.now();
            question = quorum.members().toCompletableFuture().exceptionally(failure -> null);
            answer = question.copy().completeOnTimeout(null, patienceMs, TimeUnit.MILLISECONDS);
        }
        return question.isDone() ? question : answer;
    }

    public boolean hasActive() {
        return members().stream().anyMatch(member -> member.state().equals("active"));
    }

    public List<Member> members() {
        QuorumQuery.MembersAnswer known = send().join();
        if (known == null) {
            return quorum.controllers().stream()
                    .sorted(Comparator.comparingInt(QuorumVoter::id))
                    .map(voter -> new Member(voter.id(), voter.address(), "unknown"))
                    .toList();
        }
        long newestMs = known.voters().stream()
                .mapToLong(QuorumQuery.Member::seenMs)
                .max()
                .orElse(0);
        return known.voters().stream()
                .sorted(Comparator.comparingInt(QuorumQuery.Member::id))
                .map(voter -> new Member(
                        voter.id(),
                        voter.address(),
                        voter.id() == known.leaderId()
                                ? "active"
                                : newestMs - voter.seenMs() > SILENT_MS ? "silent" : "follower"))
                .toList();
    }
}
