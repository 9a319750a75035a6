package io.tidemark.console.api;

import com.google.common.collect.Maps;
import io.tidemark.broker.health.BrokerReport;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Request;
import io.tidemark.quorum.status.Diagnosis;
import org.apache.kafka.common.acl.AclOperation;

/** {@code balance}: the replicas that are being moved. */
record BalanceApi(Sources sources) {
    record Balance(Rows<Diagnosis.Line> moves) {}

    Balance balance(User user, Request request) {
        user.needOnCluster(AclOperation.DESCRIBE);
        Diagnosis diagnosis = new Diagnosis(user.image(), sources.absences(user, request), user.topicsOf(user.image()));
        return new Balance(Rows.of(
                request,
                diagnosis.moves(Maps.transformValues(sources.reports().take().answers(), BrokerReport::facts))));
    }
}
