package io.tidemark.drill.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.TimedAdmin;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.Step;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.ClientSettings;
import io.tidemark.node.OwnAdmin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Carries out the drill steps that run the balancer or restore a deleted topic. It also prepares work for the balancer:
 * brokers that join later, and a topic of filler records (ballast) to move.
 */
record Tending(DrillCluster cluster, Admins admins) {
    private static final int LIMIT_S = 600;
    static final String BALLAST = "drill.ballast";
    private static final int BALLAST_PARTITIONS = 30;
    private static final int RECORD_BYTES = 10_000;

    /** Faster writes could make a follower leave an ISR, which no step would explain. */
    private static final double RECORDS_PER_SECOND = 2_000;

    /** These come at a quarter of the rate, while cold brokers create the logs. The others wait for their acks. */
    private static final int FIRST_RECORDS = 1_500;

    /** Takes the brokers that join later out of the new cluster. Returns the addresses of the others. */
    String prepare(List<Step> steps) {
        Set<String> joining = steps.stream()
                .filter(step -> step.action() == Action.JOIN)
                .flatMap(step -> step.nodeWords().stream())
                .collect(Collectors.toSet());
        if (joining.isEmpty()) {
            return cluster.bootstrap();
        }
        for (String word : joining) {
            int id = Integer.parseInt(word);
            cluster.end(id, "TERM");
            admins.ask(admin -> admin.unregisterBroker(id).all());
        }
        return admins.ask(admin -> admin.describeCluster().nodes()).stream()
                .filter(node -> !joining.contains(node.idString()))
                .map(node -> node.host() + ":" + node.port())
                .collect(Collectors.joining(","));
    }

    void ballast(Step step) {
        ballast(
                cluster.bootstrap(),
                step.number("mb"),
                step.arguments().containsKey("partitions") ? (int) step.number("partitions") : BALLAST_PARTITIONS);
    }

    /** Creates groups without members, each with the offset 0 in the topic's first partition. */
    static void idleGroups(String bootstrap, int count, String topic) {
        Map<TopicPartition, OffsetAndMetadata> start = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0));
        try (TimedAdmin admin =
                new TimedAdmin(ClientSettings.withLogin(Map.of("bootstrap.servers", bootstrap)), LIMIT_S)) {
            for (int number = 0; number < count; number++) {
                String group = "drill.idle-" + number;
                admin.ask(kafka -> kafka.alterConsumerGroupOffsets(group, start).all());
            }
        }
    }

    static void ballast(String bootstrap, long megabytes, int partitions) {
        Map<String, Object> settings = ClientSettings.withLogin(Map.of("bootstrap.servers", bootstrap));
        try (TimedAdmin admin = new TimedAdmin(settings, LIMIT_S)) {
            admin.create(new NewTopic(BALLAST, Optional.of(partitions), Optional.empty()));
        }
        settings.put("batch.size", 10 * RECORD_BYTES);
        // A Kafka that is still creating a partition may refuse its first batch, take the second, and never take the
        // first.
        settings.put("max.in.flight.requests.per.connection", 1);
        RateLimiter pace = RateLimiter.create(RECORDS_PER_SECOND / 4);
        AtomicReference<Exception> failed = new AtomicReference<>();
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            byte[] value = new byte[RECORD_BYTES];
            for (long n = 0; n < megabytes * 1_000_000 / RECORD_BYTES; n++) {
                if (n == FIRST_RECORDS) {
                    producer.flush();
                    pace.setRate(RECORDS_PER_SECOND);
                }
                pace.acquire();
                producer.send(
                        new ProducerRecord<>(BALLAST, (int) (n / 10 % partitions), null, value),
                        (written, failure) -> failed.compareAndSet(null, failure));
            }
        }
        if (failed.get() != null) {
            throw new DrillException("cannot write the ballast: " + failed.get(), failed.get());
        }
    }

    /** Ends in the mode advise, so that the repairs at the end of the drill move nothing. Returns the outcome in words. */
    String balance(Runnable whileWaiting) {
        admins.ask(admin -> new OwnAdmin(admin).order(OwnResource.BALANCE, OwnResource.UNPIN, ""));
        admins.ask(admin -> new OwnAdmin(admin).setForCluster(BalanceSettings.MODE, "on"));
        RateLimiter looks = RateLimiter.create(1);
        Waiting.until("the balancer to fill all live brokers and to empty the others", LIMIT_S, () -> {
            whileWaiting.run();
            return looks.tryAcquire() && isDone();
        });
        admins.ask(admin -> new OwnAdmin(admin).setForCluster(BalanceSettings.MODE, "advise"));
        JsonNode brokers = describe(OwnResource.BALANCE).path("brokers");
        return "the brokers have " + brokers.findValuesAsText("replicas") + " replicas and "
                + brokers.findValuesAsText("leaders") + " leaders";
    }

    private boolean isDone() {
        try {
            JsonNode report = describe(OwnResource.BALANCE);
            return report.path("moves").isEmpty()
                    && Streams.stream(report.path("brokers"))
                            .allMatch(broker -> broker.path("present").asBoolean()
                                    == (broker.path("replicas").asInt() > 0));
        } catch (DrillException e) {
            // The next request goes to another broker.
            return false;
        }
    }

    void restore(String topic) {
        JsonNode deleted = Streams.stream(describe(OwnResource.DELETED))
                .filter(one -> one.path("name").asText().equals(topic))
                .findFirst()
                .orElseThrow(() -> new DrillException("the cluster keeps no deleted topic " + topic));
        admins.ask(admin -> new OwnAdmin(admin)
                .order(
                        OwnResource.DELETED,
                        OwnResource.RESTORE,
                        deleted.path("id").asText() + " " + topic));
    }

    private JsonNode describe(String resource) {
        return Tool.json(admins.ask(admin -> new OwnAdmin(admin).describe(resource)));
    }
}
