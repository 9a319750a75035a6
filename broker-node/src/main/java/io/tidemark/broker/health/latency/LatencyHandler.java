package io.tidemark.broker.health.latency;

import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.latency.LatencyReport;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.LatencySummary;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.Errors;

/**
 * Answers {@code tidemark latency} with the summary of all brokers.
 *
 * @param waiter waits for the other brokers, for one request at a time
 */
public record LatencyHandler(LatencySurvey survey, Executor waiter) implements OwnHandler {
    private static final long PATIENCE_MS = 3_000;

    @Override
    public CompletionStage<LatencySummary> describe(Rights rights, Map<String, String> parameters) {
        if (!rights.seesEverything(survey.image().get())) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(LatencySurvey.NEEDS_RIGHTS);
        }
        try {
            LatencyReport.Wanted wanted = LatencySurvey.wanted(parameters::get);
            return CompletableFuture.supplyAsync(() -> survey.take(wanted, PATIENCE_MS), waiter);
        } catch (IllegalArgumentException e) {
            throw Errors.INVALID_REQUEST.exception(e.getMessage());
        }
    }
}
