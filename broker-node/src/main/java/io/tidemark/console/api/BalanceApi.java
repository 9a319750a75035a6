package io.tidemark.console.api;

import com.google.common.collect.Maps;
import io.tidemark.broker.health.BrokerReport;
import io.tidemark.console.cluster.OwnResources;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.quorum.status.Diagnosis;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Serves {@code /api/v1/balance}: the running reassignments and the balancer's plan. It also begins and cancels the
 * retirement of a broker, which moves all replicas off it.
 */
record BalanceApi(Sources sources) {
    /** @param hidden the number of moves in topics that the user may not describe */
    record Balance(Rows<Diagnosis.Line> moves, int hidden) {}

    /**
     * The state of one broker's retirement.
     *
     * @param replicas and {@code bytes}: what the broker still has
     * @param running the number of moves away from it that are under way
     * @param warning says what the cluster loses with this broker; else null
     */
    record Retirement(
            boolean retiring, int replicas, long bytes, long running, List<String> obstacles, String warning) {}

    /** As in {@link BalanceReport}. */
    record Plan(
            String mode,
            long bytesLeft,
            long secondsLeft,
            int pinned,
            List<String> obstacles,
            Rows<BalanceReport.Move> moves) {}

    Balance balance(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        Diagnosis diagnosis = new Diagnosis(user.image(), sources.absences(user, request), user.topicsOf(user.image()));
        return new Balance(
                Rows.of(
                        request,
                        diagnosis.moves(
                                Maps.transformValues(sources.reports().take().answers(), BrokerReport::facts))),
                Placement.Counts.moving(user.hiddenIn(user.image())));
    }

    Plan plan(User user, Request request) {
        BalanceReport report = report(user);
        return new Plan(
                report.mode(),
                report.bytesLeft(),
                report.secondsLeft(),
                report.pinned(),
                report.obstacles(),
                Rows.of(request, report.moves()));
    }

    private BalanceReport report(User user) {
        return new OwnResources(sources.kafka())
                .read(user, OwnResource.BALANCE, BalanceReport.class, "ask the balancer");
    }

    Retirement retirement(User user, Request request) {
        int id = (int) request.numberAt(1, "the broker", Integer.MAX_VALUE);
        BalanceReport report = report(user);
        BalanceReport.Broker broker =
                report.broker(id).orElseThrow(() -> new Refusal(404, "broker " + id + " is not registered"));
        return new Retirement(
                broker.retiring(),
                broker.replicas(),
                broker.bytes(),
                user.image().topics().values().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(state -> state.removing().contains(id))
                        .count(),
                report.obstaclesToRetirement(),
                report.retirementWarning(id).orElse(null));
    }

    Done retire(User user, Request request) {
        String id = TopicChanges.fitting(request.path().get(1));
        Done.confirm(id, request.json(Done.Confirmed.class).confirm());
        new OwnResources(sources.kafka()).order(user, OwnResource.BALANCE, OwnResource.RETIRE, id, "retire the broker");
        return new Done("broker " + id + " retires");
    }

    Done keep(User user, Request request) {
        String id = TopicChanges.fitting(request.path().get(1));
        new OwnResources(sources.kafka()).order(user, OwnResource.BALANCE, OwnResource.KEEP, id, "keep the broker");
        return new Done("broker " + id + " stays");
    }
}
