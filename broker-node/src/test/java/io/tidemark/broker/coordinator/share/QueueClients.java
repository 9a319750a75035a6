package io.tidemark.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.server.BrokerCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Drives Kafka's clients in tests of queues. A queue is a topic with a share group of the same name. */
public record QueueClients(Admin admin, Map<String, Object> connection) {
    static final Map<String, Object> EXPLICIT = Map.of("share.acknowledgement.mode", "explicit");
    static final Map<String, Object> ONE_BY_ONE = Map.of(
            "share.acknowledgement.mode", "explicit", "share.acquire.mode", "record_limit", "max.poll.records", 1);
    public static final Duration POLL = Duration.ofMillis(50);

    /** A group that has offsets gives its members their partitions with the first heartbeat. -1 stands for no offset. */
    public void seek(String queue, long offset) {
        seek(queue, new TopicPartition(queue, 0), offset);
    }

    public void seek(String group, TopicPartition partition, long offset) {
        await().atMost(BrokerCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> admin.alterShareGroupOffsets(group, Map.of(partition, offset))
                        .all()
                        .get());
    }

    /** Returns null if the group has no start offset. */
    public SharePartitionOffsetInfo stored(String queue) throws Exception {
        return admin.listShareGroupOffsets(Map.of(queue, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(queue)
                .get()
                .get(new TopicPartition(queue, 0));
    }

    public void awaitStart(String queue, long offset) {
        await().atMost(BrokerCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(stored(queue).startOffset()).isEqualTo(offset));
    }

    public void set(ConfigResource.Type type, String name, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(type, name),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private Map<String, Object> with(Map<String, Object> keys) {
        Map<String, Object> all = new HashMap<>(connection);
        all.putAll(keys);
        return all;
    }

    public KafkaProducer<String, String> producer(Map<String, Object> keys) {
        return new KafkaProducer<>(with(keys), new StringSerializer(), new StringSerializer());
    }

    /** Writes full batches. Each value is its own key, unless it is long. */
    public void write(String queue, List<String> values) {
        try (KafkaProducer<String, String> producer = producer(Map.of("linger.ms", 1_000))) {
            values.forEach(
                    value -> producer.send(new ProducerRecord<>(queue, 0, value.length() < 100 ? value : null, value)));
        }
    }

    public static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    public KafkaShareConsumer<String, String> member(String queue, Map<String, Object> keys) {
        Map<String, Object> all = with(keys);
        all.put("group.id", queue);
        KafkaShareConsumer<String, String> member =
                new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of(queue));
        return member;
    }

    /** Polls until the member has got at least so many records. */
    public static List<ConsumerRecord<String, String>> take(KafkaShareConsumer<String, String> member, int count) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        await().atMost(BrokerCluster.PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    member.poll(POLL).forEach(records::add);
                    return records.size() >= count;
                });
        return records;
    }

    public static void commit(KafkaShareConsumer<String, String> member) {
        assertThat(member.commitSync().values()).isNotEmpty().allMatch(Optional::isEmpty);
    }

    /** Lets a new member accept so many records. */
    public List<ConsumerRecord<String, String>> workOff(String queue, int count) {
        try (KafkaShareConsumer<String, String> member = member(queue, Map.of())) {
            List<ConsumerRecord<String, String>> records = take(member, count);
            commit(member);
            return records;
        }
    }

    public static List<String> values(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(ConsumerRecord::value).toList();
    }
}
