package io.tidemark.server;

import io.tidemark.broker.api.admin.TopicConfigs;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.coordinator.group.CommitReceiver;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.core.mirror.driver.Driver;
import io.tidemark.broker.health.mirror.MirrorStatusHandler;
import io.tidemark.broker.health.mirror.MirrorWatch;
import io.tidemark.broker.mirror.driver.Drivers;
import io.tidemark.broker.mirror.driver.OwnCluster;
import io.tidemark.broker.mirror.driver.UsedIds;
import io.tidemark.broker.net.Caller;
import io.tidemark.broker.storage.directory.Removal;
import io.tidemark.common.defaults.TopicChecks;
import io.tidemark.config.BrokerConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.node.FindingKind;
import java.util.concurrent.CompletableFuture;

/** The {@link Part} that runs the drivers of mirrors, takes their group offsets, and tells the status of mirrors. */
final class DriverWiring implements Part {
    private static final long SETTINGS_MS = 10_000;
    private static final long CAUGHT_UP_MS = 600_000;

    private final Drivers drivers;
    private final CommitReceiver commits;
    private final UsedIds ids;
    private final MirrorStatusHandler status;

    DriverWiring(
            BrokerContext broker,
            QuorumPort link,
            LoopWiring loops,
            CoordinatorWiring coordinators,
            NetworkWiring network,
            MirrorWiring mirrors) {
        BrokerConfig config = broker.config();
        Groups groups = coordinators.groups();
        this.ids = new UsedIds(groups, coordinators.transactionList());
        TopicConfigs topics = new TopicConfigs(broker.id(), config.shown().given());
        OwnCluster local = new OwnCluster(
                broker.image(),
                link,
                loops.publisher(),
                mirrors.survey(),
                groups,
                network.relay("mirror-offsets", loops.partitions()),
                new OwnCluster.TopicRules(topics::ofCluster, settings -> TopicChecks.problem(settings) == null),
                config.security().authorizer().isPresent());
        this.drivers = new Drivers(
                broker.id(),
                mirrors.sources(),
                local,
                new Driver.Times(
                        SETTINGS_MS, CAUGHT_UP_MS, config.transactions().maxTimeoutMs()));
        this.commits = new CommitReceiver(groups, broker.image(), Caller.BROKER::asking);
        this.status = new MirrorStatusHandler(
                broker.image(),
                mirrors.survey(),
                network.relay("mirror-status", loops.partitions()),
                network.server().workers());
    }

    @Override
    public void register(Registry registry) {
        registry.questions()
                .answer(Drivers.QUESTION, wanted -> CompletableFuture.completedFuture(drivers.tell(wanted)));
        registry.questions().answer(OwnCluster.COMMIT, commits::receive);
        registry.questions().answer(UsedIds.QUESTION, ids::beginningWith);
        registry.resources().register(MirrorStatus.RESOURCE, status);
        MirrorWatch watch = new MirrorWatch(drivers::statuses);
        registry.health().add(watch);
        registry.health().findings().warnings(FindingKind.MIRROR_HINDERED, watch::warnings);
    }

    @Override
    public void onImage(ClusterImage image, Removal unknownTopics) {
        drivers.follow(image);
    }

    @Override
    public void close() {
        drivers.close();
    }
}
