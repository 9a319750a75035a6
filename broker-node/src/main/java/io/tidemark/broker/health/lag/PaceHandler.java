package io.tidemark.broker.health.lag;

import com.google.common.collect.Maps;
import io.tidemark.broker.api.OwnHandler;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.OwnResource.PartitionPace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Gives {@code tidemark group lag} the verdicts on some groups. The admin client may ask any broker, so this handler
 * fetches the last sample from each of their coordinators, and leaves out what the client may not describe.
 *
 * @param decoder decodes the sample, which is too much work for an event loop
 */
public record PaceHandler(Supplier<ClusterImage> image, Relay relay, Executor decoder) implements OwnHandler {
    private static final long PATIENCE_MS = 2_000;

    @Override
    public void authorize(Rights rights, AclOperation operation) {
        // The rights depend on the groups, which only describe() receives.
    }

    @Override
    public CompletionStage<List<PartitionPace>> describe(Rights rights, Map<String, String> parameters) {
        Set<String> groups = Set.copyOf(
                Maps.filterKeys(parameters, key -> key.startsWith("group")).values());
        if (groups.isEmpty()) {
            throw Errors.INVALID_REQUEST.exception("this resource needs the parameter group");
        } else if (!groups.stream().allMatch(group -> rights.may(AclOperation.DESCRIBE, ResourceType.GROUP, group))) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception("this needs DESCRIBE on the group");
        }
        ClusterImage now = image.get();
        List<CompletableFuture<Optional<LagSampler.Sample>>> answers =
                groups.stream()
                        .collect(Collectors.groupingBy(group -> Groups.coordinatorIn(now, group)))
                        .entrySet()
                        .stream()
                        .filter(share -> share.getKey() >= 0)
                        .map(share -> ask(share.getKey(), share.getValue()))
                        .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> answers.stream()
                        .flatMap(answer -> answer.join().stream())
                        .flatMap(sample -> sample.groups().stream())
                        .flatMap(lag -> visible(lag, rights))
                        .toList());
    }

    private CompletableFuture<Optional<LagSampler.Sample>> ask(int coordinator, List<String> groups) {
        LagSampler.Wanted wanted = new LagSampler.Wanted(groups.getFirst(), false, groups.subList(1, groups.size()));
        return relay.ask(coordinator, LagSampler.QUESTION, wanted).within(PATIENCE_MS, decoder);
    }

    private static Stream<PartitionPace> visible(GroupLag lag, Rights rights) {
        return lag.topics().stream()
                .filter(topic -> rights.has(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic()))
                .flatMap(
                        topic -> topic.partitions().stream().map(row -> visible(lag.id(), topic.topic(), row, rights)));
    }

    private static PartitionPace visible(String group, String topic, GroupLag.OfPartition row, Rights rights) {
        GroupLag.Open open = row.open();
        return open != null && rights.has(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, open.transactionalId())
                ? new PartitionPace(group, topic, row.partition(), row.pace(), open.transactionalId(), open.offset())
                : new PartitionPace(group, topic, row.partition(), row.pace(), null, -1);
    }
}
