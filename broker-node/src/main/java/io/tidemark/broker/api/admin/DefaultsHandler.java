package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Serves the resource {@link OwnResource#DEFAULTS}: tells the defaults for topics of all brokers, also of stopped ones.
 */
public record DefaultsHandler(Supplier<ClusterImage> image, TopicConfigs topics) implements OwnHandler {
    @Override
    public CompletionStage<ClusterDefaults> describe(Rights rights, Map<String, String> parameters) {
        return CompletableFuture.completedFuture(topics.ofCluster(image.get()));
    }
}
