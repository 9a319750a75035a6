package io.tidemark.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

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
    void run(Cluster cluster) {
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
        Map<TopicPartition, Long> seconds = ages(cluster, next, logs.ends());
        for (TopicDescription topic : topics) {
            for (TopicPartitionInfo state : topic.partitions()) {
                TopicPartition partition = new TopicPartition(topic.name(), state.partition());
                Long end = logs.ends().get(partition);
                MemberDescription owner = owners.get(partition);
                table.row(
                        group.name(),
                        topic.name(),
                        state.partition(),
                        group.offsets().get(partition),
                        end,
                        next.containsKey(partition) ? group.lag(partition, next.get(partition), end) : null,
                        seconds.get(partition),
                        owner == null ? null : owner.clientId(),
                        end == null
                                ? Causes.ofReplicas(state, cluster.liveBrokers(), 1)
                                : causes(group, partition, owner != null, logs));
            }
        }
    }

    private static List<String> causes(Group group, TopicPartition partition, boolean owned, Logs logs) {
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
        if (committed < end) {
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

    /** Reads the first record from each of these offsets on, and returns its age in seconds; 0 if there is none. */
    private Map<TopicPartition, Long> ages(
            Cluster cluster, Map<TopicPartition, Long> next, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Long> seconds = new ConcurrentHashMap<>();
        Set<TopicPartition> open = new HashSet<>(next.keySet());
        next.forEach((partition, offset) -> {
            if (offset >= ends.get(partition)) {
                seconds.put(partition, 0L);
                open.remove(partition);
            }
        });
        if (open.isEmpty()) {
            return seconds;
        }
        long began = System.nanoTime();
        try (Progress progress =
                        new Progress(terminal, true, () -> seconds.size() + " of " + next.size() + " partitions read");
                KafkaConsumer<byte[], byte[]> consumer = cluster.consumer(
                        null,
                        Map.of(
                                "max.partition.fetch.bytes",
                                "32768",
                                "max.poll.records",
                                "100000",
                                "fetch.max.wait.ms",
                                "10"))) {
            consumer.assign(open);
            open.forEach(partition -> consumer.seek(partition, next.get(partition)));
            while (!open.isEmpty() && System.nanoTime() - began < cluster.timeout.toNanos()) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(100));
                for (TopicPartition partition : open) {
                    List<ConsumerRecord<byte[], byte[]>> read = records.records(partition);
                    if (!read.isEmpty()) {
                        seconds.put(
                                partition,
                                Math.max(
                                                0,
                                                System.currentTimeMillis()
                                                        - read.get(0).timestamp())
                                        / 1_000);
                    } else if (consumer.position(partition) >= ends.get(partition)) {
                        seconds.put(partition, 0L);
                    }
                }
                open.removeAll(seconds.keySet());
                consumer.assign(open);
            }
        } catch (TopicAuthorizationException e) {
            terminal.note("the lag in seconds needs the right to read " + String.join(", ", e.unauthorizedTopics()));
        }
        return seconds;
    }
}
