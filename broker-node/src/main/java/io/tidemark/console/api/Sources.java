package io.tidemark.console.api;

import com.google.common.collect.Maps;
import io.tidemark.broker.health.BrokerReport;
import io.tidemark.broker.health.charts.TrafficMeter;
import io.tidemark.broker.health.lag.LagSampler;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.console.cluster.Backend;
import io.tidemark.console.cluster.ControllerWatch;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.Survey;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.Absences;
import java.util.Collection;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The sources of data that the API's handlers share. {@link Routes} creates one instance, so all users share its cached
 * answers.
 *
 * @param reports each broker's figures and problems
 * @param lag each broker's latest sample of the groups that it coordinates
 */
record Sources(
        Backend backend,
        KafkaCalls kafka,
        Survey<BrokerReport> reports,
        Survey<LagSampler.Sample> lag,
        ControllerWatch controllers) {
    Sources(Backend backend) {
        this(
                backend,
                new KafkaCalls(backend),
                new Survey<>(backend, BrokerReport.QUESTION, ""),
                new Survey<>(backend, LagSampler.QUESTION, new LagSampler.Wanted(null, false)),
                new ControllerWatch(backend.quorum()));
    }

    /** Returns how and when brokers left the service; without details unless the user may describe the cluster. */
    Absences absences(User user, Request request) {
        return user.seesCluster()
                ? backend.departures().in(user.image(), request.zone())
                : new Absences(user.image(), Map.of(), request.zone());
    }

    <Q, A> Survey.Result<A> ask(Collection<Integer> brokers, Question<Q, A> question, Q asked) {
        return Survey.Result.await(backend.questions().askAll(brokers, question, asked));
    }

    static TrafficMeter.Traffic traffic(Collection<BrokerReport> reports, Predicate<String> topics) {
        return reports.stream()
                .flatMap(report -> Maps.filterKeys(report.rates(), topics::test).values().stream())
                .reduce(TrafficMeter.Traffic.NONE, TrafficMeter.Traffic::plus);
    }
}
