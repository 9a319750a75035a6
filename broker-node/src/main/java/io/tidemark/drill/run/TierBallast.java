package io.tidemark.drill.run;

import com.google.common.collect.Iterators;
import io.tidemark.drill.Answers;
import io.tidemark.drill.plan.TierPlan;
import io.tidemark.node.ClientSettings;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A tiered topic with many partitions and few records. It keeps the uploads busy, and queues them up in an outage. */
final class TierBallast {
    static final String TOPIC = "drill.tiered";

    private final TierPlan plan;
    private final List<TopicPartition> partitions;
    private final KafkaProducer<byte[], byte[]> producer;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private Future<?> writing;

    TierBallast(String bootstrap, TierPlan plan) {
        this.plan = plan;
        partitions = IntStream.range(0, plan.ballastPartitions())
                .mapToObj(number -> new TopicPartition(TOPIC, number))
                .toList();
        producer = new KafkaProducer<>(
                ClientSettings.withLogin(Map.of("bootstrap.servers", bootstrap, "batch.size", 2_048)),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    List<TopicPartition> partitions() {
        return partitions;
    }

    /** Creates the topic, and gives each partition a record that only the store has. Then it writes at its rate. */
    void start(TieredTopics topics) {
        NewTopic topic =
                new NewTopic(TOPIC, Optional.of(partitions.size()), Optional.empty()).configs(TieredTopics.COLD);
        topics.create(topic);
        partitions.stream().map(this::send).toList().forEach(ack -> Answers.within(TieredTopics.LIMIT_S, ack));
        topics.awaitCold(partitions);
        if (plan.ballastRate() > 0) {
            Iterator<TopicPartition> turns = Iterators.cycle(partitions);
            writing = timer.scheduleAtFixedRate(
                    () -> send(turns.next()), 0, 1_000_000 / plan.ballastRate(), TimeUnit.MICROSECONDS);
        }
    }

    private Future<RecordMetadata> send(TopicPartition partition) {
        return producer.send(new ProducerRecord<>(TOPIC, partition.partition(), null, new byte[1_000]));
    }

    /** Throws DrillException if the writing has failed before. */
    void stop() {
        if (writing != null && !writing.cancel(false)) {
            Answers.within(0, writing);
        }
        timer.shutdown();
        producer.close(Duration.ofSeconds(TieredTopics.LIMIT_S));
    }
}
