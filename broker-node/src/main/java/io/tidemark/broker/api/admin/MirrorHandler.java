package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the resource {@link OwnResource#MIRROR}. It passes the {@link MirrorOrder}s of the mirror tool to the
 * controllers, and describes the mirrors and topics, so that the tool can choose its next order.
 */
public record MirrorHandler(Supplier<ClusterImage> images, boolean hasStore) implements OwnHandler {

    /** A user who may give orders sees all topics, because a switch must name them all. */
    @Override
    public CompletionStage<?> describe(Rights rights, Map<String, String> parameters) {
        if (rights.hasOnCluster(AclOperation.ALTER)) {
            return CompletableFuture.completedFuture(MirrorView.of(images.get(), topic -> true));
        }
        Predicate<String> visible = topic -> rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
        MirrorView view = MirrorView.of(images.get(), visible);
        List<Mirror> mirrors =
                view.mirrors().stream().map(mirror -> mirror.naming(visible)).toList();
        return CompletableFuture.completedFuture(new MirrorView(view.level(), mirrors, view.topics()));
    }

    @Override
    public int longestOrder() {
        return MirrorOrder.MAX_LENGTH;
    }

    @Override
    public QuorumCommand order(Rights rights, String client, String verb, String value) {
        return JsonOrders.command(MirrorOrder.class, OwnResource.MIRROR, verb, value, order -> {
            if (order instanceof MirrorOrder.Start start) {
                TopicConfigs.requireStore(
                        hasStore, "the mirror " + start.name(), start.settings().configs());
            } else if (order instanceof MirrorOrder.Rejoin rejoin) {
                TopicConfigs.requireStore(
                        hasStore,
                        "the mirror " + rejoin.name(),
                        rejoin.settings().configs());
            }
            return new QuorumCommand.OrderMirror(order, client);
        });
    }
}
