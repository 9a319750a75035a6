package io.tidemark.console.api;

import com.google.common.collect.Maps;
import io.tidemark.broker.health.BrokerReport;
import io.tidemark.console.cluster.OwnResources;
import io.tidemark.console.cluster.User;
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
    record Balance(Rows<Diagnosis.Line> moves) {}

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
        return new Balance(Rows.of(
                request,
                diagnosis.moves(Maps.transformValues(sources.reports().take().answers(), BrokerReport::facts))));
    }

    Plan plan(User user, Request request) {
        BalanceReport report = new OwnResources(sources.kafka())
                .read(user, OwnResource.BALANCE, BalanceReport.class, "ask the balancer");
        return new Plan(
                report.mode(),
                report.bytesLeft(),
                report.secondsLeft(),
                report.pinned(),
                report.obstacles(),
                Rows.of(request, report.moves()));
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
