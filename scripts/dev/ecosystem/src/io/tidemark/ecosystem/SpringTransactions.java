package io.tidemark.ecosystem;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.BatchMessageListener;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.transaction.KafkaTransactionManager;

/**
 * A Spring listener copies a topic, each batch with its offsets in one transaction. It throws after it has written
 * every tenth batch, which Spring then has to abort and to bring again.
 */
final class SpringTransactions implements Program {
    private static final String INPUT = "spring-input";
    private static final String OUTPUT = "spring-output";
    private static final String NAME = "spring-copier";

    private final AtomicInteger batches = new AtomicInteger();

    @Override
    public void run(Cluster cluster, Path work, Results results) throws Exception {
        cluster.create(INPUT, 3);
        cluster.create(OUTPUT, 3);
        var container = container(cluster);
        try (KafkaProducer<String, Long> producer = Numbers.producer(cluster);
                CommittedReader output = new CommittedReader(cluster, OUTPUT)) {
            Numbers numbers = Numbers.to(INPUT, producer);
            container.start();
            output.awaitAtLeast(100);
            cluster.killTransactionCoordinator(NAME);
            long written = numbers.stop();
            output.awaitAtLeast(written);
            container.stop();
            results.held(
                    "transactions: a listener that often throws copies every record exactly once",
                    output.verify(written));
        }
    }

    private KafkaMessageListenerContainer<String, Long> container(Cluster cluster) {
        var producers = new DefaultKafkaProducerFactory<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new LongSerializer());
        producers.setTransactionIdPrefix(NAME);
        var consumers = new DefaultKafkaConsumerFactory<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", NAME, "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new LongDeserializer());
        var template = new KafkaTemplate<>(producers);
        var properties = new ContainerProperties(INPUT);
        properties.setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producers));
        properties.setMessageListener((BatchMessageListener<String, Long>) batch -> copy(batch, template));
        return new KafkaMessageListenerContainer<>(consumers, properties);
    }

    private void copy(List<ConsumerRecord<String, Long>> batch, KafkaTemplate<String, Long> template) {
        batch.forEach(each -> template.send(OUTPUT, each.key(), each.value()));
        if (batches.getAndIncrement() % 10 == 0) {
            template.flush();
            throw new IllegalArgumentException("this batch is not accepted at first");
        }
    }
}
