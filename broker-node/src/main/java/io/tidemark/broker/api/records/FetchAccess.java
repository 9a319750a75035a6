package io.tidemark.broker.api.records;

import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.TopicState;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Decides which topics one fetch may read (U3.5). A consumer needs READ on each topic. A broker needs CLUSTER_ACTION
 * instead, as a follower and when it copies batches for a repair.
 */
record FetchAccess(Rights rights, boolean asBroker) {
    private static final FetchAccess OPEN = new FetchAccess(Rights.ALL, false);

    static FetchAccess of(Call call, FetchRequest request, String interBrokerListener) {
        Rights rights = call.rights();
        if (!rights.limited()) {
            return OPEN;
        }
        boolean repairs = request.replicaId() == FetchRequest.DEBUGGING_CONSUMER_ID
                && call.listenerName().equals(interBrokerListener)
                && rights.hasOnCluster(AclOperation.CLUSTER_ACTION);
        boolean asBroker = request.isFromFollower() || repairs;
        // No ACL can take the right from a broker's certificate (U4.5).
        return asBroker && call.peerBroker() >= 0 ? OPEN : new FetchAccess(rights, asBroker);
    }

    /** The handler has checked a broker when its request arrived. */
    boolean allows(TopicState topic) {
        return asBroker || rights.mayRead(topic);
    }

    /** True if the client may learn that no topic has this name. */
    boolean allowsMissing(String name) {
        return asBroker || rights.may(AclOperation.READ, ResourceType.TOPIC, name);
    }

    /** Asks again about a topic that was allowed before, without a line in the audit log. */
    boolean stillAllows(TopicState topic) {
        return asBroker
                ? rights.hasOnCluster(AclOperation.CLUSTER_ACTION)
                : rights.has(AclOperation.READ, ResourceType.TOPIC, topic.name());
    }
}
