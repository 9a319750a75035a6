package io.tidemark.ecosystem;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.connect.mirror.MirrorMaker;

/**
 * MirrorMaker 2 copies a topic to a second cluster, with the offsets of a consumer group. The group reads a part here and goes on
 * over there.
 */
final class Mirror implements Program {
    private static final String TOPIC = "mirror-work";
    private static final String COPY = "here." + TOPIC;
    private static final String GROUP = "mirror-group";
    private static final int PARTITIONS = 3;

    private final String there;

    /** @param there the brokers of the second cluster */
    Mirror(String there) {
        this.there = there;
    }

    @Override
    public void run(Cluster cluster, Path work, Results results) throws Exception {
        cluster.create(TOPIC, PARTITIONS);
        Path file = work.resolve("mirror.properties");
        Arrivals copied = new Arrivals();
        Arrivals ofGroup = new Arrivals();
        try (KafkaProducer<String, Long> producer = Numbers.producer(cluster);
                var reader = consumer(there, "mirror-reader")) {
            Numbers numbers = Numbers.to(TOPIC, producer);
            reader.subscribe(List.of(COPY));
            try (Worker worker = new Worker(MirrorMaker.class, file, settings(cluster))) {
                await("the copy of the topic").atMost(Cluster.PATIENCE).until(() -> exists(COPY));
                receive(reader, copied, 100);
                readHere(cluster, ofGroup);
                cluster.killLeader(TOPIC);
                receive(reader, copied, copied.complete() + 100);
                worker.stop();
            }
            try (Worker worker = new Worker(MirrorMaker.class, file, settings(cluster))) {
                cluster.pauseCoordinator(GROUP);
                long written = numbers.stop();
                receive(reader, copied, written);
                results.held(
                        "every record of a topic is copied, in order, over a restart of MirrorMaker", copied.told());
                long here = ofGroup.complete();
                try (var consumer = consumer(there, GROUP)) {
                    consumer.subscribe(List.of(COPY));
                    receive(consumer, ofGroup, written);
                }
                results.held(
                        "a group goes on in the copy where it was, and misses nothing",
                        String.format(
                                "%,d records here, the rest there, %,d of them again",
                                here * Numbers.KEYS, ofGroup.repeated()));
                worker.stop();
            }
        }
    }

    private List<String> settings(Cluster cluster) {
        return List.of(
                "clusters=here, there",
                "plugin.discovery=service_load",
                "here.bootstrap.servers=" + cluster.bootstrap(),
                "there.bootstrap.servers=" + there,
                "here->there.enabled=true",
                "here->there.topics=" + TOPIC,
                "here->there.groups=" + GROUP,
                "there->here.enabled=false",
                "emit.heartbeats.enabled=false",
                "replication.factor=-1",
                "offset-syncs.topic.replication.factor=-1",
                "checkpoints.topic.replication.factor=-1",
                "heartbeats.topic.replication.factor=-1",
                "config.storage.replication.factor=-1",
                "offset.storage.replication.factor=-1",
                "status.storage.replication.factor=-1",
                "refresh.topics.interval.seconds=2",
                "refresh.groups.interval.seconds=2",
                "emit.checkpoints.interval.seconds=1",
                "sync.group.offsets.enabled=true",
                "sync.group.offsets.interval.seconds=1");
    }

    private static KafkaConsumer<String, Long> consumer(String bootstrap, String group) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", group, "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new LongDeserializer());
    }

    private boolean exists(String topic) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", there))) {
            return admin.listTopics().names().get().contains(topic);
        }
    }

    /** Reads until each key has the numbers below {@code end}. */
    private static void receive(KafkaConsumer<String, Long> consumer, Arrivals arrivals, long end) {
        await("the numbers below " + end)
                .pollInSameThread()
                .atMost(Cluster.PATIENCE)
                .until(() -> {
                    for (ConsumerRecord<String, Long> each : consumer.poll(Duration.ofMillis(100))) {
                        arrivals.add(each.key(), each.value());
                    }
                    return arrivals.complete() >= end;
                });
    }

    /**
     * The group's first part: it reads until the second cluster knows where it is. MirrorMaker translates only offsets that are newer
     * than the start of its task, which begins anew for a new group, so a group that stopped early might never be known there.
     */
    private void readHere(Cluster cluster, Arrivals arrivals) {
        try (var consumer = consumer(cluster.bootstrap(), GROUP);
                Admin admin = Admin.create(Map.of("bootstrap.servers", there))) {
            consumer.subscribe(List.of(TOPIC));
            await("the offsets of " + GROUP)
                    .pollInSameThread()
                    .atMost(Cluster.PATIENCE)
                    .until(() -> {
                        receive(consumer, arrivals, arrivals.complete() + 10);
                        consumer.commitSync();
                        return isKnown(admin);
                    });
        }
    }

    /** True if the second cluster has an offset of the group in each partition. */
    private static boolean isKnown(Admin admin) throws Exception {
        var offsets = admin.listConsumerGroupOffsets(GROUP)
                .partitionsToOffsetAndMetadata()
                .get();
        return offsets.size() == PARTITIONS && offsets.values().stream().allMatch(each -> each.offset() > 0);
    }
}
