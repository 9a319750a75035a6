package io.tidemark.tool.backup;

import io.tidemark.common.json.Mappers;
import io.tidemark.model.Cut;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Asks any broker for a {@link Cut}, the moment at which a backup ends in all partitions. That broker coordinates the
 * others, and repeats the attempt if necessary.
 */
public final class CutCall {
    private CutCall() {}

    /**
     * Blocks. The message of a failure is ready for the user.
     *
     * @param admin should wait 30 s for a response: the attempts can take that long in a cluster with failures
     */
    public static Cut take(Admin admin) throws IOException {
        try {
            return Mappers.lenient()
                    .readValue(new OwnAdmin(admin).describe(OwnResource.CUT).get(), Cut.class);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the backup was interrupted", e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            boolean takenForATopic =
                    cause instanceof InvalidTopicException || cause instanceof TopicAuthorizationException;
            throw new IOException(
                    "the cluster cannot mark a moment for the backup: "
                            + (takenForATopic ? "a broker runs Kafka" : cause.getMessage()),
                    cause);
        }
    }
}
