package io.tidemark.broker.api.records;

import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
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
    private static final FetchAccess OF_BROKER = new FetchAccess(Rights.ALL, true);

    static FetchAccess of(Call call, FetchRequest request, String interBrokerListener) {
        Rights rights = call.rights();

        boolean repairs = request.replicaId() == FetchRequest.DEBUGGING_CONSUMER_ID
                && call.listenerName().equals(interBrokerListener)
                && rights.hasOnCluster(AclOperation.CLUSTER_ACTION);
        boolean asBroker = request.isFromFollower() || repairs;
        if (rights.equals(Rights.ALL)) {
            return asBroker ? OF_BROKER : OPEN;
        }
        // No ACL can take the right from a broker's certificate (U4.5).
        return asBroker && call.peerBroker() >= 0 ? OF_BROKER : new FetchAccess(rights, asBroker);
    }

    /** Only brokers find a hidden topic. */
    TopicState find(ClusterImage image, TopicId id) {
        return asBroker ? image.anyTopic(id) : image.topic(id);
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
