package io.tidemark.common.client;

import com.google.common.base.Utf8;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.tidemark.node.OffsetBatches;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads, sets and deletes the offsets of groups. A coordinator writes each request as one batch of a limited size, so
 * this class divides a change into as many requests (steps) as {@link OffsetBatches} demands. A failed step does not
 * undo the earlier ones. All calls block.
 */
public record GroupOffsets(Admin admin, Waiter waiter) {
    /** The admin client sends one request at a time to each broker, and a step's timeout runs while it waits. */
    private static final int STEPS_AT_A_TIME = 20;

    /** Waits for an answer of the admin client, and throws its KafkaException. */
    public interface Waiter {
        <T> T await(KafkaFuture<T> answer);
    }

    /** New offsets for one group: committed offsets, or the start offsets of a share group. */
    public record Change(String group, boolean share, Map<TopicPartition, OffsetAndMetadata> offsets) {
        private List<Change> steps() {
            // The metadata of a commit takes room in the coordinator's batch, as the group's name does.
            String longest = offsets.values().stream()
                    .map(OffsetAndMetadata::metadata)
                    .max(Comparator.comparingInt(Utf8::encodedLength))
                    .orElse("");
            return divided(offsetsPerStep(group + longest, offsets.keySet()));
        }

        private List<Change> divided(int size) {
            return Lists.partition(List.copyOf(offsets.keySet()), size).stream()
                    .map(some -> new Change(group, share, Maps.toMap(some, offsets::get)))
                    .toList();
        }
    }

    private record Sent(Change step, KafkaFuture<Void> answer) {}

    /**
     * Returns the committed offsets of a group, without the partitions in which it has none.
     *
     * @param partitions null for all
     */
    public Map<TopicPartition, Long> committed(String group, Collection<TopicPartition> partitions) {
        return offsetsOf(waiter.await(admin.listConsumerGroupOffsets(
                        Map.of(group, new ListConsumerGroupOffsetsSpec().topicPartitions(partitions)))
                .partitionsToOffsetAndMetadata(group)));
    }

    /** Leaves out the partitions in which the admin client has found no offset. */
    public static Map<TopicPartition, Long> offsetsOf(Map<TopicPartition, OffsetAndMetadata> found) {
        return Maps.transformValues(Maps.filterValues(found, Objects::nonNull), OffsetAndMetadata::offset);
    }

    /**
     * Sets the offsets of one group, one step after the other. Throws the KafkaException of the first step that fails.
     *
     * @param notes receives a line after each step, if there are several
     */
    public void set(Change change, Consumer<String> notes) {
        int all = change.offsets().size();
        write(
                List.of(change),
                1,
                step -> {
                    if (step.offsets().size() < all) {
                        notes.accept(note(change.group(), "set", step.offsets().size(), all));
                    }
                },
                (group, failure) -> {
                    throw failure;
                });
    }

    /**
     * Sets the offsets of many groups, several steps at a time. A group that fails does not keep the others from their
     * offsets.
     *
     * @param failed receives the first failure of each group, whose unsent steps are then left out
     */
    public void setAll(List<Change> changes, BiConsumer<String, KafkaException> failed) {
        write(changes, STEPS_AT_A_TIME, step -> {}, failed);
    }

    private void write(
            List<Change> changes, int atATime, Consumer<Change> written, BiConsumer<String, KafkaException> failed) {
        Deque<Change> waiting = new ArrayDeque<>();
        changes.forEach(change -> waiting.addAll(change.steps()));
        Deque<Sent> sent = new ArrayDeque<>();
        Set<String> failedGroups = new HashSet<>();
        while (!waiting.isEmpty() || !sent.isEmpty()) {
            if (!waiting.isEmpty() && sent.size() < atATime) {
                Change step = waiting.remove();
                if (!failedGroups.contains(step.group())) {
                    sent.add(new Sent(step, send(step)));
                }
                continue;
            }
            Sent oldest = sent.remove();
            Change step = oldest.step();
            try {
                waiter.await(oldest.answer());
                written.accept(step);
            } catch (KafkaException e) {
                int size = step.offsets().size();
                if (size > 1 && OffsetBatches.mayBeTooLarge(Errors.forException(e))) {
                    // This cluster may allow smaller batches than usual.
                    Lists.reverse(step.divided((size + 1) / 2)).forEach(waiting::addFirst);
                } else if (failedGroups.add(step.group())) {
                    failed.accept(step.group(), e);
                }
            }
        }
    }

    private KafkaFuture<Void> send(Change step) {
        return step.share()
                ? admin.alterShareGroupOffsets(
                                step.group(), Maps.transformValues(step.offsets(), OffsetAndMetadata::offset))
                        .all()
                : admin.alterConsumerGroupOffsets(step.group(), step.offsets()).all();
    }

    /**
     * Deletes a group that has committed offsets in these partitions. Returns the answer to the last request that was
     * sent, without waiting for the deletion of the group itself.
     *
     * @param notes receives a line after each step that deletes only offsets
     */
    public KafkaFuture<Void> deleteGroup(String group, Set<TopicPartition> partitions, Consumer<String> notes) {
        // The offsets of one step go with the group.
        for (List<TopicPartition> step :
                Iterables.skip(Iterables.partition(partitions, offsetsPerStep(group, partitions)), 1)) {
            KafkaFuture<Void> answer =
                    admin.deleteConsumerGroupOffsets(group, new HashSet<>(step)).all();
            try {
                waiter.await(answer);
            } catch (KafkaException refused) {
                return answer;
            }
            notes.accept(note(group, "deleted", step.size(), partitions.size()));
        }
        return admin.deleteConsumerGroups(List.of(group)).deletedGroups().get(group);
    }

    /** @param repeated the text that a batch has once for each offset, besides the topic */
    private static int offsetsPerStep(String repeated, Set<TopicPartition> partitions) {
        return OffsetBatches.offsetsPerRequest(repeated, partitions.stream().map(TopicPartition::topic));
    }

    private static String note(String group, String verb, int count, int all) {
        return group + ": one step has " + verb + " " + count + " of " + all + " offsets";
    }
}
