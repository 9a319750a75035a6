package io.tidemark.console.api;

import io.tidemark.broker.health.charts.ChartLines;
import io.tidemark.broker.health.charts.Charts;
import io.tidemark.broker.health.charts.Kind;
import io.tidemark.broker.health.charts.Period;
import io.tidemark.broker.health.lag.GroupLag;
import io.tidemark.console.cluster.Survey;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Serves the API paths that end in {@code charts}: time series of the brokers, of a topic's traffic, or of a group's
 * lag. Each broker keeps its own figures and those of a few others, so a call asks all reachable brokers.
 */
record ChartApi(Sources sources) {
    /** The {@link ChartLines} of one broker, which may be down. {@link Kind} says what the values mean. */
    record Series(int broker, List<Float> first, List<Float> second) {}

    record Chart(long startMs, long stepMs, int points, List<Series> series) {}

    Chart ofBrokers(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        String of = request.oneOf("of", "traffic", "produce", "fetch", "process", "connections");
        return chart(request, of.equals("traffic") ? Kind.BROKER : Kind.valueOf(of.toUpperCase(Locale.ROOT)), "");
    }

    Chart ofTopic(User user, Request request) {
        return chart(
                request,
                Kind.TOPIC,
                user.needTopic(AclOperation.DESCRIBE, request.path().get(1)).name());
    }

    Chart ofGroup(User user, Request request) {
        String name = GroupApi.name(request);
        try {
            GroupLag group =
                    new GroupApi(sources).sample(user, request, false).groups().get(0);
            if (!group.topics().stream().allMatch(topic -> user.topic(topic.topic()))) {
                throw new Refusal(
                        403, "the chart adds up all topics of the group, so it needs Describe on each of them");
            }
        } catch (Refusal refusal) {
            // While the coordinator is down, the group's topics are unknown and may be any.
            if (refusal.status() != 503 || !user.seesEverything()) {
                throw refusal;
            }
        }
        return chart(request, Kind.GROUP, name);
    }

    private Chart chart(Request request, Kind kind, String name) {
        Period period = switch (request.oneOf("period", "15m", "3h", "24h")) {
            case "15m" -> Period.QUARTER_HOUR;
            case "3h" -> Period.THREE_HOURS;
            default -> Period.DAY;
        };
        long endMs = System.currentTimeMillis() / period.stepMs * period.stepMs;
        List<Series> series = new ArrayList<>();
        Survey.Result<Charts.Answer> asked = sources.ask(
                sources.backend().reachable(), Charts.QUESTION, new Charts.Wanted(kind, name, period, endMs));
        Charts.join(kind, asked.answers())
                .forEach((broker, lines) -> series.add(new Series(broker, lines.first(), lines.second())));
        return new Chart(endMs - (period.points - 1) * period.stepMs, period.stepMs, period.points, series);
    }
}
