package io.tidemark.broker.api.groups;

import com.google.common.base.Ascii;
import io.tidemark.broker.security.access.Rights;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Checks the topics in the topology of a streams group for {@link StreamsApis}: their names must be legal and not
 * internal, only one subtopology may read each, and the client needs DESCRIBE on all (Q1.2, U3.5).
 */
final class Topologies {
    static final String HIDDEN = "the client needs DESCRIBE on all topics of the topology";

    private static final int NAMED = 3;

    /** Clients choose the names and settings that a message quotes, and a string of the protocol ends at 32 KB. */
    private static final int LONGEST_ITEM = 1_000;

    private Topologies() {}

    /** @param topology null unless the member joins */
    static ApiError refusal(StreamsGroupHeartbeatRequestData.Topology topology, Rights rights) {
        if (topology == null) {
            return ApiError.NONE;
        }
        Set<String> names = new TreeSet<>();
        Set<String> read = new HashSet<>();
        Set<String> readTwice = new TreeSet<>();
        for (StreamsGroupHeartbeatRequestData.Subtopology part : topology.subtopologies()) {
            Set<String> sources = new HashSet<>(part.sourceTopics());
            part.repartitionSourceTopics().forEach(topic -> sources.add(topic.name()));
            sources.stream().filter(read::contains).forEach(readTwice::add);
            read.addAll(sources);
            names.addAll(sources);
            names.addAll(part.repartitionSinkTopics());
            part.stateChangelogTopics().forEach(topic -> names.add(topic.name()));
        }
        List<String> illegal = names.stream()
                .filter(name -> Topic.isInternal(name) || !Topic.isValid(name))
                .toList();
        if (!illegal.isEmpty()) {
            return invalid("the topology names topics of the brokers, or illegal ones: " + some(illegal));
        } else if (!mayDescribe(names, rights)) {
            return new ApiError(Errors.TOPIC_AUTHORIZATION_FAILED, HIDDEN);
        }
        // Kafka Streams builds no such topology. With one, a small request could fill the heap with tasks.
        return readTwice.isEmpty()
                ? ApiError.NONE
                : invalid("only one subtopology may read a topic, but several read " + some(readTwice));
    }

    private static ApiError invalid(String message) {
        return new ApiError(Errors.STREAMS_INVALID_TOPOLOGY, message);
    }

    static boolean isVisible(StreamsGroupDescribeResponseData.Topology topology, Rights rights) {
        if (topology == null || topology.subtopologies() == null) {
            return true;
        }
        Set<String> names = new HashSet<>();
        for (StreamsGroupDescribeResponseData.Subtopology part : topology.subtopologies()) {
            names.addAll(part.sourceTopics());
            names.addAll(part.repartitionSinkTopics());
            part.repartitionSourceTopics().forEach(topic -> names.add(topic.name()));
            part.stateChangelogTopics().forEach(topic -> names.add(topic.name()));
        }
        return mayDescribe(names, rights);
    }

    private static boolean mayDescribe(Set<String> topics, Rights rights) {
        return topics.stream().allMatch(name -> rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name));
    }

    /** Lists the first items, and counts the rest. */
    static String some(Collection<String> items) {
        return items.stream()
                        .limit(NAMED)
                        .map(item -> Ascii.truncate(item, LONGEST_ITEM, "..."))
                        .collect(Collectors.joining(", "))
                + (items.size() > NAMED ? " and " + (items.size() - NAMED) + " more" : "");
    }
}
