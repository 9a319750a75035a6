package io.tidemark.tool.cli.group;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.tidemark.model.Lag;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Logs;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Terminal;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Finds the first record that a group has not read in each partition, so that {@link GroupLag} can show the lag in
 * seconds. It fetches as a consumer without a group, and so changes no offset.
 */
record FirstUnread(Cluster cluster, Terminal terminal, Logs logs) {
    /** The result lacks the partitions that cannot be read in time, or with the user's rights. */
    Map<TopicPartition, Lag.Unread> behind(Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, Lag.Unread> found = new ConcurrentHashMap<>();
        try (Progress progress =
                new Progress(terminal, true, () -> found.size() + " of " + offsets.size() + " partitions read")) {
            // The first pass skips aborted records, and the second finds those of open transactions.
            Map<TopicPartition, Long> rest = read(offsets, logs.stable(), "read_committed", found);
            read(rest, logs.ends(), "read_uncommitted", found)
                    .keySet()
                    .forEach(partition -> found.put(partition, Lag.Unread.NONE));
        } catch (TopicAuthorizationException e) {
            terminal.note("the lag in seconds needs the right to read " + String.join(", ", e.unauthorizedTopics()));
        }
        offsets.forEach((partition, offset) -> {
            if (offset >= logs.ends().get(partition)) {
                found.put(partition, Lag.Unread.NONE);
            }
        });
        return found;
    }

    /** Returns the positions in the partitions that have no record below their limit. */
    private Map<TopicPartition, Long> read(
            Map<TopicPartition, Long> from,
            Map<TopicPartition, Long> limits,
            String isolation,
            Map<TopicPartition, Lag.Unread> found) {
        Map<TopicPartition, Long> passed =
                new HashMap<>(Maps.filterEntries(from, row -> row.getValue() >= limits.get(row.getKey())));
        Set<TopicPartition> open = new HashSet<>(Sets.difference(from.keySet(), passed.keySet()));
        if (open.isEmpty()) {
            return passed;
        }
        long began = System.nanoTime();
        Map<String, String> settings = Map.of(
                "isolation.level", isolation,
                "max.partition.fetch.bytes", "32768",
                "max.poll.records", "100000",
                "fetch.max.wait.ms", "10");
        try (KafkaConsumer<byte[], byte[]> consumer = cluster.consumer(null, settings)) {
            consumer.assign(open);
            open.forEach(partition -> consumer.seek(partition, from.get(partition)));
            while (!open.isEmpty() && System.nanoTime() - began < cluster.timeout.toNanos()) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(100));
                for (TopicPartition partition : open) {
                    List<ConsumerRecord<byte[], byte[]>> read = records.records(partition);
                    if (!read.isEmpty()) {
                        found.put(
                                partition,
                                new Lag.Unread(read.get(0).offset(), read.get(0).timestamp()));
                    } else if (consumer.position(partition) >= limits.get(partition)) {
                        passed.put(partition, consumer.position(partition));
                    }
                }
                open.removeIf(partition -> found.containsKey(partition) || passed.containsKey(partition));
                consumer.assign(open);
            }
        }
        return passed;
    }
}
