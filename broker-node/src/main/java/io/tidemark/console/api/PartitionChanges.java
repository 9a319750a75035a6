package io.tidemark.console.api;

import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.OffsetLookup;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.TopicState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.DeleteRecordsRequest;

/** Serves the API calls that add partitions to a topic or empty them, with Kafka's requests in the user's name. */
record PartitionChanges(KafkaCalls kafka) {
    /** @param partitions the new total, so that a repeated call adds no more */
    record Growth(int partitions) {}

    Done grow(User user, Request request) {
        String name = changeable(user, request, AclOperation.ALTER).name();
        int total = request.json(Growth.class).partitions();
        CreatePartitionsRequestData data = new CreatePartitionsRequestData().setTimeoutMs(KafkaCalls.CHANGE_MS);
        data.topics()
                .add(new CreatePartitionsTopic().setName(name).setCount(total).setAssignments(null));
        kafka.change(
                        user,
                        kafka.here(),
                        new CreatePartitionsRequest.Builder(data).build(),
                        CreatePartitionsResponseData.class)
                .results()
                .forEach(row -> KafkaCalls.check("add partitions to " + name, row.errorCode(), row.errorMessage()));
        return new Done(name + " has " + total + " partitions");
    }

    /**
     * Deletes the records below the last stable offsets, so that an open transaction stays whole. Asks all leaders
     * first, so that a partition without one changes nothing.
     */
    Done empty(User user, Request request) {
        TopicState topic = changeable(user, request, AclOperation.DELETE);
        Done.confirm(topic.name(), request.json(Done.Confirmed.class).confirm());
        OffsetLookup lookup = new OffsetLookup(kafka, user, topic, (partition, why) -> {
            throw Refusal.unavailable("nothing was deleted: " + topic.name() + "-" + partition + ": " + why);
        });
        Map<Integer, Long> ends = lookup.ends(Placement.numbers(topic), IsolationLevel.READ_UNCOMMITTED);
        Map<Integer, Long> stable = lookup.ends(ends.keySet(), IsolationLevel.READ_COMMITTED);
        Map<Integer, DeleteRecordsTopic> byLeader = new TreeMap<>();
        stable.forEach((partition, offset) -> byLeader.computeIfAbsent(
                        topic.partition(partition).leader(), leader -> new DeleteRecordsTopic().setName(topic.name()))
                .partitions()
                .add(new DeleteRecordsPartition().setPartitionIndex(partition).setOffset(offset)));
        try {
            byLeader.forEach((leader, led) -> trim(user, leader, led));
        } catch (Refusal e) {
            throw e.status() == 400
                    ? e
                    : new Refusal(e.status(), e.getMessage() + "; other partitions may be empty already");
        }
        boolean open = ends.keySet().stream().anyMatch(partition -> stable.get(partition) < ends.get(partition));
        return new Done(
                "emptied the topic " + topic.name() + (open ? " up to the first record of an open transaction" : ""));
    }

    private void trim(User user, int leader, DeleteRecordsTopic led) {
        DeleteRecordsRequestData data =
                new DeleteRecordsRequestData().setTopics(List.of(led)).setTimeoutMs(KafkaCalls.CHANGE_MS);
        DeleteRecordsResponseData response = kafka.change(
                user, leader, new DeleteRecordsRequest.Builder(data).build(), DeleteRecordsResponseData.class);
        for (DeleteRecordsPartitionResult row :
                response.topics().find(led.name()).partitions()) {
            if (row.errorCode() == Errors.POLICY_VIOLATION.code()) {
                throw Refusal.badInput(
                        "cannot empty " + led.name()
                                + ": its cleanup.policy lacks 'delete', it has deletion.protection=true, or it belongs to a mirror");
            }
            KafkaCalls.check("empty " + led.name() + "-" + row.partitionIndex(), row.errorCode(), null);
        }
    }

    private static TopicState changeable(User user, Request request, AclOperation operation) {
        TopicState topic = user.needTopic(operation, request.path().get(1));
        if (Topic.isInternal(topic.name())) {
            throw Refusal.badInput(
                    topic.name() + " holds the state of all groups or transactions, which this would lose");
        }
        return topic;
    }
}
