package io.tidemark.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.common.defaults.RecordLoss;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.KafkaIds;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * Serves the API calls that create or delete a topic, or write one record. Each becomes a Kafka request in the user's
 * name, so the usual ACLs and quotas apply.
 */
record TopicChanges(KafkaCalls kafka) {
    /** A string of the protocol has 32 KB at most, and an error message may repeat several texts. */
    private static final int LONGEST_TEXT = 10_000;

    private static final String MAY_BE_WRITTEN =
            "; the record may have been written, so look for it before you write it again";

    /** A number that is null has the cluster's default. */
    record NewTopic(String name, Integer partitions, Short replicas, Map<String, String> settings) {}

    /**
     * Without a partition, the key chooses one as in Kafka's Java producer.
     *
     * @param confirm repeats the topic's name, for a tombstone in a compacted topic
     */
    record NewRecord(Integer partition, String key, String value, Map<String, String> headers, String confirm) {}

    record Written(int partition, String offset) {}

    Done create(User user, Request request) {
        NewTopic wanted = request.json(NewTopic.class);
        if (wanted.name() == null) {
            throw Refusal.badInput("the topic needs a name");
        }
        CreatableTopic topic = new CreatableTopic()
                .setName(fitting(wanted.name()))
                .setNumPartitions(Objects.requireNonNullElse(wanted.partitions(), -1))
                .setReplicationFactor(Objects.requireNonNullElse(wanted.replicas(), (short) -1));
        orEmpty(wanted.settings())
                .forEach((key, value) -> topic.configs()
                        .add(new CreatableTopicConfig()
                                .setName(fitting(key))
                                .setValue(SettingsApi.stored(key, value))));
        CreateTopicsRequestData data = new CreateTopicsRequestData().setTimeoutMs(KafkaCalls.CHANGE_MS);
        data.topics().add(topic);
        kafka.change(user, kafka.here(), new CreateTopicsRequest.Builder(data).build(), CreateTopicsResponseData.class)
                .topics()
                .forEach(row -> KafkaCalls.check(
                        "create the topic " + row.name(),
                        "the right Create on it, or on the cluster",
                        row.errorCode(),
                        row.errorMessage()));
        return new Done("created the topic " + wanted.name());
    }

    Done delete(User user, Request request) {
        String name = request.path().get(1);
        if (Topic.isInternal(name)) {
            throw Refusal.badInput(
                    name + " holds the state of all groups or transactions; delete single groups instead");
        }
        Done.confirm(name, request.json(Done.Confirmed.class).confirm());
        DeleteTopicsRequestData data = new DeleteTopicsRequestData()
                .setTopicNames(List.of(fitting(name)))
                .setTimeoutMs(KafkaCalls.CHANGE_MS);
        kafka.change(user, kafka.here(), new DeleteTopicsRequest.Builder(data).build(), DeleteTopicsResponseData.class)
                .responses()
                .forEach(row -> KafkaCalls.check(
                        "delete the topic " + name, "the right Delete on it", row.errorCode(), row.errorMessage()));
        return new Done("deleted the topic " + name);
    }

    Written write(User user, Request request) {
        TopicState topic = user.needTopic(AclOperation.WRITE, request.path().get(1));
        NewRecord wanted = request.json(NewRecord.class);
        boolean tombstone = wanted.key() != null && wanted.value() == null && !Topic.isInternal(topic.name());
        if (tombstone && RecordLoss.compacts(new SettingsApi(kafka).current(user, request))) {
            Done.confirm(topic.name(), wanted.confirm());
        }
        byte[] key = bytes(wanted.key());
        int hash = key == null ? ThreadLocalRandom.current().nextInt() : Utils.murmur2(key);
        int partition = Objects.requireNonNullElse(
                wanted.partition(), Utils.toPositive(hash) % topic.partitions().size());
        PartitionState state = Placement.find(topic, partition);
        String deed = "write to " + topic.name() + "-" + partition;
        if (!state.hasLeader()) {
            throw Refusal.unavailable("cannot " + deed + ": it has no leader");
        }
        Header[] headers = orEmpty(wanted.headers()).entrySet().stream()
                .map(header -> new RecordHeader(header.getKey(), bytes(header.getValue())))
                .toArray(Header[]::new);
        MemoryRecords batch = MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(System.currentTimeMillis(), key, bytes(wanted.value()), headers));
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(KafkaCalls.CHANGE_MS);
        data.topicData()
                .add(new TopicProduceData()
                        .setTopicId(KafkaIds.uuid(topic.id()))
                        .setPartitionData(List.of(
                                new PartitionProduceData().setIndex(partition).setRecords(batch))));
        PartitionProduceResponse row = produce(user, state.leader(), data);
        Errors error = Errors.forCode(row.errorCode());
        // Only this retriable error is certain to come before the append.
        if (error.exception() instanceof RetriableException && error != Errors.NOT_ENOUGH_REPLICAS) {
            throw Refusal.unavailable(topic.name() + "-" + partition + " has not confirmed the record ("
                    + KafkaCalls.words(error) + ")" + MAY_BE_WRITTEN);
        }
        KafkaCalls.check(
                deed,
                row.errorCode(),
                row.recordErrors().isEmpty()
                        ? row.errorMessage()
                        : row.recordErrors().get(0).batchIndexErrorMessage());
        return new Written(partition, Long.toString(row.baseOffset()));
    }

    private PartitionProduceResponse produce(User user, int leader, ProduceRequestData data) {
        return kafka.change(
                        user, leader, ProduceRequest.builder(data).build(), ProduceResponseData.class, MAY_BE_WRITTEN)
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
    }

    /** Throws a Refusal if Kafka's protocol cannot carry the text. */
    static String fitting(String text) {
        if (text != null && bytes(text).length > LONGEST_TEXT) {
            throw Refusal.badInput("a name or a setting is longer than " + LONGEST_TEXT + " bytes");
        }
        return text;
    }

    private static Map<String, String> orEmpty(Map<String, String> given) {
        return given == null ? Map.of() : given;
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }
}
