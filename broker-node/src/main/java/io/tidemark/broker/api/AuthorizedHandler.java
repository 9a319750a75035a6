package io.tidemark.broker.api;

import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.broker.security.access.Authorization;
import io.tidemark.broker.security.access.Decisions;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/**
 * Gives each call the rights of its client, lets the audit log watch it, and passes it to the API's handler if it meets the
 * API's rule (U3.4).
 */
record AuthorizedHandler(
        Optional<Authorization> authorization,
        AuditLog audit,
        Supplier<ClusterImage> image,
        AccessRules.Rule rule,
        ApiHandler handler)
        implements ApiHandler {
    /** The most partitions in the refusal of AddPartitionsToTxn. One is enough to fail the producer. */
    private static final int MOST_REFUSED_PARTITIONS = 10_000;

    @Override
    public void handle(Call call) {
        CallContext context = new CallContext(call);
        boolean peerBroker = call.peerBroker() >= 0;
        if (!peerBroker && authorization.isPresent() && !authorization.get().hasStarted()) {
            // U3.1. Clients retry after a closed connection, but give up after an authorization error.
            call.closeConnection("the broker is starting and has not loaded the ACLs yet; the client will retry");
            return;
        }
        Decisions decisions = call.decisions();
        Rights rights = audit.watching(
                authorization.isEmpty() ? Rights.ALL : authorization.get().rightsOf(context, peerBroker, decisions),
                context,
                decisions);
        if (audit.enabled()) {
            AuditedChange.watch(call, rights, image.get());
        }
        Errors refusal = rule.refusal(rights, call.body());
        if (refusal == Errors.NONE) {
            call.grant(rights);
            handler.handle(call);
        } else {
            call.respond(refused(call, refusal));
        }
    }

    private static AbstractResponse refused(Call call, Errors refusal) {
        if (call.body() instanceof AddPartitionsToTxnRequest request) {
            shorten(request);
        }
        AbstractResponse response = call.body().getErrorResponse(0, refusal.exception());
        if (response instanceof DescribeLogDirsResponse directories) {
            directories.data().setErrorCode(refusal.code()); // Kafka's error response leaves it out.
        }
        return response;
    }

    /** Kafka's error response is a hash table, which needs quadratic time for repeated or colliding keys (X22). */
    private static void shorten(AddPartitionsToTxnRequest request) {
        int left = MOST_REFUSED_PARTITIONS;
        for (AddPartitionsToTxnTopic topic : request.data().v3AndBelowTopics()) {
            topic.setPartitions(
                    topic.partitions().stream().distinct().limit(left).toList());
            left -= topic.partitions().size();
        }
    }
}
