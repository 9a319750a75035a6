package io.tidemark.server;

import io.tidemark.broker.api.admin.TierHandler;
import io.tidemark.broker.health.tier.TierSurvey;
import io.tidemark.broker.health.tier.TierWatch;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.common.store.Store;
import io.tidemark.config.TierConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.node.FindingKind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The {@link Part} that shows the cold tier to operators. Every broker has it, since a tool may ask any of them.
 *
 * @param tier empty if this broker has no store
 */
record TierReports(BrokerContext broker, Partitions partitions, NetworkWiring network, Optional<TierWiring> tier)
        implements Part {
    @Override
    public void register(Registry registry) {
        TierSurvey survey = new TierSurvey(
                broker.config().tier().url().map(Store::canonical).orElse(""),
                broker.node().clusterId(),
                broker.image(),
                network.relay("tier", partitions),
                network.server().workers());
        registry.resources().register(OwnResource.TIER, new TierHandler(broker.image(), survey::view));
        if (tier.isEmpty()) {
            registry.health().findings().warnings(FindingKind.TIER_STORE_MISSING, this::missingStore);
            registry.questions()
                    .answer(
                            TierSurvey.QUESTION,
                            any -> CompletableFuture.completedFuture(new TierSurvey.Answer(List.of(), missingStore())));
            return;
        }
        TierWatch watch = new TierWatch(
                partitions,
                tier.get()::figures,
                partitions.loop(0).cache()::figures,
                tier.get().probe());
        registry.health().add(watch);
        registry.health().findings().warnings(FindingKind.TIER_DELAYED, watch::warnings);
        registry.health().findings().problems(FindingKind.TIER_FAULT, watch::problems);
        registry.questions()
                .answer(
                        TierSurvey.QUESTION,
                        any -> watch.probe()
                                .check()
                                .thenApplyAsync(
                                        checked -> watch.answer(),
                                        network.server().workers()));
    }

    private List<String> missingStore() {
        ClusterImage image = broker.image().get();
        return image.topics().values().stream().anyMatch(topic -> Tiering.covers(image, topic.name()))
                ? List.of("the cluster has tiered topics, and this broker can neither upload nor read them; set "
                        + TierConfig.URL + " in its file, and restart it")
                : List.of();
    }
}
