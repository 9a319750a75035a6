package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.TierView;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves the resource {@link OwnResource#TIER}: describes the tiered partitions, and passes the orders of {@code tidemark
 * tier adopt} to the controllers.
 *
 * @param views takes the parameters of the request
 */
public record TierHandler(Supplier<ClusterImage> image, Function<Map<String, String>, CompletionStage<TierView>> views)
        implements OwnHandler {
    @Override
    public CompletionStage<TierView> describe(Rights rights, Map<String, String> parameters) {
        if (!rights.hasOnCluster(AclOperation.ALTER) && !rights.seesEverything(image.get())) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(
                    "the status of the cold tier names topics; you need Alter on the cluster, or Describe on all topics, groups and transactional ids");
        }
        return views.apply(parameters);
    }

    @Override
    public int longestOrder() {
        return TierView.Adopt.MAX_LENGTH;
    }

    @Override
    public QuorumCommand order(Rights rights, String client, String verb, String value) {
        return JsonOrders.command(TierView.Order.class, OwnResource.TIER, verb, value, order -> {
            TierView.Adopt adopt = (TierView.Adopt) order;
            return new QuorumCommand.AdoptPointers(adopt.storeId(), adopt.partitions(), client);
        });
    }
}
