package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.coordinator.cut.CutDriver;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.Cut;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;

/** Answers the backup tool's request for a {@link Cut}, one moment of the whole cluster ({@link OwnResource#CUT}). */
public record CutHandler(CutDriver driver) implements OwnHandler {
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
        return driver.take();
    }
}
