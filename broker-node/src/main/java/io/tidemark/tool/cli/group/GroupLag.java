package io.tidemark.tool.cli.group;

import com.google.common.collect.Maps;
import io.tidemark.model.Lag;
import io.tidemark.model.metadata.OwnResource.PartitionPace;
import io.tidemark.tool.cli.common.Causes;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Group;
import io.tidemark.tool.cli.common.Logs;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark group lag}: prints each partition's lag in offsets and in seconds, with causes such as a
 * rebalance or an open transaction. The lag is computed in the client, so the command also works on Kafka.
 * Only the verdict whether a group is stuck or slow comes from its coordinator, which has watched it over time.
 */
@Command(
        name = "lag",
        description =
                "Shows how far groups are behind, in offsets and as the age of the oldest unread record, and why.")
final class GroupLag extends ClientCommand {
    @Parameters(paramLabel = "GROUP", description = "else all groups that read topics")
    private List<String> names = new ArrayList<>();

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "only the lag in this topic")
    private String only;

    /** One partition of one group. */
    private record Reader(String group, TopicPartition partition) {}

    // All groups share these facts, so that the number of requests does not grow with the groups.
    private Map<String, TopicDescription> topics;
    private Map<Reader, PartitionPace> verdicts;
    private Logs logs;
    private Map<FirstUnread.Place, Lag.Unread> unread;
    private long nowMs;

    @Override
    protected void run(Cluster cluster) {
        if (only != null && !cluster.topicNames(true).contains(only)) {
            throw Failure.unknown("topic", only, cluster.topicNames(true));
        }
        Collection<Group> groups = names.isEmpty() ? readers(cluster) : Group.named(cluster, names);
        topics = Maps.uniqueIndex(
                cluster.topics(groups.stream().flatMap(this::topicsOf).collect(Collectors.toSet())),
                TopicDescription::name);
        verdicts = verdicts(cluster, groups);
        logs = Logs.of(cluster, List.copyOf(topics.values()));
        unread = new FirstUnread(cluster, terminal, logs)
                .behind(groups.stream()
                        .flatMap(group -> group.offsets().keySet().stream().map(partition -> next(group, partition)))
                        .filter(Objects::nonNull)
                        .collect(Collectors.toSet()));
        nowMs = System.currentTimeMillis();
        LagReport report = new LagReport();
        for (Group group : groups) {
            Map<TopicPartition, MemberDescription> owners = group.owners();
            topicsOf(group).filter(topics::containsKey).forEach(topic -> {
                for (TopicPartitionInfo state : topics.get(topic).partitions()) {
                    TopicPartition partition = new TopicPartition(topic, state.partition());
                    report.add(row(cluster, group, partition, state, owners.get(partition)));
                }
            });
        }
        print(json ? report.json() : List.of(), json ? List.of() : report.lines());
    }

    private static Collection<Group> readers(Cluster cluster) {
        List<String> listed = Group.all(cluster).stream()
                .filter(group -> Set.of("", "consumer", "streams", "share").contains(group.protocol()))
                .map(GroupListing::groupId)
                .toList();
        return Group.find(cluster, listed).values();
    }

    private Stream<String> topicsOf(Group group) {
        return Stream.concat(
                        group.topics().stream(),
                        group.owners().keySet().stream().map(TopicPartition::topic))
                .filter(topic -> only == null || only.equals(topic))
                .distinct()
                .sorted();
    }

    /** Returns where the group reads on; null if it has no offset, or the partition has no leader. */
    private FirstUnread.Place next(Group group, TopicPartition partition) {
        Long offset = group.offsets().get(partition);
        Long start = logs.starts().get(partition);
        return offset == null || start == null ? null : new FirstUnread.Place(partition, Math.max(offset, start));
    }

    /** @param owner null if no member has the partition */
    private LagReport.Row row(
            Cluster cluster, Group group, TopicPartition partition, TopicPartitionInfo state, MemberDescription owner) {
        Long end = logs.ends().get(partition);
        FirstUnread.Place next = next(group, partition);
        Lag lag = null;
        if (next != null) {
            // Where no record could be read, every offset counts.
            Lag.Unread first = unread.getOrDefault(next, new Lag.Unread(next.offset(), -1));
            lag = group.lag(partition, logs.bounds(partition), first, nowMs);
        }
        // The coordinator's sample may be older than the offsets that this command has read.
        PartitionPace sampled = lag == null ? null : verdicts.get(new Reader(group.name(), partition));
        boolean fits = sampled != null
                && sampled.pace() != null
                && sampled.pace().fits(group.offsets().get(partition), lag.records());
        String transaction =
                sampled != null && sampled.stableOffset() == logs.stable().get(partition)
                        ? sampled.transactionalId()
                        : null;
        return new LagReport.Row(
                group.name(),
                partition,
                group.offsets().get(partition),
                end,
                lag == null ? null : lag.records(),
                next != null && unread.containsKey(next) ? lag.ageMs() / 1_000 : null,
                owner == null ? null : owner.clientId(),
                fits ? sampled.pace() : null,
                transaction,
                end == null
                        ? Causes.ofReplicas(state, cluster.liveBrokers(), 1)
                        : causes(group, partition, owner != null, logs, lag, transaction));
    }

    /** Returns no verdicts rather than fail: the lag is worth printing without them. */
    private Map<Reader, PartitionPace> verdicts(Cluster cluster, Collection<Group> groups) {
        Map<Reader, PartitionPace> found = new HashMap<>();
        try {
            new OwnCalls(cluster)
                    .paces(groups.stream().map(Group::name).toList())
                    .forEach(row ->
                            found.put(new Reader(row.group(), new TopicPartition(row.topic(), row.partition())), row));
        } catch (IOException | KafkaException e) {
            terminal.note("the cluster does not say which groups are stuck or slow: " + e.getMessage());
        }
        return found;
    }

    /** @param lag null if no offset is committed */
    private static List<String> causes(
            Group group, TopicPartition partition, boolean owned, Logs logs, Lag lag, String transaction) {
        List<String> causes = new ArrayList<>();
        long start = logs.starts().get(partition);
        long end = logs.ends().get(partition);
        long committed = group.offsets().getOrDefault(partition, start);
        if (committed > end) {
            causes.add("the offset is beyond the end of the log, so "
                    + (group.isShareGroup() ? "the group begins at the end" : "auto.offset.reset decides"));
        } else if (committed < start) {
            causes.add("up to " + Text.count(start - committed, "record") + " deleted unread");
        }
        if (lag == null ? start < end : lag.records() > 0) {
            GroupState state = group.description().groupState();
            if (state == GroupState.EMPTY) {
                causes.add("the group has no members");
            } else if (state != GroupState.STABLE) {
                causes.add("the group is rebalancing");
            } else if (!owned) {
                causes.add("no member has this partition");
            }
            if (!group.offsets().containsKey(partition)) {
                causes.add("no offset is committed");
            }
            logs.openTransaction(partition)
                    .ifPresent(words -> causes.add(
                            transaction == null ? words : words + " (transactional id " + transaction + ")"));
        }
        return causes;
    }
}
