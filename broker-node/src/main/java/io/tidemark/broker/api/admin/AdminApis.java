package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.OwnHandlers;
import io.tidemark.broker.controllers.MetadataWaiter;
import io.tidemark.broker.controllers.QuorumMembership;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.config.AutoTopicCreation;
import io.tidemark.config.KeyValues;
import io.tidemark.model.metadata.ClusterImage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/** Registers the APIs that describe the cluster and change it. */
public final class AdminApis {
    private AdminApis() {}

    /**
     * The parts of the broker that these APIs use.
     *
     * @param image returns the image that this broker has applied
     * @param autoTopicCreation settings for topics that are created because a client names them
     * @param defaultPartitions number of partitions to assume for a topic whose creator leaves it to the controllers
     * @param groups rules for the configuration of single groups
     * @param config configuration of this broker
     * @param authorizer true if this broker has an authorizer
     * @param blocking runs code that is too slow for an event loop
     */
    public record Environment(
            String clusterId,
            int brokerId,
            Supplier<ClusterImage> image,
            QuorumPort quorum,
            QuorumMembership members,
            MetadataWaiter waiter,
            AutoTopicCreation autoTopicCreation,
            int defaultPartitions,
            GroupConfigs groups,
            KeyValues config,
            boolean authorizer,
            Executor blocking) {}

    /** Registers the APIs that need no partition. */
    public static ApiDispatcher.Builder register(
            ApiDispatcher.Builder apis, Environment broker, DiskRequests disks, OwnHandlers resources) {
        TopicAutoCreation autoCreation = new TopicAutoCreation(broker.quorum(), broker.autoTopicCreation());
        QuorumRequest quorum = new QuorumRequest(broker.quorum(), broker.waiter());
        TopicConfigs topicConfigs =
                new TopicConfigs(broker.brokerId(), broker.config().given());
        Supplier<ClusterImage> image = broker.image();
        AlterConfigsHandlers alterConfigs = new AlterConfigsHandlers(
                quorum,
                image,
                topicConfigs,
                broker.groups(),
                new Cordons(broker.brokerId(), disks.config(), image, broker.waiter()),
                broker.brokerId());
        OwnRequests own = new OwnRequests(resources, quorum, broker.blocking());
        return registerAccess(apis, broker, new AccessChanges(quorum))
                .register(
                        ApiKeys.METADATA,
                        new MetadataHandler(image, broker.clusterId(), broker.brokerId(), autoCreation))
                .register(
                        ApiKeys.DESCRIBE_CLUSTER,
                        new DescribeClusterHandler(image, broker.clusterId(), broker.brokerId()))
                .register(
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS, new DescribeTopicPartitionsHandler(image, broker.brokerId()))
                .register(
                        ApiKeys.DESCRIBE_CONFIGS,
                        own.describing(new DescribeConfigsHandler(
                                image,
                                broker.brokerId(),
                                new BrokerConfigs(broker.brokerId(), broker.config()),
                                topicConfigs,
                                broker.groups())))
                .register(
                        ApiKeys.CREATE_TOPICS,
                        new CreateTopicsHandler(image, quorum, topicConfigs, broker.defaultPartitions()))
                .register(ApiKeys.DELETE_TOPICS, new DeleteTopicsHandler(image, quorum))
                .register(ApiKeys.INCREMENTAL_ALTER_CONFIGS, disks.altering(own.altering(alterConfigs::incrementally)))
                .register(ApiKeys.ALTER_CONFIGS, alterConfigs::wholly)
                .register(ApiKeys.LIST_CONFIG_RESOURCES, new ListConfigResourcesHandler(image))
                .register(ApiKeys.ELECT_LEADERS, new ElectLeadersHandler(image, quorum))
                .register(ApiKeys.DESCRIBE_QUORUM, new DescribeQuorumHandler(image, broker.members()))
                .register(ApiKeys.UPDATE_FEATURES, new UpdateFeaturesHandler(quorum, broker.members(), apis.features()))
                .register(ApiKeys.UNREGISTER_BROKER, new UnregisterBrokerHandler(quorum))
                .register(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, new AlterPartitionReassignmentsHandler(image, quorum))
                .register(ApiKeys.LIST_PARTITION_REASSIGNMENTS, new ListPartitionReassignmentsHandler(image))
                .register(ApiKeys.CREATE_PARTITIONS, new CreatePartitionsHandler(image, quorum));
    }

    private static ApiDispatcher.Builder registerAccess(
            ApiDispatcher.Builder apis, Environment broker, AccessChanges changes) {
        AclHandlers acls = new AclHandlers(broker.image(), changes, broker.authorizer(), broker.blocking());
        ScramHandlers users = new ScramHandlers(broker.image(), changes, broker.authorizer());
        ClientQuotaHandlers quotas = new ClientQuotaHandlers(broker.image(), changes);
        return apis.register(ApiKeys.DESCRIBE_ACLS, acls::describe)
                .register(ApiKeys.CREATE_ACLS, acls::create)
                .register(ApiKeys.DELETE_ACLS, acls::delete)
                .register(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, users::describe)
                .register(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, users::alter)
                .register(ApiKeys.DESCRIBE_CLIENT_QUOTAS, quotas::describe)
                .register(ApiKeys.ALTER_CLIENT_QUOTAS, quotas::alter)
                .register(ApiKeys.CREATE_DELEGATION_TOKEN, DelegationTokenHandlers::create)
                .register(ApiKeys.RENEW_DELEGATION_TOKEN, DelegationTokenHandlers::refuse)
                .register(ApiKeys.EXPIRE_DELEGATION_TOKEN, DelegationTokenHandlers::refuse)
                .register(ApiKeys.DESCRIBE_DELEGATION_TOKEN, DelegationTokenHandlers::refuse);
    }

    /** Registers the APIs about the broker's data directories. */
    public static ApiDispatcher.Builder registerLogDirs(
            ApiDispatcher.Builder apis, DescribeLogDirsHandler describe, DiskRequests alter) {
        return apis.register(ApiKeys.DESCRIBE_LOG_DIRS, describe)
                .register(ApiKeys.ALTER_REPLICA_LOG_DIRS, alter::moveReplicas);
    }
}
