package io.tidemark.server;

import io.tidemark.broker.api.admin.AdminApis;
import io.tidemark.broker.api.admin.BackupHandler;
import io.tidemark.broker.api.admin.DefaultsHandler;
import io.tidemark.broker.api.admin.DeletedTopicsHandler;
import io.tidemark.broker.api.admin.LossHandler;
import io.tidemark.broker.api.admin.MirrorHandler;
import io.tidemark.broker.api.admin.TopicConfigs;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.metadata.OwnResource;
import java.util.function.LongSupplier;

/**
 * The {@link Part} of a broker that registers the handlers of the admin APIs, which describe and change the cluster.
 */
record AdminWiring(
        BrokerContext broker,
        BrokerThreads threads,
        QuorumLink link,
        QuorumPort policed,
        LoopWiring loops,
        CoordinatorWiring coordinators,
        DiskWiring disks)
        implements Part {
    @Override
    public void register(Registry registry) {
        BrokerConfig config = broker.config();
        AdminApis.register(
                registry.apis(),
                new AdminApis.Environment(
                        broker.node().clusterId(),
                        broker.id(),
                        broker.image(),
                        policed,
                        link,
                        loops.publisher(),
                        config.autoTopicCreation(),
                        config.topicDefaults().partitions(),
                        coordinators.groupConfigs(),
                        config.shown(),
                        config.security().authorizer().isPresent(),
                        threads.blocking()),
                disks.requests(),
                registry.resources());
        LongSupplier offsetsMs = coordinators.groupConfigs()::offsetsRetentionMs;
        registry.resources().register(OwnResource.DELETED, new DeletedTopicsHandler(broker.image(), offsetsMs));
        boolean hasStore = broker.config().tier().url().isPresent();
        registry.resources().register(OwnResource.BACKUP, new BackupHandler(broker.image(), offsetsMs, hasStore));
        TopicConfigs topics = new TopicConfigs(broker.id(), config.shown().given());
        registry.resources().register(OwnResource.DEFAULTS, new DefaultsHandler(broker.image(), topics));
        registry.resources().register(OwnResource.MIRROR, new MirrorHandler(broker.image(), hasStore));
        registry.resources().register(OwnResource.LOSS, new LossHandler(broker.image()));
    }
}
