package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import io.tidemark.common.client.GroupOffsets;
import io.tidemark.common.client.NotYet;
import io.tidemark.common.client.Reasons;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.mirror.MirrorCluster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sets the offsets of many groups back, for {@code rewind} and {@code rejoin}. It removes the members of a group that
 * refuses because of them, and explains each failure. Used once.
 */
final class OffsetLowering {
    private final Cluster cluster;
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
    void commit(Map<MirrorCluster.Reader, Long> offsets) {
        List<GroupOffsets.Change> changes =
                Multimaps.index(offsets.keySet(), MirrorCluster.Reader::group).asMap().values().stream()
                        .map(readers -> change(List.copyOf(readers), offsets))
                        .toList();
        cluster.groupOffsets().setAll(changes, (group, failure) -> failures.put(group, reason(group, failure)));
        if (!failures.isEmpty()) {
            String reasons = Reasons.some(
                    Lists.transform(MirrorStatus.ofGroups(failures), "cannot lower the offsets of "::concat));
            throw hopeless ? new KafkaException(reasons) : new NotYet(reasons);
        }
    }

    /** @param readers those of one group */
    private static GroupOffsets.Change change(
            List<MirrorCluster.Reader> readers, Map<MirrorCluster.Reader, Long> offsets) {
        return new GroupOffsets.Change(
                readers.get(0).group(),
                readers.get(0).share(),
                readers.stream()
                        .collect(Collectors.toMap(
                                MirrorCluster.Reader::partition,
                                reader -> new OffsetAndMetadata(offsets.get(reader)))));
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
