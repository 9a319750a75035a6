package io.tidemark.server;

import com.google.common.util.concurrent.MoreExecutors;
import io.tidemark.broker.health.latency.LatencyHandler;
import io.tidemark.broker.health.latency.LatencySurvey;
import io.tidemark.broker.health.latency.RequestMetrics;
import io.tidemark.broker.latency.LatencyReport;
import io.tidemark.broker.latency.RequestTimes;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.broker.storage.log.LogName;
import io.tidemark.config.NetworkConfig;
import io.tidemark.model.LatencySummary;
import io.tidemark.model.metadata.BrokerKeys;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.Page;
import io.tidemark.node.check.CheckPages;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The {@link Part} that keeps the times of requests, and offers them as metrics and as explanations. */
final class LatencyWiring implements Part {
    private static final long TICK_MS = 1_000;

    /** Shorter than the time for which the console waits for the answer to {@code why}. */
    private static final long WHY_PATIENCE_MS = 700;

    private static final long BUNDLE_PATIENCE_MS = 3_000;

    private final BrokerContext broker;
    private final RequestTimes times;
    private final LatencySurvey survey;
    private final Executor waiter;

    LatencyWiring(BrokerContext broker, NetworkWiring network, Partitions partitions) {
        this.broker = broker;
        this.times = network.server().times();
        times.keepFor(broker.config().network().historyMs());
        this.waiter = MoreExecutors.newSequentialExecutor(network.server().workers());
        this.survey = new LatencySurvey(broker.id(), broker.image(), network.relay("latency", partitions));
    }

    @Override
    public void register(Registry registry) {
        registry.jobs().every(TICK_MS, "add up the times of requests", () -> {
            times.tick(System.nanoTime());
            times.history().keepFollowers(broker.image().get().brokers().keySet());
        });
        registry.questions()
                .answer(LatencySurvey.QUESTION, wanted -> CompletableFuture.completedFuture(report(wanted)));
        registry.health().add(new RequestMetrics(broker.id(), times));
        registry.resources().register(OwnResource.LATENCY, new LatencyHandler(survey, waiter));
        registry.health().add("/latency", this::page);
        registry.health().withServer((server, node) -> server.addForOperator(CheckPages.LATENCY, query -> lastHour()));
    }

    private LatencyReport report(LatencyReport.Wanted wanted) {
        return times.report(wanted, System.nanoTime(), System.currentTimeMillis());
    }

    private Page.Answer page(Map<String, String> query) {
        try {
            return new Page.Answer(
                    200, "application/json", Question.json(report(LatencySurvey.wanted(query::get))) + "\n", Map.of());
        } catch (IllegalArgumentException e) {
            return Page.Answer.text(400, e.getMessage() + "\n");
        }
    }

    /** Returns the summary of all brokers for a bundle. */
    private Page.Answer lastHour() {
        LatencyReport.Wanted wanted = new LatencyReport.Wanted(LatencySummary.KEPT_MS, null, -1, null);
        return new Page.Answer(
                200, "application/json", Question.json(survey.take(wanted, BUNDLE_PATIENCE_MS)), Map.of());
    }

    /** Returns the line for {@code why}. Only a broker that has had slow requests asks the others for their stalls. */
    Optional<String> ofPartition(LogName name) {
        LatencyReport.Wanted wanted = new LatencyReport.Wanted(60_000, name.topic(), name.partition(), null);
        return report(wanted).kinds().stream().anyMatch(kind -> kind.slow() > 0)
                ? Optional.of(
                        "last minute: " + survey.take(wanted, WHY_PATIENCE_MS).verdict())
                : Optional.empty();
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        times.history()
                .slowMs(BrokerKeys.legalValue(image, broker.id(), NetworkConfig.SLOW_MS)
                        .map(Integer::parseInt)
                        .orElse(broker.config().network().slowMs()));
    }
}
