import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** One step of work with transactions, with the version of Kafka's Java client on the class path; see README.md. */
public final class JavaTransactions {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private static String bootstrap;

    public static void main(String[] arguments) {
        bootstrap = arguments[1];
        switch (arguments[0]) {
            case "transact" -> transact(arguments[2]);
            case "offsets" -> offsets(arguments[2], arguments[3]);
            case "committed" -> committed(arguments[2], Integer.parseInt(arguments[3]));
            default -> throw new IllegalArgumentException(arguments[0]);
        }
    }

    private static void transact(String topic) {
        try (var producer = transactional(topic)) {
            for (int first = 0; first < 300; first += 100) {
                producer.beginTransaction();
                for (int i = first; i < first + 100; i++) {
                    producer.send(new ProducerRecord<>(topic, i % 2, null, Integer.toString(i)));
                }
                producer.flush();
                if (first == 100) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
    }

    private static void offsets(String topic, String group) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var producer = transactional(group);
                var member = consumer(group)) {
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(7)), member.groupMetadata());
            producer.commitTransaction();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(9)), member.groupMetadata());
            producer.abortTransaction();
        }
    }

    private static void committed(String topic, int count) {
        List<Integer> values = new ArrayList<>();
        try (var consumer = consumer(topic)) {
            consumer.assign(List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1)));
            consumer.seekToBeginning(consumer.assignment());
            Instant deadline = Instant.now().plus(PATIENCE);
            while (values.size() < count && Instant.now().isBefore(deadline)) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(Integer.valueOf(record.value())));
            }
        }
        if (!values.stream().sorted().toList().equals(IntStream.range(0, count).boxed().toList())) {
            throw new AssertionError("read " + values);
        }
    }

    private static KafkaProducer<String, String> transactional(String id) {
        var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", id),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private static KafkaConsumer<String, String> consumer(String group) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", bootstrap,
                        "group.id", group,
                        "enable.auto.commit", false,
                        "isolation.level", "read_committed"),
                new StringDeserializer(),
                new StringDeserializer());
    }
}
