package io.tidemark.drill.soak.clients;

import io.tidemark.drill.Waiting;
import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.Lane;
import io.tidemark.drill.soak.SoakTopic;
import io.tidemark.drill.soak.SoakTopic.Keeping;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.OwnAdmin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Lets topics and groups come and go. Each stint creates a topic, fills it, lets a new group read it, reads it again,
 * and deletes it. About half of the topics are deleted and restored before the second reading, and half of the groups are
 * left to expire.
 *
 * @param diskWasFullSince a full disk allows the controller to purge deleted topics early
 * @param restores counts the topics that were brought back
 */
record PassingTopics(Breaches breaches, LongPredicate diskWasFullSince, LongAdder topics, LongAdder restores) {
    private static final int LONGEST_NAME = 249;
    private static final int RECORDS = 300;

    /** Long enough for a segment to close, and for a tiered one to leave the disks. */
    private static final int LIFE_S = 20;

    /** The topic's undo.retention.ms. It outlasts every storm. */
    private static final long UNDO_MS = 90_000;

    void run(Stint stint) {
        String name = stint.id()
                + (stint.onceIn(4) ? "x".repeat(LONGEST_NAME - stint.id().length()) : "x");
        SoakTopic topic = new SoakTopic(name, 2, stint.onceIn(3) ? Keeping.COMPACTED : Keeping.ALL, stint.onceIn(2));
        List<Lane> lanes = Lane.of(topic);
        try (Admin admin = Admin.create(stint.settings(Map.of()))) {
            create(admin, stint, topic, Map.of("undo.retention.ms", Long.toString(UNDO_MS)));
            Uuid id = stint.insist(
                            () -> admin.describeTopics(List.of(topic.name())).allTopicNames())
                    .get(name)
                    .topicId();
            try (KafkaProducer<byte[], byte[]> producer = Writer.producer(stint)) {
                new Writer(lanes, breaches, latency -> {}).round(producer, stint, RECORDS);
            }
            join(stint, lanes);
            Waiting.atMost(LIFE_S, () -> !stint.goesOn());
            if (stint.onceIn(2)) {
                // Another name, because a late repetition of the deletion would hit the restored topic.
                String restored = name.substring(0, name.length() - 1) + "y";
                if (!deleteAndRestore(admin, stint, name, id, restored)) {
                    return;
                }
                name = restored;
            }
            String present = name;
            Reader.reread(
                    stint,
                    lanes,
                    lane -> new TopicPartition(present, lane.partition().partition()),
                    breaches);
            delete(admin, stint, name);
            if (stint.onceIn(2)) {
                // A member that could not leave stays for its session, and its group then expires.
                stint.insist(() -> unless(
                        admin.deleteConsumerGroups(List.of(stint.id())).all(),
                        GroupIdNotFoundException.class,
                        GroupNotEmptyException.class));
            }
            topics.increment();
        }
    }

    /** Also succeeds if an attempt without an answer has created the topic. */
    static void create(Admin admin, Stint stint, SoakTopic topic, Map<String, String> further) {
        Map<String, String> configs = new HashMap<>(topic.configs());
        configs.putAll(further);
        NewTopic wanted =
                new NewTopic(topic.name(), Optional.of(topic.partitions()), Optional.empty()).configs(configs);
        stint.insist(() -> unless(admin.createTopics(List.of(wanted)).all(), TopicExistsException.class));
    }

    private static void delete(Admin admin, Stint stint, String name) {
        stint.insist(() -> unless(admin.deleteTopics(List.of(name)).all(), UnknownTopicOrPartitionException.class));
    }

    /** Returns false if the topic is gone for good. */
    private boolean deleteAndRestore(Admin admin, Stint stint, String name, Uuid id, String restored) {
        long deletedMs = System.currentTimeMillis();
        delete(admin, stint, name);
        String refusal = null;
        for (; refusal == null || System.currentTimeMillis() < deletedMs + UNDO_MS; stint.pace()) {
            Throwable error = new OwnAdmin(admin)
                    .order(OwnResource.DELETED, OwnResource.RESTORE, id + " " + restored)
                    .toCompletionStage()
                    .handle((nothing, failure) -> failure)
                    .toCompletableFuture()
                    .join();
            if (error == null || stint.insist(() -> admin.listTopics().names()).contains(restored)) {
                restores.increment();
                return true;
            }
            refusal = error.toString();
        }
        if (!diskWasFullSince.test(deletedMs)) {
            breaches.add(Breach.LOST, 2 * RECORDS, "the deleted topic " + name + " cannot be restored: " + refusal);
        }
        return false;
    }

    /** Lets a new group read the topic, with one member of either protocol. */
    private void join(Stint stint, List<Lane> lanes) {
        SoakGroup group = new SoakGroup(stint.id(), stint.onceIn(2) ? "classic" : "consumer", lanes, breaches);
        BooleanSupplier behind = () -> stint.goesOn() && group.committed().size() < lanes.size();
        try {
            group.run(new Stint(stint.bootstrap(), stint.id(), stint.random(), behind, stint.progress()));
        } catch (KafkaException e) {
            // The topic must still be deleted.
            if (!ClientThreads.isExcused(e)) {
                throw e;
            }
        }
    }

    /** Turns some errors into a success. */
    private static CompletableFuture<Void> unless(KafkaFuture<Void> request, Class<?>... harmless) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        request.whenComplete((nothing, error) -> {
            if (error == null || Stream.of(harmless).anyMatch(kind -> kind.isInstance(error))) {
                result.complete(null);
            } else {
                result.completeExceptionally(error);
            }
        });
        return result;
    }
}
