package io.tidemark.server;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's Java clients for tests of transactions. Closes all clients that it has made. */
public final class TransactionClients implements AutoCloseable {
    private final BrokerCluster cluster;
    private final Admin admin;
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();

    public TransactionClients(BrokerCluster cluster) {
        this.cluster = cluster;
        this.admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    public Admin admin() {
        return admin;
    }

    /** Creates a topic, and waits until all brokers know it and its leaders serve it. */
    public void create(NewTopic topic) throws Exception {
        admin.createTopics(List.of(topic)).all().get();
        cluster.awaitSameMetadata();
        await().atMost(BrokerCluster.PATIENCE).ignoreExceptions().until(() -> read(topic.name()) != null);
    }

    /** Returns a producer after its {@code initTransactions}. */
    public KafkaProducer<String, String> producer(String id) {
        return producer(id, 60_000);
    }

    public KafkaProducer<String, String> producer(String id, int timeoutMs) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.bootstrap(),
                        "transactional.id",
                        id,
                        "transaction.timeout.ms",
                        timeoutMs,
                        "linger.ms",
                        0),
                new StringSerializer(),
                new StringSerializer());
        producers.add(producer);
        producer.initTransactions();
        return producer;
    }

    /** Begins a transaction, and writes the value to the first partitions of the topic. */
    static void begin(KafkaProducer<String, String> producer, String topic, int partitions, String value)
            throws Exception {
        producer.beginTransaction();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            sent.add(producer.send(new ProducerRecord<>(topic, partition, value, value)));
        }
        for (Future<RecordMetadata> one : sent) {
            one.get();
        }
    }

    public KafkaConsumer<String, String> consumer(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                false,
                "fetch.max.wait.ms",
                10));
        settings.putAll(own);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /** Returns the values that read_committed sees now, partition after partition. */
    public List<String> read(String topic) {
        try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
            List<String> values = new ArrayList<>();
            for (int number = 0;
                    number < cluster.image().topic(topic).partitions().size();
                    number++) {
                List<TopicPartition> partition = List.of(new TopicPartition(topic, number));
                consumer.assign(partition);
                consumer.seekToBeginning(partition);
                long end = consumer.endOffsets(partition).get(partition.get(0));
                while (consumer.position(partition.get(0)) < end) {
                    consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(record.value()));
                }
            }
            return values;
        }
    }

    TransactionDescription describe(String id) throws Exception {
        return admin.describeTransactions(List.of(id)).description(id).get();
    }

    void awaitState(String id, TransactionState state) {
        await(id + " is " + state)
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> describe(id).state() == state);
    }

    @Override
    public void close() {
        producers.forEach(producer -> producer.close(Duration.ZERO));
        admin.close(Duration.ZERO);
    }
}
