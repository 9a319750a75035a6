package io.tidemark.console.api;

import io.tidemark.broker.health.charts.Charts;
import io.tidemark.broker.health.charts.Period;
import io.tidemark.broker.health.lag.GroupLag;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Serves the API paths that end in {@code charts}: time series of the traffic of the brokers or of a topic, or of a
 * group's lag. Each broker keeps only its own figures, so a call asks all reachable brokers.
 */
record ChartApi(Sources sources) {
    /**
     * The points of one broker since its start; see {@link Charts.Lines}.
     *
     * @param first bytes in per second, or a group's lag in records
     * @param second bytes out per second, or a group's lag in seconds
     */
    record Series(int broker, List<Float> first, List<Float> second) {}

    record Chart(long startMs, long stepMs, int points, List<Series> series) {}

    Chart ofBrokers(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        return chart(request, Charts.Kind.BROKER, "");
    }

    Chart ofTopic(User user, Request request) {
        return chart(
                request,
                Charts.Kind.TOPIC,
                user.needTopic(AclOperation.DESCRIBE, request.path().get(1)).name());
    }

    Chart ofGroup(User user, Request request) {
        GroupLag group =
                new GroupApi(sources).sample(user, request, false).groups().get(0);
        if (!group.topics().stream().allMatch(topic -> user.topic(topic.topic()))) {
            throw new Refusal(403, "the chart adds up all topics of the group, so it needs Describe on each of them");
        }
        return chart(request, Charts.Kind.GROUP, group.id());
    }

    private Chart chart(Request request, Charts.Kind kind, String name) {
        Period period = switch (request.oneOf("period", "15m", "3h", "24h")) {
            case "15m" -> Period.QUARTER_HOUR;
            case "3h" -> Period.THREE_HOURS;
            default -> Period.DAY;
        };
        long endMs = System.currentTimeMillis() / period.stepMs * period.stepMs;
        List<Series> series = new ArrayList<>();
        sources.ask(sources.backend().reachable(), Charts.QUESTION, new Charts.Wanted(kind, name, period, endMs))
                .answers()
                .forEach((broker, lines) -> series.add(new Series(broker, lines.first(), lines.second())));
        series.removeIf(one -> one.first().isEmpty());
        return new Chart(endMs - (period.points - 1) * period.stepMs, period.stepMs, period.points, series);
    }
}
