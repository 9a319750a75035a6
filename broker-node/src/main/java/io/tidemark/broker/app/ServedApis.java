package io.tidemark.broker.app;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.ClusterFeatures;
import io.tidemark.broker.api.LoginApis;
import io.tidemark.broker.api.admin.AdminApis;
import io.tidemark.broker.api.groups.GroupApis;
import io.tidemark.broker.api.records.FetchHandler;
import io.tidemark.broker.api.records.RecordApis;
import io.tidemark.broker.api.transactions.TransactionApis;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.partition.loop.MetadataPublisher;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.security.access.Authorization;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ReplicaSelector;
import io.tidemark.node.NodeDirectory;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Assembles the handlers for the requests to a broker. Each subpackage of {@code broker.api} registers its own. */
final class ServedApis {
    private ServedApis() {}

    static FetchHandler fetches(BrokerConfig config, MetadataPublisher publisher, Partitions partitions) {
        return new FetchHandler(
                publisher::image,
                partitions,
                config.listeners().interBrokerName(),
                config.network().fetchSessionSlots(),
                config.network().fetchMaxBytes(),
                config.replicaSelector() == ReplicaSelector.RACK_AWARE);
    }

    /** @param blocking runs handlers that read directories */
    static ApiDispatcher all(
            BrokerConfig config,
            NodeDirectory node,
            MetadataPublisher publisher,
            QuorumLink link,
            Groups groups,
            TransactionContext context,
            Transactions transactions,
            Partitions partitions,
            FetchHandler fetches,
            Optional<Authorization> access,
            Executor blocking) {
        ApiDispatcher.Builder apis = new ApiDispatcher.Builder(publisher::image, node.clusterId(), config.nodeId())
                .features(new ClusterFeatures(config.transactions().version()))
                .authorization(access);
        LoginApis.register(apis);
        RecordApis.register(apis, publisher::image, partitions, fetches);
        TransactionApis.handlers(context, transactions, groups::partitionOf).forEach(apis::register);
        GroupApis.register(apis, publisher::image, config.nodeId(), groups, transactions::partitionOf, context.level());
        AdminApis.registerLogDirs(apis, partitions, node.path(), blocking);
        AdminApis.register(
                apis,
                new AdminApis.Environment(
                        node.clusterId(),
                        config.nodeId(),
                        publisher::image,
                        link,
                        link,
                        publisher,
                        config.autoTopicCreation(),
                        config.topicDefaults().partitions(),
                        groups.configs(),
                        config.shown(),
                        config.security().authorizer().isPresent(),
                        blocking));
        return apis.build();
    }
}
