package io.tidemark.server;

import io.tidemark.broker.api.ApiDispatcher;
import io.tidemark.broker.api.admin.AuditedCommands;
import io.tidemark.broker.api.admin.StreamsTopics;
import io.tidemark.broker.api.admin.TopicConfigs;
import io.tidemark.broker.api.groups.GroupApis;
import io.tidemark.broker.api.groups.StreamsApis;
import io.tidemark.broker.api.transactions.TransactionApis;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.coordinator.group.GroupSettings;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.coordinator.group.SavedOffsets;
import io.tidemark.broker.coordinator.share.GroupPersister;
import io.tidemark.broker.coordinator.share.LogEnds;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.coordinator.transaction.TransactionList;
import io.tidemark.broker.coordinator.transaction.Transactions;
import io.tidemark.broker.health.CoordinatorWatch;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.broker.security.access.Authorization;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.config.ClientLimit;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.FindingKind;
import io.tidemark.node.MonoClock;

/**
 * Runs the coordinators of groups and of transactions. They are one part because they use each other: a transaction may
 * commit the offsets of a group.
 */
final class CoordinatorWiring implements Part {
    private final BrokerContext broker;
    private final Groups groups;
    private final ShareWiring shares;
    private final StreamsTopics streamsTopics;
    private final TransactionContext context;
    private final Transactions transactions;

    CoordinatorWiring(
            BrokerContext broker,
            LoopWiring loops,
            QuorumLink link,
            QuorumPort policed,
            NetworkWiring network,
            AccessWiring access) {
        Partitions partitions = loops.partitions();
        this.broker = broker;
        this.streamsTopics = new StreamsTopics(
                broker.image(),
                policed,
                loops.publisher(),
                MonoClock.SYSTEM,
                new TopicConfigs(broker.id(), broker.config().shown().given()));
        GroupSettings settings = new GroupSettings(broker.config().groups());
        GroupConfigs configs = new GroupConfigs(settings);
        this.shares = new ShareWiring(
                broker,
                settings.share(),
                configs,
                partitions,
                link,
                new AuditedCommands(policed, access.audit()),
                network);
        this.groups = new Groups(
                broker.id(),
                configs,
                BrokerSettings.topicDefaults(broker.config()),
                broker.image(),
                partitions,
                link,
                network.server()::newestConnection,
                new Groups.Services(
                        access.authorization().map(Authorization::plugin),
                        new GroupPersister(shares.context(), shares.states()),
                        new LogEnds(shares.context()),
                        new SavedOffsets(broker.image(), link, loops.publisher()),
                        Caller.BROKER::asking,
                        new KafkaTime(broker.clock()),
                        broker.clock()::trusted,
                        ClientLimit.heapMegabytes(),
                        partitions.producers().heap()));
        this.context = TransactionWiring.context(broker, partitions, link, groups, network);
        this.transactions = new Transactions(context);
    }

    @Override
    public void register(Registry registry) {
        ApiDispatcher.Builder apis = registry.apis();
        TransactionApis.handlers(context, transactions, groups::partitionOf).forEach(apis::register);
        GroupApis.register(
                apis, broker.image(), broker.id(), groups, transactions::partitionOf, shares.states()::partitionOf);
        shares.register(registry, groups);
        StreamsApis.register(apis, groups, streamsTopics::create);
        registry.health().add(groups.metrics());
        registry.health().findings().warnings(FindingKind.LIMIT_NEAR, groups.room()::warnings);
        registry.health().findings().warnings(FindingKind.LIMIT_NEAR, transactions::warnings);
        registry.health().watchesLoads(groups::loadProblems);
        registry.health().watchesLoads(transactions::loadProblems);
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        groups.published(image);
        shares.published(image);
        transactions.published(image);
    }

    /** Comes before the event loops stop, since the threads of the groups would wait for them. */
    @Override
    public void close() {
        groups.close();
        shares.close();
    }

    Groups groups() {
        return groups;
    }

    Transactions transactions() {
        return transactions;
    }

    GroupConfigs groupConfigs() {
        return groups.configs();
    }

    TransactionList transactionList() {
        return new TransactionList(context, transactions);
    }

    CoordinatorWatch watch() {
        return new CoordinatorWatch(context, transactions);
    }

    ShareWiring shares() {
        return shares;
    }
}
