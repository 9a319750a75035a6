package io.tidemark.broker.api;

import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves one of Tidemark's own resources: a subject, such as the balancer, for which Kafka has no API. A tool reads its
 * description with DescribeConfigs, and gives orders with IncrementalAlterConfigs. A part of the broker adds the
 * handler to {@link OwnHandlers}. Every method refuses by throwing the ApiException that the client receives.
 */
public interface OwnHandler {
    /**
     * Checks the client's rights before each description (DESCRIBE) and each order (ALTER). By default the client needs
     * that operation on the cluster.
     */
    default void authorize(Rights rights, AclOperation operation) {
        if (!rights.mayOnCluster(operation)) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception("this needs " + operation + " on the cluster");
        }
    }

    /**
     * Returns the value that the client receives as JSON. It must name no topic or group that the client may not
     * describe. Called on a thread that may block.
     *
     * @param parameters those that follow the name of the resource, as in a URL: {@code ~latency?since=5m}
     */
    CompletionStage<?> describe(Rights rights, Map<String, String> parameters);

    /**
     * Translates the order {@code verb=value} into a command for the controllers. Called on a thread that may block.
     *
     * @param client the sender, as the metadata log records it
     */
    default QuorumCommand order(Rights rights, String client, String verb, String value) {
        throw Errors.INVALID_REQUEST.exception("this resource can only be described");
    }

    /** The most characters in the value of an order. */
    default int longestOrder() {
        return 1_000;
    }

    /** Returns the text that the client may read of the reason for which the controllers found a command invalid. */
    default String refusal(Rights rights, QuorumCommand command, String reason) {
        return reason;
    }
}
