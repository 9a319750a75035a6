package io.tidemark.broker.api.admin;

import com.google.common.primitives.Ints;
import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.controllers.QuorumMembership;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.BalanceReport;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the resource {@link OwnResource#BALANCE} for {@code tidemark balance}, {@code tidemark retire} and the console.
 * It fetches the balancer's report from the active controller, and takes the orders to retire a broker or unpin topics.
 */
public record BalanceHandler(Supplier<ClusterImage> image, QuorumMembership controllers) implements OwnHandler {
    @Override
    public CompletionStage<BalanceReport> describe(Rights rights, Map<String, String> parameters) {
        return controllers.balance().handle((report, failure) -> {
            if (failure != null) {
                throw Errors.REQUEST_TIMED_OUT.exception(
                        "the balancer runs on the active controller, and none answers; check the controllers");
            }
            return report.visibleTo(topic -> rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
        });
    }

    @Override
    public QuorumCommand order(Rights rights, String client, String verb, String value) {
        Integer broker = Ints.tryParse(value);
        if (verb.equals(OwnResource.UNPIN)) {
            return new QuorumCommand.Unpin(value, client);
        } else if (broker == null
                || !Set.of(OwnResource.RETIRE, OwnResource.KEEP).contains(verb)) {
            throw Errors.INVALID_REQUEST.exception(
                    OwnResource.BALANCE + " takes retire=BROKER, keep=BROKER or unpin=TOPIC");
        }
        return new QuorumCommand.RetireBroker(broker, verb.equals(OwnResource.RETIRE), client);
    }

    /** The controllers know no rights, and name any topic that has too many replicas for a retirement. */
    @Override
    public String refusal(Rights rights, QuorumCommand command, String reason) {
        ClusterImage now = image.get();
        if (!(command instanceof QuorumCommand.RetireBroker retire) || rights.seesEverything(now)) {
            return reason;
        }
        return "broker " + retire.brokerId()
                + (retire.retiring() && now.broker(retire.brokerId()) != null
                        ? " cannot retire: too few brokers would stay for the replicas; first add a broker"
                        : " is not registered");
    }
}
