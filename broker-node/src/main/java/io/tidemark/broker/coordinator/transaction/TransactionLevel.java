package io.tidemark.broker.coordinator.transaction;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.controllers.QuorumMembership;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps transactions out of a cluster with nodes of a version without them (T1.5). Such a node takes aborted records
 * for committed ones, so the first transaction raises the metadata level, which locks these nodes out, and is refused
 * while one of them belongs to the cluster. However many requests wait, the controllers are asked about once a second.
 * May be called on any thread.
 */
public final class TransactionLevel {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionLevel.class);
    private static final int LEVEL = MetadataLevel.TRANSACTIONS;
    private static final String NEED = "transactions need " + MetadataLevel.FEATURE + "=" + LEVEL;
    private static final CompletableFuture<Optional<Refusal>> GRANTED =
            CompletableFuture.completedFuture(Optional.empty());

    /**
     * The reason why there can be no transaction.
     *
     * @param error UNSUPPORTED_VERSION if an operator must upgrade nodes; COORDINATOR_NOT_AVAILABLE if a retry may succeed
     */
    public record Refusal(ErrorCode error, String message) {}

    /** @param voters the highest level that each controller reads */
    private record Survey(Map<Integer, Integer> voters, Optional<Refusal> refusal) {}

    private final String client;
    private final Supplier<ClusterImage> image;
    private final QuorumPort quorum;
    private final QuorumMembership members;
    private final RateLimiter surveys = RateLimiter.create(1);
    private final RateLimiter raises = RateLimiter.create(1);
    private final RateLimiter reminders = RateLimiter.create(1.0 / 60);
    private CompletableFuture<Survey> survey;
    private CompletableFuture<Optional<Refusal>> raise;
    private volatile Refusal logged;

    public TransactionLevel(int brokerId, Supplier<ClusterImage> image, QuorumPort quorum, QuorumMembership members) {
        this.client = "broker-" + brokerId + "-transactions";
        this.image = image;
        this.quorum = quorum;
        this.members = members;
    }

    /** True if this broker's metadata has the level. */
    public boolean reached() {
        return image.get().level() >= LEVEL;
    }

    /** Like {@link #reached}, but starts to raise the level if it is lower. */
    boolean require() {
        if (reached()) {
            return true;
        }
        raise();
        return false;
    }

    /** Finds out whether the level could be raised, and changes nothing. The stage never fails. */
    public CompletionStage<Optional<Refusal>> check() {
        return reached() ? GRANTED : survey().thenApply(Survey::refusal);
    }

    /** Raises the level unless it is high enough. The stage never fails. */
    public synchronized CompletionStage<Optional<Refusal>> raise() {
        if (reached()) {
            return GRANTED;
        }
        if (isDue(raise, raises)) {
            raise = survey().thenCompose(found -> found.refusal().isPresent()
                    ? CompletableFuture.completedFuture(found.refusal())
                    : submit(found.voters()));
        }
        return raise;
    }

    private static boolean isDue(CompletableFuture<?> last, RateLimiter attempts) {
        return last == null || last.isDone() && attempts.tryAcquire();
    }

    private synchronized CompletableFuture<Survey> survey() {
        if (isDue(survey, surveys)) {
            survey = members.voterLevels()
                    .handle((voters, failure) -> new Survey(
                            voters, failure == null ? obstacle(voters) : notYet("no active controller answers")))
                    .toCompletableFuture();
        }
        return survey;
    }

    private Optional<Refusal> obstacle(Map<Integer, Integer> voters) {
        ClusterImage cluster = image.get();
        List<Integer> silent = voters.keySet().stream()
                .filter(id -> voters.get(id) == 0)
                .sorted()
                .toList();
        List<String> old = MetadataLevel.nodesBelow(LEVEL, Maps.filterValues(voters, level -> level > 0), cluster);
        if (!old.isEmpty()) {
            return refuse(
                    ErrorCode.UNSUPPORTED_VERSION,
                    NEED + ", which not every node can read: " + String.join(", ", old)
                            + "; restart these nodes with the new version, and unregister brokers that will not return");
        }
        if (!silent.isEmpty()) {
            return notYet("controllers " + silent + " did not report the levels that they can read; start them");
        }
        return Optional.empty();
    }

    private CompletionStage<Optional<Refusal>> submit(Map<Integer, Integer> voters) {
        return quorum.submit(new QuorumCommand.FinalizeLevel(MetadataLevel.FEATURE, LEVEL, voters, false, client))
                .handle((answer, failure) -> {
                    if (failure != null) {
                        return notYet("the active controller did not answer in time");
                    }
                    if (answer.reply() instanceof QuorumReply.Refused refused) {
                        // The metadata has changed since the survey, and the next one will see that.
                        return notYet(refused.message());
                    }
                    LOG.info(
                            "{} is {} for transactions: nodes that cannot read it are locked out",
                            MetadataLevel.FEATURE,
                            LEVEL);
                    return Optional.empty();
                });
    }

    private Optional<Refusal> notYet(String reason) {
        return refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE, NEED + ", which cannot be raised yet: " + reason);
    }

    private Optional<Refusal> refuse(ErrorCode error, String message) {
        Refusal refusal = new Refusal(error, message);
        if (reminders.tryAcquire() || !refusal.equals(logged)) {
            logged = refusal;
            LOG.warn("{}", message);
        }
        return Optional.of(refusal);
    }
}
