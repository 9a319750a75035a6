package io.tidemark.console.api;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimap;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.health.lag.GroupLag;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.User;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;

/**
 * Asks a group's coordinator for the members and their partitions, for {@link GroupApi}. Classic, consumer, share and
 * streams groups each have their own describe request; the result has one form for all.
 */
record Members(KafkaCalls kafka, User user, GroupLag group) {
    record Member(String id, String client, String host, List<TopicPartition> partitions) {}

    /** Returns nothing if the coordinator does not tell, as for a user who may not describe all topics of the group. */
    Optional<List<Member>> read() {
        List<String> ids = List.of(group.id());
        return switch (group.type()) {
            case "consumer" ->
                ask(
                                new ConsumerGroupDescribeRequest.Builder(
                                        new ConsumerGroupDescribeRequestData().setGroupIds(ids)),
                                ConsumerGroupDescribeResponseData.class)
                        .groups()
                        .stream()
                        .filter(row -> row.errorCode() == 0)
                        .findFirst()
                        .map(Members::ofConsumers);
            case "share" ->
                ask(
                                new ShareGroupDescribeRequest.Builder(
                                        new ShareGroupDescribeRequestData().setGroupIds(ids)),
                                ShareGroupDescribeResponseData.class)
                        .groups()
                        .stream()
                        .filter(row -> row.errorCode() == 0)
                        .findFirst()
                        .map(Members::ofQueue);
            case "streams" ->
                ask(
                                new StreamsGroupDescribeRequest.Builder(
                                        new StreamsGroupDescribeRequestData().setGroupIds(ids)),
                                StreamsGroupDescribeResponseData.class)
                        .groups()
                        .stream()
                        .filter(row -> row.errorCode() == 0)
                        .findFirst()
                        .map(Members::ofStreams);
            default ->
                ask(
                                new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(ids)),
                                DescribeGroupsResponseData.class)
                        .groups()
                        .stream()
                        .filter(row -> row.errorCode() == 0)
                        .findFirst()
                        .map(Members::ofClassic);
        };
    }

    private <R> R ask(AbstractRequest.Builder<?> request, Class<R> type) {
        return kafka.read(user, Groups.coordinatorIn(user.image(), group.id()), request.build(), type);
    }

    private static List<Member> ofConsumers(ConsumerGroupDescribeResponseData.DescribedGroup row) {
        return Lists.transform(
                row.members(),
                member -> new Member(
                        member.memberId(),
                        member.clientId(),
                        member.clientHost(),
                        member.assignment().topicPartitions().stream()
                                .flatMap(topic -> each(topic.topicName(), topic.partitions()))
                                .toList()));
    }

    private static List<Member> ofQueue(ShareGroupDescribeResponseData.DescribedGroup row) {
        return Lists.transform(
                row.members(),
                member -> new Member(
                        member.memberId(),
                        member.clientId(),
                        member.clientHost(),
                        member.assignment().topicPartitions().stream()
                                .flatMap(topic -> each(topic.topicName(), topic.partitions()))
                                .toList()));
    }

    private static List<Member> ofStreams(StreamsGroupDescribeResponseData.DescribedGroup row) {
        Multimap<String, String> inputs = ArrayListMultimap.create();
        if (row.topology() != null && row.topology().subtopologies() != null) {
            for (StreamsGroupDescribeResponseData.Subtopology part :
                    row.topology().subtopologies()) {
                inputs.putAll(part.subtopologyId(), part.sourceTopics());
                part.repartitionSourceTopics().forEach(topic -> inputs.put(part.subtopologyId(), topic.name()));
            }
        }
        return Lists.transform(
                row.members(),
                member -> new Member(
                        member.memberId(),
                        member.clientId(),
                        member.clientHost(),
                        member.assignment().activeTasks().stream()
                                .flatMap(tasks -> inputs.get(tasks.subtopologyId()).stream()
                                        .flatMap(topic -> each(topic, tasks.partitions())))
                                .toList()));
    }

    private static List<Member> ofClassic(DescribeGroupsResponseData.DescribedGroup row) {
        boolean consumes = row.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE);
        return Lists.transform(
                row.members(),
                member -> new Member(
                        member.memberId(),
                        member.clientId(),
                        member.clientHost(),
                        consumes ? assigned(member.memberAssignment()) : List.of()));
    }

    /** The leader of the group has written these bytes, and they are empty during a rebalance. */
    private static List<TopicPartition> assigned(byte[] assignment) {
        try {
            return ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(assignment))
                    .partitions();
        } catch (KafkaException unreadable) {
            return List.of();
        }
    }

    private static Stream<TopicPartition> each(String topic, List<Integer> partitions) {
        return partitions.stream().map(partition -> new TopicPartition(topic, partition));
    }
}
