package io.tidemark.released;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/** The steps of Kafka's clients. Their traffic makes the nodes show the metrics and fields that an idle cluster lacks. */
final class Clients implements AutoCloseable {
    private static final String TOPIC = "orders";

    private final String bootstrap;
    private final List<KafkaProducer<String, String>> open = new ArrayList<>();

    Clients(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    /** Broker 1 leads the topic, so its pages have the leader's fields. */
    Offer produceAndConsume() throws ExecutionException, InterruptedException {
        try (Admin admin = admin()) {
            Awaitility.await("three brokers")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> admin.describeCluster().nodes().get().size() == 3);
            admin.createTopics(List.of(
                            new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3)))
                                    .configs(Map.of("retention.ms", "86400000")),
                            new NewTopic("quickstart", Map.of(0, List.of(3, 2, 1)))))
                    .all()
                    .get();
        }
        produce();
        Map<String, Object> member = Map.of(
                "bootstrap.servers", bootstrap,
                "group.id", "shop",
                "group.protocol", "consumer",
                "auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            Awaitility.await("a record")
                    .atMost(Duration.ofMinutes(1))
                    .pollInSameThread()
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync();
        }
        return new Offer();
    }

    void produce() throws ExecutionException, InterruptedException {
        try (KafkaProducer<String, String> producer = producer(Map.of("bootstrap.servers", bootstrap))) {
            producer.send(new ProducerRecord<>(TOPIC, "key", "value")).get();
        }
    }

    Offer transact() throws ExecutionException, InterruptedException {
        KafkaProducer<String, String> producer = producer(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", "till", "transaction.timeout.ms", 900_000));
        open.add(producer);
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(TOPIC, "committed"));
        producer.commitTransaction();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(TOPIC, "open")).get();
        return new Offer();
    }

    /** @param kind broker or topic */
    Offer keys(String heading, String kind) throws ExecutionException, InterruptedException {
        ConfigResource resource = kind.equals("topic")
                ? new ConfigResource(ConfigResource.Type.TOPIC, TOPIC)
                : new ConfigResource(ConfigResource.Type.BROKER, "1");
        Offer offer = new Offer();
        try (Admin admin = admin()) {
            for (ConfigEntry key : admin.describeConfigs(List.of(resource))
                    .all()
                    .get()
                    .get(resource)
                    .entries()) {
                offer.add(heading, "described", List.of(key.name()));
                if (!key.isReadOnly()) {
                    offer.add(heading, "changeable", List.of(key.name()));
                }
            }
        }
        return offer;
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    @Override
    public void close() {
        open.forEach(producer -> producer.close(Duration.ZERO));
    }
}
