package io.tidemark.broker.api.admin;

import com.google.common.base.Strings;
import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.PossibleLoss;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the resource {@link OwnResource#LOSS} for {@code tidemark loss} and the console: lists the notices of records
 * that may be missing, and passes the order to dismiss them to the controllers.
 */
public record LossHandler(Supplier<ClusterImage> image) implements OwnHandler {
    private static final Pattern ORDER = Pattern.compile("(\\d{1,18})(?: (\\S+)(?: (\\d{1,9}))?)?");

    /** Every client may list the notices of its own topics. */
    @Override
    public void authorize(Rights rights, AclOperation operation) {
        if (operation != AclOperation.DESCRIBE) {
            OwnHandler.super.authorize(rights, operation);
        }
    }

    @Override
    public CompletionStage<List<PossibleLoss>> describe(Rights rights, Map<String, String> parameters) {
        return CompletableFuture.completedFuture(PossibleLoss.visibleIn(
                image.get(),
                rights.hasOnCluster(AclOperation.ALTER),
                topic -> rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, topic)));
    }

    @Override
    public QuorumCommand order(Rights rights, String client, String verb, String value) {
        Matcher words = ORDER.matcher(value);
        if (!verb.equals(OwnResource.DISMISS) || !words.matches()) {
            throw Errors.INVALID_REQUEST.exception(OwnResource.LOSS + " takes dismiss=INDEX [TOPIC [PARTITION]]");
        }
        return new QuorumCommand.DismissLosses(
                Strings.nullToEmpty(words.group(2)),
                words.group(3) == null ? -1 : Integer.parseInt(words.group(3)),
                Long.parseLong(words.group(1)),
                client);
    }
}
