package io.tidemark.common.client.groups;

import com.google.common.base.Strings;
import io.tidemark.common.client.groups.GroupReading.Offset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * Asks one coordinator for all offsets of some groups, which are all share groups or none.
 *
 * @param stable true to get UNSTABLE_OFFSET_COMMIT for an offset that a transaction is about to change
 */
record OffsetRequest(List<String> groups, boolean share, boolean stable) {
    /** An offset in a topic that is gone, or closed to this user, is as good as none. */
    private static final Set<Errors> ABSENT =
            Set.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_ID, Errors.TOPIC_AUTHORIZATION_FAILED);

    AbstractRequest.Builder<?> builder() {
        return share
                ? new DescribeShareGroupOffsetsRequest.Builder(new DescribeShareGroupOffsetsRequestData()
                        .setGroups(groups.stream()
                                .map(id -> new DescribeShareGroupOffsetsRequestGroup()
                                        .setGroupId(id)
                                        .setTopics(null))
                                .toList()))
                : OffsetFetchRequest.Builder.forTopicNames(
                        new OffsetFetchRequestData()
                                .setRequireStable(stable)
                                .setGroups(groups.stream()
                                        .map(id -> new OffsetFetchRequestGroup()
                                                .setGroupId(id)
                                                .setTopics(null))
                                        .toList()),
                        false);
    }

    /** Returns the offsets of one of the groups; none if it is deleted. Throws the ApiException of another error. */
    static List<Offset> offsetsIn(AbstractResponse response, String group) {
        // After a failed write, Kafka's coordinator lists some offsets twice.
        Map<TopicPartition, Offset> found = new LinkedHashMap<>();
        (response instanceof OffsetFetchResponse fetched
                        ? committed(fetched, group)
                        : starts((DescribeShareGroupOffsetsResponse) response, group))
                .filter(one -> one.error() == Errors.NONE ? one.offset() >= 0 : !ABSENT.contains(one.error()))
                .forEach(one -> found.put(one.partition(), one));
        return List.copyOf(found.values());
    }

    private static Stream<Offset> committed(OffsetFetchResponse response, String id) {
        var group = response.data().groups().isEmpty()
                ? response.group(id)
                : named(response.data().groups().stream()
                        .filter(one -> one.groupId().equals(id)));
        check(group.errorCode());
        return group.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(row -> new Offset(
                                new TopicPartition(topic.name(), row.partitionIndex()),
                                row.committedOffset(),
                                row.committedLeaderEpoch(),
                                Strings.nullToEmpty(row.metadata()),
                                -1,
                                Errors.forCode(row.errorCode()))));
    }

    private static Stream<Offset> starts(DescribeShareGroupOffsetsResponse response, String id) {
        var group = named(
                response.data().groups().stream().filter(one -> one.groupId().equals(id)));
        check(group.errorCode());
        return group.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(row -> new Offset(
                                new TopicPartition(topic.topicName(), row.partitionIndex()),
                                row.startOffset(),
                                -1,
                                "",
                                row.lag(),
                                Errors.forCode(row.errorCode()))));
    }

    private static <T> T named(Stream<T> rows) {
        return rows.findFirst().orElseThrow(Errors.UNKNOWN_SERVER_ERROR::exception);
    }

    private static void check(short errorCode) {
        if (errorCode != Errors.GROUP_ID_NOT_FOUND.code()) {
            Errors.forCode(errorCode).maybeThrow();
        }
    }
}
