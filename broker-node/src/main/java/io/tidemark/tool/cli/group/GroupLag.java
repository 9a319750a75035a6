package io.tidemark.tool.cli.group;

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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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

    private final LagReport report = new LagReport();
    /** False once the cluster has failed to give verdicts, so that it is not asked again for each group. */
    private boolean givesVerdicts = true;

    @Override
    protected void run(Cluster cluster) {
        if (only != null && !cluster.topicNames(true).contains(only)) {
            throw Failure.unknown("topic", only, cluster.topicNames(true));
        }
        names.forEach(name -> add(cluster, Group.named(cluster, name)));
        if (names.isEmpty()) {
            Group.all(cluster).stream()
                    .filter(group -> Set.of("", "consumer", "streams", "share").contains(group.protocol()))
                    .forEach(listed -> Group.find(cluster, listed.groupId()).ifPresent(group -> add(cluster, group)));
        }
        print(report.json(), report.lines());
    }

    private void add(Cluster cluster, Group group) {
        Map<TopicPartition, MemberDescription> owners = group.owners();
        Set<String> topicNames = new TreeSet<>(group.topics());
        owners.keySet().forEach(partition -> topicNames.add(partition.topic()));
        topicNames.removeIf(topic -> only != null && !only.equals(topic));
        List<TopicDescription> topics = cluster.topics(topicNames);
        Map<TopicPartition, PartitionPace> verdicts = verdicts(cluster, group);
        Logs logs = Logs.of(cluster, topics);
        Map<TopicPartition, Long> next = new HashMap<>(group.offsets());
        next.keySet().retainAll(logs.ends().keySet());
        next.replaceAll((partition, offset) -> Math.max(offset, logs.starts().get(partition)));
        Map<TopicPartition, Lag.Unread> unread = new FirstUnread(cluster, terminal, logs).behind(next);
        long nowMs = System.currentTimeMillis();
        for (TopicDescription topic : topics) {
            for (TopicPartitionInfo state : topic.partitions()) {
                TopicPartition partition = new TopicPartition(topic.name(), state.partition());
                Long end = logs.ends().get(partition);
                MemberDescription owner = owners.get(partition);
                Lag lag = null;
                if (next.containsKey(partition)) {
                    // Where no record could be read, every offset counts.
                    Lag.Unread first = unread.getOrDefault(partition, new Lag.Unread(next.get(partition), -1));
                    lag = group.lag(partition, logs.bounds(partition), first, nowMs);
                }
                // The coordinator's sample may be older than the offsets that this command has read.
                PartitionPace sampled = lag == null ? null : verdicts.get(partition);
                boolean fits = sampled != null
                        && sampled.pace() != null
                        && sampled.pace().fits(group.offsets().get(partition), lag.records());
                String transaction = sampled != null
                                && sampled.stableOffset() == logs.stable().get(partition)
                        ? sampled.transactionalId()
                        : null;
                report.add(new LagReport.Row(
                        group.name(),
                        partition,
                        group.offsets().get(partition),
                        end,
                        lag == null ? null : lag.records(),
                        unread.containsKey(partition) ? lag.ageMs() / 1_000 : null,
                        owner == null ? null : owner.clientId(),
                        fits ? sampled.pace() : null,
                        transaction,
                        end == null
                                ? Causes.ofReplicas(state, cluster.liveBrokers(), 1)
                                : causes(group, partition, owner != null, logs, lag, transaction)));
            }
        }
    }

    /** Returns no verdicts rather than fail: the lag is worth printing without them. */
    private Map<TopicPartition, PartitionPace> verdicts(Cluster cluster, Group group) {
        Optional<List<PartitionPace>> rows = Optional.empty();
        try {
            if (givesVerdicts) {
                rows = new OwnCalls(cluster).paces(group.name());
            }
        } catch (IOException | KafkaException e) {
            terminal.note("the cluster does not say which groups are stuck or slow: " + e.getMessage());
        }
        givesVerdicts = rows.isPresent();
        Map<TopicPartition, PartitionPace> verdicts = new HashMap<>();
        rows.orElse(List.of()).forEach(row -> verdicts.put(new TopicPartition(row.topic(), row.partition()), row));
        return verdicts;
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
