package io.tidemark.cli.group;

import io.tidemark.cli.common.Causes;
import io.tidemark.cli.common.ClientCommand;
import io.tidemark.cli.common.Cluster;
import io.tidemark.cli.common.Group;
import io.tidemark.cli.common.Logs;
import io.tidemark.cli.common.Table;
import io.tidemark.cli.common.Text;
import io.tidemark.model.Lag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark group lag}: prints each partition's lag in offsets and in seconds, with causes such as a
 * rebalance or an open transaction. The lag is computed in the client, so the command also works on Kafka.
 */
@Command(
        name = "lag",
        description =
                "Shows how far groups are behind, in offsets and as the age of the oldest unread record, and why.")
final class GroupLag extends ClientCommand {
    @Parameters(paramLabel = "GROUP", description = "else all groups that read topics")
    private List<String> names = new ArrayList<>();

    private final Table table =
            new Table("group", "topic", "partition", "committed", "end", "lag", "lagSeconds", "client", "causes");

    @Override
    protected void run(Cluster cluster) {
        names.forEach(name -> add(cluster, Group.named(cluster, name)));
        if (names.isEmpty()) {
            Group.all(cluster).stream()
                    .filter(group -> Set.of("", "consumer", "streams", "share").contains(group.protocol()))
                    .forEach(listed -> Group.find(cluster, listed.groupId()).ifPresent(group -> add(cluster, group)));
        }
        print(table);
    }

    private void add(Cluster cluster, Group group) {
        Map<TopicPartition, MemberDescription> owners = group.owners();
        Set<String> topicNames = new TreeSet<>(group.topics());
        owners.keySet().forEach(partition -> topicNames.add(partition.topic()));
        List<TopicDescription> topics = cluster.topics(topicNames);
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
                table.row(
                        group.name(),
                        topic.name(),
                        state.partition(),
                        group.offsets().get(partition),
                        end,
                        lag == null ? null : lag.records(),
                        unread.containsKey(partition) ? lag.ageMs() / 1_000 : null,
                        owner == null ? null : owner.clientId(),
                        end == null
                                ? Causes.ofReplicas(state, cluster.liveBrokers(), 1)
                                : causes(group, partition, owner != null, logs, lag));
            }
        }
    }

    /** @param lag null if no offset is committed */
    private static List<String> causes(Group group, TopicPartition partition, boolean owned, Logs logs, Lag lag) {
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
            logs.openTransaction(partition).ifPresent(causes::add);
        }
        return causes;
    }
}
