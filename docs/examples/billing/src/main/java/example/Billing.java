package example;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes invoices, and books them. Five usual mistakes are planted in it; {@code -Dbug=NAME} switches one on. */
public final class Billing implements AutoCloseable {
    private static final String BUG = System.getProperty("bug", "");

    private final TopicPartition invoices;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private final List<String> booked = new ArrayList<>();
    private long nextToBook;

    public Billing(String servers, String topic) {
        invoices = new TopicPartition(topic, 0);
        Map<String, Object> writing = new HashMap<>(Map.of("bootstrap.servers", servers, "acks", "all"));
        writing.put("enable.idempotence", !Set.of("no-idempotence", "no-retries", "acks-one").contains(BUG));
        if (BUG.equals("no-retries")) {
            writing.put("retries", 0);
        } else if (BUG.equals("acks-one")) {
            writing.put("acks", "1");
        }
        producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
        consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "group.id", topic, "enable.auto.commit", false, "fetch.max.wait.ms", 10),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(invoices));
        consumer.seek(invoices, 0);
    }

    /** The result fails unless the invoice is stored safely. */
    public Future<?> bill(String invoice) {
        Future<?> stored = producer.send(new ProducerRecord<>(invoices.topic(), 0, null, invoice));
        return BUG.equals("ignores-errors") ? CompletableFuture.completedFuture(null) : stored;
    }

    /** Books the new invoices, and returns all that are booked. */
    public List<String> book() {
        long end = consumer.endOffsets(List.of(invoices)).get(invoices);
        for (long from = consumer.position(invoices); from < end; from = consumer.position(invoices)) {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                if (record.offset() >= nextToBook || BUG.equals("books-twice")) {
                    booked.add(record.value());
                    nextToBook = record.offset() + 1;
                }
            }
            try {
                if (consumer.position(invoices) > from) {
                    consumer.commitSync();
                }
            } catch (KafkaException e) {
                consumer.seek(invoices, from);
            }
        }
        return booked;
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        consumer.close();
    }
}
