package io.tidemark.drill.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Futures;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Fills a cluster with topics, groups and ACLs for {@link InterfacesMain}. Each item follows from the seed and its number
 * alone, so a small cluster can grow into a large one.
 */
record Population(long seed) {
    private static final List<String> WORDS = List.of(
            "orders", "payments", "audit", "search", "stock", "clicks", "mail", "billing", "users", "prices", "fraud");

    private static final int RECORDS_OF_A_TOPIC = 4;

    /** So many items are made together. */
    private static final int STEP = 500;

    private SplittableRandom randomOf(String kind, int item) {
        return new SplittableRandom(seed * 1_000_003 + kind.hashCode() * 31L + item);
    }

    private static String word(SplittableRandom random) {
        return WORDS.get(random.nextInt(WORDS.size()));
    }

    String topic(int item) {
        SplittableRandom random = randomOf("topic", item);
        return word(random) + "." + word(random) + "." + item;
    }

    String group(int item) {
        return word(randomOf("group", item)) + "-reader-" + item;
    }

    static <T> List<T> first(int count, IntFunction<T> item) {
        return IntStream.range(0, count).mapToObj(item).toList();
    }

    /** Adds the items that the cluster lacks, until it has so many of each kind. */
    void grow(Admin admin, String bootstrap, int size) {
        Set<String> present = Futures.getUnchecked(admin.listTopics().names());
        List<Integer> missing = IntStream.range(0, size)
                .filter(item -> !present.contains(topic(item)))
                .boxed()
                .toList();
        for (List<Integer> step : Lists.partition(missing, STEP)) {
            Futures.getUnchecked(admin.createTopics(
                            Lists.transform(step, item -> new NewTopic(topic(item), 1, (short) 3)))
                    .all());
            Futures.getUnchecked(
                    admin.createAcls(Lists.transform(step, this::acl)).all());
            write(bootstrap, step);
            awaitAll(step.stream()
                    .map(item -> admin.alterConsumerGroupOffsets(group(item), offsets(item))
                            .all())
                    .toList());
        }
    }

    private static void awaitAll(List<? extends Future<?>> answers) {
        answers.forEach(Futures::getUnchecked);
    }

    private AclBinding acl(int item) {
        SplittableRandom random = randomOf("acl", item);
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.TOPIC,
                        topic(item),
                        random.nextInt(10) == 0 ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        "User:" + word(random) + random.nextInt(item / 10 + 1),
                        "*",
                        random.nextBoolean() ? AclOperation.READ : AclOperation.WRITE,
                        AclPermissionType.ALLOW));
    }

    /** A group reads up to three topics, and is behind in most of them. */
    private Map<TopicPartition, OffsetAndMetadata> offsets(int item) {
        SplittableRandom random = randomOf("offsets", item);
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            offsets.put(
                    new TopicPartition(topic(random.nextInt(item + 1)), 0),
                    new OffsetAndMetadata(random.nextInt(RECORDS_OF_A_TOPIC + 1)));
        }
        return offsets;
    }

    private void write(String bootstrap, List<Integer> items) {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer())) {
            awaitAll(items.stream()
                    .flatMap(item -> {
                        SplittableRandom random = randomOf("records", item);
                        return IntStream.range(0, RECORDS_OF_A_TOPIC)
                                .mapToObj(_ -> producer.send(new ProducerRecord<>(
                                        topic(item), line(random).getBytes(UTF_8))));
                    })
                    .toList());
        }
    }

    /** One line in ten has a character beyond ASCII. */
    private static String line(SplittableRandom random) {
        return "{\"id\":" + random.nextInt(1 << 30) + ",\"from\":\"" + word(random) + "\",\"to\":\"" + word(random)
                + (random.nextInt(10) == 0 ? " \u00fc" : "") + "\"}";
    }

    void writeLines(Path file, long count) throws IOException {
        SplittableRandom random = randomOf("lines", 0);
        try (Writer out = Files.newBufferedWriter(file)) {
            for (long i = 0; i < count; i++) {
                out.append(line(random)).append('\n');
            }
        }
    }
}
