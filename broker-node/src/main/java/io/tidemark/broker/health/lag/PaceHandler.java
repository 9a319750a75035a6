package io.tidemark.broker.health.lag;

import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource.PartitionPace;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Gives {@code tidemark group lag} the verdicts on one group. The admin client may ask any broker, so this handler
 * fetches the last sample from the group's coordinator, and leaves out what the client may not describe.
 *
 * @param decoder decodes the sample, which is too much work for an event loop
 */
public record PaceHandler(Supplier<ClusterImage> image, Relay relay, Executor decoder) implements OwnHandler {
    private static final long PATIENCE_MS = 2_000;

    @Override
    public void authorize(Rights rights, AclOperation operation) {
        // The rights depend on the group, which only describe() receives.
    }

    @Override
    public CompletionStage<List<PartitionPace>> describe(Rights rights, Map<String, String> parameters) {
        String group = parameters.get("group");
        if (group == null) {
            throw Errors.INVALID_REQUEST.exception("this resource needs the parameter group");
        } else if (!rights.may(AclOperation.DESCRIBE, ResourceType.GROUP, group)) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception("this needs DESCRIBE on the group");
        }
        int coordinator = Groups.coordinatorIn(image.get(), group);
        if (coordinator < 0) {
            return CompletableFuture.completedFuture(List.of());
        }
        return relay.ask(coordinator, LagSampler.QUESTION, new LagSampler.Wanted(group, false))
                .within(PATIENCE_MS, decoder)
                .thenApply(answer -> answer.stream()
                        .flatMap(sample -> sample.groups().stream())
                        .flatMap(lag -> lag.topics().stream())
                        .filter(topic -> rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic()))
                        .flatMap(topic -> topic.partitions().stream().map(row -> visible(topic.topic(), row, rights)))
                        .toList());
    }

    private static PartitionPace visible(String topic, GroupLag.OfPartition row, Rights rights) {
        GroupLag.Open open = row.open();
        return open != null && rights.has(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, open.transactionalId())
                ? new PartitionPace(topic, row.partition(), row.pace(), open.transactionalId(), open.offset())
                : new PartitionPace(topic, row.partition(), row.pace(), null, -1);
    }
}
