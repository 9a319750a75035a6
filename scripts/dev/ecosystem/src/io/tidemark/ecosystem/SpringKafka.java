package io.tidemark.ecosystem;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/**
 * A Spring application: a template writes, a listener in three threads reads. The listener throws once for some records, which the
 * error handler then has to bring again before any later one of their partition, and always for one, which goes to the
 * dead-letter topic. Between two runs the application changes from classic groups to the new protocol.
 */
final class SpringKafka implements Program {
    private static final String TOPIC = "spring-work";
    private static final String DEAD_LETTERS = TOPIC + "-dlt";
    private static final String GROUP = "spring-group";
    private static final String POISON = "poison";

    @Override
    public void run(Cluster cluster, Path work, Results results) throws Exception {
        cluster.create(TOPIC, 3);
        cluster.create(DEAD_LETTERS, 3);
        Listener listener = new Listener();
        long written;
        try (var application = start(cluster, listener, "classic")) {
            KafkaTemplate<String, Long> template = template(application);
            Numbers numbers = new Numbers(0, (key, value) -> template.send(TOPIC, key, value));
            template.send(TOPIC, POISON, 0L).get();
            cluster.killLeader(TOPIC);
            cluster.pauseCoordinator(GROUP);
            written = numbers.stop();
            listener.arrivals.awaitAll(written);
            await("the dead letter").atMost(Cluster.PATIENCE).until(() -> listener.deadLetters.contains(POISON));
        }
        results.held("a listener receives every record, in order", listener.arrivals.told());
        results.held(
                "records whose listener failed come again, before later ones", listener.rejected.size() + " records");
        results.held("a record that always fails goes to the dead-letter topic", "1 record");
        long repeated = listener.arrivals.repeated();
        try (var application = start(cluster, listener, "consumer")) {
            KafkaTemplate<String, Long> template = template(application);
            Numbers numbers = new Numbers(written, (key, value) -> template.send(TOPIC, key, value));
            listener.arrivals.awaitAtLeast(written + 100);
            listener.arrivals.awaitAll(numbers.stop());
        }
        if (listener.arrivals.repeated() != repeated) {
            throw new IllegalStateException("records came again after an orderly restart");
        }
        results.held("offsets are kept over a restart, which changes to group.protocol=consumer", "no record again");
    }

    private static AnnotationConfigApplicationContext start(Cluster cluster, Listener listener, String protocol) {
        var application = new AnnotationConfigApplicationContext();
        application.registerBean(Listener.class, () -> listener);
        application.registerBean(Application.class, () -> new Application(cluster.bootstrap(), protocol));
        application.refresh();
        return application;
    }

    @SuppressWarnings("unchecked")
    private static KafkaTemplate<String, Long> template(AnnotationConfigApplicationContext application) {
        return application.getBean(KafkaTemplate.class);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableKafka
    static class Application {
        private final String bootstrap;
        private final String protocol;

        Application(String bootstrap, String protocol) {
            this.bootstrap = bootstrap;
            this.protocol = protocol;
        }

        @Bean
        KafkaTemplate<String, Long> template() {
            return new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(
                    Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new LongSerializer()));
        }

        @Bean
        ConcurrentKafkaListenerContainerFactory<String, Long> kafkaListenerContainerFactory(
                KafkaTemplate<String, Long> template) {
            var factory = new ConcurrentKafkaListenerContainerFactory<String, Long>();
            factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(
                    Map.of("bootstrap.servers", bootstrap, "group.protocol", protocol, "auto.offset.reset", "earliest"),
                    new StringDeserializer(),
                    new LongDeserializer()));
            factory.setConcurrency(3);
            factory.setCommonErrorHandler(
                    new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template), new FixedBackOff(0, 2)));
            return factory;
        }
    }

    static class Listener {
        final Arrivals arrivals = new Arrivals();
        final Set<String> rejected = ConcurrentHashMap.newKeySet();
        final Set<String> deadLetters = ConcurrentHashMap.newKeySet();

        /** A record that came after one that was rejected, and before it came again, would be a gap in the arrivals. */
        @KafkaListener(topics = TOPIC, groupId = GROUP)
        void receive(ConsumerRecord<String, Long> record) {
            if (record.key().equals(POISON)) {
                throw new IllegalArgumentException("this record is never accepted");
            }
            if (record.value() % 100 == 50 && rejected.add(record.key() + " " + record.value())) {
                throw new IllegalArgumentException("this record is not accepted at first");
            }
            arrivals.add(record.key(), record.value());
        }

        @KafkaListener(topics = DEAD_LETTERS, groupId = GROUP + "-dlt")
        void receiveDeadLetter(ConsumerRecord<String, Long> record) {
            deadLetters.add(record.key());
        }
    }
}
