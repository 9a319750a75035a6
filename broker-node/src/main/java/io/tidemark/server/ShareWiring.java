package io.tidemark.server;

import io.tidemark.broker.api.groups.ShareGroupApis;
import io.tidemark.broker.api.share.ShareHandler;
import io.tidemark.broker.api.share.ShareSessions;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.coordinator.group.GroupConfigs;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.coordinator.group.ShareSettings;
import io.tidemark.broker.coordinator.share.KafkasCoordinator;
import io.tidemark.broker.coordinator.share.LetterSearch;
import io.tidemark.broker.coordinator.share.Queues;
import io.tidemark.broker.coordinator.share.ShareContext;
import io.tidemark.broker.coordinator.share.SharePeers;
import io.tidemark.broker.coordinator.share.ShareStates;
import io.tidemark.broker.health.QueueMetrics;
import io.tidemark.broker.health.QueueWatch;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.metadata.ClusterImage;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Creates the components of share groups, and registers their APIs and metrics. It belongs to {@link CoordinatorWiring}
 * and is no {@link Part} itself, because share groups and the group coordinator use each other.
 */
final class ShareWiring {
    private final BrokerConfig config;
    private final ShareContext context;
    private final KafkasCoordinator coordinator;
    private final ShareStates states;
    private final Queues queues;
    private final LetterSearch letters;
    private final ShareSessions sessions;

    ShareWiring(
            BrokerContext broker,
            ShareSettings settings,
            GroupConfigs configs,
            Partitions partitions,
            QuorumLink link,
            QuorumPort policed,
            NetworkWiring network) {
        this.config = broker.config();
        SharePeers peers = new SharePeers(
                broker.image(),
                config.listeners().interBrokerName(),
                TransactionWiring.peers(config, "share-groups", network));
        this.context = new ShareContext(
                broker.id(),
                settings,
                BrokerSettings.topicDefaults(config),
                broker.image(),
                partitions,
                link,
                policed,
                peers,
                broker.clock()::wallMs);
        this.coordinator = new KafkasCoordinator(context);
        this.states = new ShareStates(context, coordinator);
        this.queues = new Queues(context, states, configs);
        this.letters = new LetterSearch(queues, states, configs);
        this.sessions = new ShareSessions(settings.mostSessions());
    }

    ShareContext context() {
        return context;
    }

    ShareStates states() {
        return states;
    }

    QueueWatch watch() {
        return new QueueWatch(queues);
    }

    void register(Registry registry, Groups groups) {
        ShareHandler handler =
                new ShareHandler(queues, sessions, config.network().fetchMaxBytes());
        registry.apis().register(ApiKeys.SHARE_FETCH, handler).register(ApiKeys.SHARE_ACKNOWLEDGE, handler);
        ShareGroupApis.register(
                registry.apis(), groups, context, states, config.listeners().interBrokerName());
        registry.health().watchesLoads(coordinator.hosted()::loadProblems);
        registry.health().add(new QueueMetrics(queues, sessions));
    }

    void published(ClusterImage image) {
        coordinator.hosted().published(image);
        context.peers().published(image);
        queues.published(image);
        letters.published(image);
    }

    void close() {
        coordinator.hosted().close();
    }
}
