package io.tidemark.ecosystem;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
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
 * MirrorMaker 2 copies a topic from a second cluster exactly once, with the offsets of a consumer group. The faults hit
 * the target, which has the transactions. The group reads a part in the source and goes on in the copy.
 */
final class Mirror implements Program {
    private static final String TOPIC = "mirror-work";
    private static final String COPY = "source." + TOPIC;
    private static final String GROUP = "mirror-group";
    /** MirrorMaker's own group, and the prefix of its transactional ids. */
    private static final String WORKERS = "source-mm2";

    private static final int PARTITIONS = 3;

    private final String source;

    /** @param source the brokers of the second cluster */
    Mirror(String source) {
        this.source = source;
    }

    @Override
    public void run(Cluster cluster, Path work, Results results) throws Exception {
        try (Cluster second = new Cluster(source, List.of())) {
            second.create(TOPIC, PARTITIONS);
        }
        Path file = work.resolve("mirror.properties");
        List<String> settings = settings(cluster);
        Arrivals ofGroup = new Arrivals();
        try (KafkaProducer<String, Long> producer = Numbers.producer(source);
                Worker first = new Worker(MirrorMaker.class, file, settings)) {
            Numbers numbers = Numbers.to(TOPIC, producer);
            await("the copy of the topic")
                    .atMost(Cluster.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> cluster.partitions(COPY).size() == PARTITIONS);
            long written;
            try (CommittedReader copy = new CommittedReader(cluster, COPY)) {
                readInSource(cluster, ofGroup);
                cluster.killTransactionCoordinator(WORKERS + "-MirrorSourceConnector");
                copy.awaitAtLeast(numbers.sent());
                first.killInTransaction(cluster, COPY);
                try (Worker again = new Worker(MirrorMaker.class, file, settings)) {
                    cluster.killLeader(COPY);
                    written = numbers.stop();
                    copy.awaitAtLeast(written);
                    again.stop();
                }
                results.held(
                        "exactly-once: every record of a topic is copied once, over a kill of MirrorMaker",
                        copy.verify(written));
            }
            long inSource = ofGroup.complete();
            try (var consumer = consumer(cluster.bootstrap())) {
                consumer.subscribe(List.of(COPY));
                receive(consumer, ofGroup, written);
            }
            results.held(
                    "a group goes on in the copy where it was, and misses nothing",
                    String.format(
                            "%,d records in the source, the rest in the copy, %,d of them again",
                            inSource * Numbers.KEYS, ofGroup.repeated()));
        }
    }

    private List<String> settings(Cluster cluster) throws IOException {
        return List.of(
                "clusters=source, target",
                "plugin.discovery=service_load",
                "source.bootstrap.servers=" + source,
                "target.bootstrap.servers=" + cluster.bootstrap(),
                "source->target.enabled=true",
                "source->target.topics=" + TOPIC,
                "source->target.groups=" + GROUP,
                "target->source.enabled=false",
                "target.exactly.once.source.support=enabled",
                "source.consumer.isolation.level=read_committed",
                "dedicated.mode.enable.internal.rest=true",
                "listeners=" + Worker.freeAddress(),
                // The tasks of a killed worker wait until its session has expired.
                "target.session.timeout.ms=6000",
                "target.heartbeat.interval.ms=1000",
                "target.scheduled.rebalance.max.delay.ms=0",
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

    private static KafkaConsumer<String, Long> consumer(String bootstrap) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                GROUP,
                "auto.offset.reset",
                "earliest",
                "max.poll.records",
                10_000,
                "isolation.level",
                "read_committed");
        return new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer());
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
     * The group's first part: it reads until the target knows where it is. MirrorMaker translates only offsets that are newer
     * than the start of its task, which begins anew for a new group, so a group that stopped early might never be known there.
     */
    private void readInSource(Cluster cluster, Arrivals arrivals) {
        try (var consumer = consumer(source);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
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

    /** True if the target has an offset of the group in each partition. */
    private static boolean isKnown(Admin admin) throws Exception {
        var offsets = admin.listConsumerGroupOffsets(GROUP)
                .partitionsToOffsetAndMetadata()
                .get();
        return offsets.size() == PARTITIONS && offsets.values().stream().allMatch(each -> each.offset() > 0);
    }
}
