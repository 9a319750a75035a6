package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.coordinator.cut.CutDriver;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.Cut;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataLevel;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Answers the backup tool's request for a {@link Cut}, one moment of the whole cluster ({@link OwnResource#CUT}). */
public record CutHandler(Supplier<ClusterImage> image, CutDriver driver) implements OwnHandler {
    /**
     * Needs ALTER on the cluster, because a cut delays commits and names all groups. A client with that right could
     * grant itself any other.
     */
    @Override
    public void authorize(Rights rights, AclOperation operation) {
        OwnHandler.super.authorize(rights, AclOperation.ALTER);
    }

    @Override
    public CompletionStage<Cut> describe(Rights rights, Map<String, String> parameters) {
        int level = image.get().level();
        if (level < MetadataLevel.BACKUPS) {
            throw Errors.INVALID_REQUEST.exception(MetadataLevel.backupProblem(level));
        }
        return driver.take();
    }
}
