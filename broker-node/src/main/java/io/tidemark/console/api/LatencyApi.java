package io.tidemark.console.api;

import io.tidemark.broker.health.latency.LatencySurvey;
import io.tidemark.console.cluster.Backend;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.LatencySummary;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Serves {@code /api/v1/latency}: the slow requests of all brokers and their causes, as {@code tidemark latency} has them. */
record LatencyApi(Backend backend) {
    private static final long PATIENCE_MS = 1_500;

    LatencySummary summary(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        if (!user.seesEverything()) {
            throw new Refusal(403, LatencySurvey.NEEDS_RIGHTS);
        }
        try {
            return new LatencySurvey(backend.brokerId(), backend.image(), backend.questions())
                    .take(LatencySurvey.wanted(name -> request.text(name, null)), PATIENCE_MS);
        } catch (IllegalArgumentException | InvalidRequestException e) {
            throw new Refusal(400, e.getMessage());
        }
    }
}
