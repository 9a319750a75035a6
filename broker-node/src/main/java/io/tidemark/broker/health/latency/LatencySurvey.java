package io.tidemark.broker.health.latency;

import io.tidemark.broker.latency.LatencyReport;
import io.tidemark.broker.latency.LatencyReport.Wanted;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.model.LatencySummary;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.Durations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/** Asks all brokers for their slow requests and stalls, for the command, the console and {@code why}. Its calls block. */
public record LatencySurvey(int brokerId, Supplier<ClusterImage> image, Relay relay) {
    public static final Question<Wanted, LatencyReport> QUESTION =
            new Question<>(QuestionId.LATENCY, Wanted.class, LatencyReport.class);

    public static final String NEEDS_RIGHTS =
            "slow requests name topics and clients; to read them, you need Describe on the cluster and on all topics, groups and transactional ids";

    /** Reads the parameters {@code since}, {@code topic} and {@code client}. Throws IllegalArgumentException. */
    public static Wanted wanted(Function<String, String> parameters) {
        String needs = "since needs a time of up to 1h, such as 30s or 15m";
        long sinceMs;
        try {
            sinceMs = Durations.parse(Objects.requireNonNullElse(parameters.apply("since"), "1m"))
                    .toMillis();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(needs + "; " + e.getMessage(), e);
        }
        if (sinceMs < 1_000 || sinceMs > LatencySummary.KEPT_MS) {
            throw new IllegalArgumentException(needs);
        }
        return new Wanted(sinceMs, parameters.apply("topic"), -1, parameters.apply("client"));
    }

    /**
     * Throws InvalidRequestException for an unknown topic.
     *
     * @param patienceMs a broker that takes longer is named as missing
     */
    public LatencySummary take(Wanted wanted, long patienceMs) {
        List<Integer> asked = new ArrayList<>();
        Map<Integer, String> missing = new TreeMap<>();
        for (BrokerState broker : image.get().brokers().values()) {
            if (broker.fenced() && broker.id() != brokerId) {
                missing.put(broker.id(), "broker " + broker.id() + " is out of service");
            } else {
                asked.add(broker.id());
            }
        }
        Map<Integer, LatencyReport> reports = new TreeMap<>();
        relay.askAll(asked, QUESTION, wanted).forEach((broker, reply) -> {
            try {
                reports.put(broker, reply.await(patienceMs));
            } catch (IOException e) {
                missing.put(broker, e.getMessage());
            }
        });
        LatencySummary summary = new LatencyJoin(wanted, reports, missing).summary();
        // A deleted topic may still have slow requests.
        if (wanted.topic() != null
                && wanted.partition() < 0
                && image.get().topic(wanted.topic()) == null
                && summary.kinds().stream().allMatch(kind -> kind.slow() == 0)) {
            throw Errors.INVALID_REQUEST.exception(
                    "topic " + wanted.topic() + " does not exist; 'tidemark topic list' shows all");
        }
        return summary;
    }
}
