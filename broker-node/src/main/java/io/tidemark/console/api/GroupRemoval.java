package io.tidemark.console.api;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.health.lag.GroupLag;
import io.tidemark.broker.health.lag.LagSampler;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.Survey;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.node.OffsetBatches;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.resource.ResourceType;

/** Serves {@code DELETE /api/v1/groups/G}: deletes a group without members, as {@code tidemark group delete} does. */
record GroupRemoval(Sources sources) {
    Done delete(User user, Request request) {
        String name = GroupApi.name(request);
        user.need(AclOperation.DELETE, ResourceType.GROUP, name);
        Done.confirm(name, request.json(Done.Confirmed.class).confirm());
        GroupLag group =
                new GroupApi(sources).sample(user, request, true).groups().get(0);
        GroupApi.needNoMembers(group);
        int coordinator = Groups.coordinatorIn(user.image(), name);
        if (!group.type().equals("share")) {
            shrink(user, coordinator, group);
        }
        DeleteGroupsRequestData data = new DeleteGroupsRequestData().setGroupsNames(List.of(name));
        sources.kafka()
                .change(
                        user,
                        coordinator,
                        new DeleteGroupsRequest.Builder(data).build(),
                        DeleteGroupsResponseData.class)
                .results()
                .forEach(row -> KafkaCalls.check("delete the group " + name, row.errorCode(), null));
        // The list of groups comes from the coordinator's last sample.
        Survey.Result.await(Map.of(
                coordinator,
                sources.backend().requests().ask(coordinator, LagSampler.QUESTION, new LagSampler.Wanted(name, true))));
        sources.lag().forget();
        return new Done("deleted the group " + name);
    }

    /** The coordinator deletes a group in one batch, so this first deletes the offsets that would not fit into it. */
    private void shrink(User user, int coordinator, GroupLag group) {
        List<TopicPartition> all = group.topics().stream()
                .flatMap(topic ->
                        topic.partitions().stream().map(row -> new TopicPartition(topic.topic(), row.partition())))
                .toList();
        int size = OffsetBatches.offsetsPerRequest(group.id(), all.stream().map(TopicPartition::topic));
        String deed = "delete all offsets of the group " + group.id();
        if (all.size() <= size) {
            return;
        }
        try {
            group.topics().forEach(topic -> user.need(AclOperation.READ, ResourceType.TOPIC, topic.topic()));
        } catch (Refusal mayNameAHiddenTopic) {
            throw new Refusal(403, "cannot " + deed + ": a group of this size also needs the right Read on its topics");
        }
        for (List<TopicPartition> step : Iterables.skip(Lists.partition(all, size), 1)) {
            OffsetDeleteRequestData data = new OffsetDeleteRequestData().setGroupId(group.id());
            step.stream()
                    .collect(Collectors.groupingBy(TopicPartition::topic))
                    .forEach((topic, some) -> data.topics()
                            .add(new OffsetDeleteRequestTopic()
                                    .setName(topic)
                                    .setPartitions(Lists.transform(
                                            some,
                                            one -> new OffsetDeleteRequestPartition()
                                                    .setPartitionIndex(one.partition())))));
            OffsetDeleteResponseData response = sources.kafka()
                    .change(
                            user,
                            coordinator,
                            new OffsetDeleteRequest.Builder(data).build(),
                            OffsetDeleteResponseData.class);
            KafkaCalls.check(deed, response.errorCode(), null);
            response.topics()
                    .forEach(topic -> topic.partitions().forEach(row -> KafkaCalls.check(deed, row.errorCode(), null)));
        }
    }
}
