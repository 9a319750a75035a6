package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.mirror.SourceProbe;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.SourceCheck;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Tells {@code tidemark mirror start} whether each broker can log in at a source.
 *
 * @param listener the name of the inter-broker listener
 */
public record SourceCheckHandler(SourceProbe probe, Supplier<ClusterImage> image, String listener)
        implements OwnHandler {
    /** A description needs ALTER too, because it makes the brokers connect, and shows their paths. */
    @Override
    public void authorize(Rights rights, AclOperation operation) {
        OwnHandler.super.authorize(rights, AclOperation.ALTER);
    }

    @Override
    public CompletionStage<List<SourceCheck>> describe(Rights rights, Map<String, String> parameters) {
        return probe.everywhere(parameters.get("name"), image.get(), listener);
    }
}
