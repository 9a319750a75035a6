package io.tidemark.cli.mirror;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import io.tidemark.cli.common.Cluster;
import io.tidemark.mirror.Patience;
import io.tidemark.mirror.Site;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.node.OffsetBatches;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sets the offsets of many groups back, for {@code rewind} and {@code rejoin}. It divides the offsets of a group into
 * steps that fit a batch of its coordinator. A group that fails does not keep the others from their offsets. Used once.
 */
final class OffsetLowering {
    /** The admin client sends one request at a time to each broker, and a step's timeout runs while it waits. */
    private static final int STEPS_AT_A_TIME = 20;

    /** Some offsets of one group. */
    private record Step(List<Site.Reader> readers) {
        String group() {
            return readers.get(0).group();
        }
    }

    private record Sent(Step step, KafkaFuture<Void> answer) {}

    private final Cluster cluster;
    private final Deque<Step> waiting = new ArrayDeque<>();
    /** The reason for each group that has failed. */
    private final Map<String, String> failures = new TreeMap<>();
    /** True if a repetition cannot mend one of the failures. */
    private boolean hopeless;

    OffsetLowering(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Blocks. Throws a KafkaException that names the failed groups and the reasons; a retriable one if all of them may
     * pass.
     */
    void commit(Map<Site.Reader, Long> offsets) {
        Multimaps.index(offsets.keySet(), Site.Reader::group)
                .asMap()
                .forEach((group, readers) -> divide(
                        List.copyOf(readers),
                        OffsetBatches.offsetsPerRequest(
                                group,
                                readers.stream().map(one -> one.partition().topic()))));
        Deque<Sent> sent = new ArrayDeque<>();
        while (!waiting.isEmpty() || !sent.isEmpty()) {
            if (waiting.isEmpty() || sent.size() == STEPS_AT_A_TIME) {
                await(sent.remove());
            } else if (failures.containsKey(waiting.peek().group())) {
                waiting.remove();
            } else {
                sent.add(send(waiting.remove(), offsets));
            }
        }
        if (!failures.isEmpty()) {
            String reasons = Patience.some(
                    Lists.transform(MirrorStatus.ofGroups(failures), "cannot lower the offsets of "::concat));
            throw hopeless ? new KafkaException(reasons) : new Patience.NotYet(reasons);
        }
    }

    private void divide(List<Site.Reader> readers, int size) {
        Lists.partition(readers, size).forEach(some -> waiting.addFirst(new Step(some)));
    }

    private Sent send(Step step, Map<Site.Reader, Long> offsets) {
        Map<TopicPartition, Long> own =
                step.readers().stream().collect(Collectors.toMap(Site.Reader::partition, offsets::get));
        return new Sent(
                step,
                step.readers().get(0).share()
                        ? cluster.admin
                                .alterShareGroupOffsets(step.group(), own)
                                .all()
                        : cluster.admin
                                .alterConsumerGroupOffsets(
                                        step.group(), Maps.transformValues(own, OffsetAndMetadata::new))
                                .all());
    }

    private void await(Sent sent) {
        try {
            cluster.await(sent.answer());
        } catch (KafkaException e) {
            List<Site.Reader> readers = sent.step().readers();
            if (OffsetBatches.mayBeTooLarge(Errors.forException(e)) && readers.size() > 1) {
                // This cluster may allow smaller batches than usual.
                divide(readers, (readers.size() + 1) / 2);
            } else {
                failures.computeIfAbsent(sent.step().group(), group -> reason(group, e));
            }
        }
    }

    /** The admin client's own message lists all partitions of the request, and no reason. */
    private String reason(String group, KafkaException failure) {
        Errors error = Errors.forException(failure);
        if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.NON_EMPTY_GROUP) {
            return "it has members" + removeMembers(group);
        }
        hopeless |= !(failure instanceof RetriableException);
        return switch (error) {
            case INVALID_COMMIT_OFFSET_SIZE, UNKNOWN_SERVER_ERROR ->
                "its coordinator refuses even a single offset with " + error
                        + "; see that broker's log, and max.message.bytes of __consumer_offsets";
            case GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED ->
                "the user needs Read on the group and on its topics";
            case REQUEST_TIMED_OUT -> "its coordinator does not answer in time; see 'tidemark cluster health'";
            default -> "its coordinator answers " + error + ": " + error.message();
        };
    }

    /**
     * After a disaster, dead members stay for their session timeout. Living ones join again, and read the new offsets.
     */
    private String removeMembers(String group) {
        try {
            cluster.await(cluster.admin
                    .removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions())
                    .all());
            return " that keep joining; stop them, and repeat the command";
        } catch (KafkaException | IllegalArgumentException e) {
            return "; stop them, and repeat the command when their sessions have ended";
        }
    }
}
