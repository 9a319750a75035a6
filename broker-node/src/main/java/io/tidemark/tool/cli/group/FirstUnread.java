package io.tidemark.tool.cli.group;

import com.google.common.collect.Maps;
import io.tidemark.model.Lag;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Logs;
import io.tidemark.tool.cli.common.Progress;
import io.tidemark.tool.cli.common.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Finds the first record that each group has not read in each partition, so that {@link GroupLag} can show the lag in
 * seconds. It fetches as a consumer without a group, and so changes no offset.
 */
record FirstUnread(Cluster cluster, Terminal terminal, Logs logs) {
    /** An offset from which a group reads on. */
    record Place(TopicPartition partition, long offset) {}

    /** The result lacks the places that cannot be read in time, or with the user's rights. */
    Map<Place, Lag.Unread> behind(Set<Place> places) {
        Map<Place, Lag.Unread> found = new ConcurrentHashMap<>();
        Set<String> closed = new TreeSet<>();
        try (Progress progress =
                new Progress(terminal, true, () -> found.size() + " of " + places.size() + " offsets read")) {
            // The first pass skips aborted records, and the second finds those of open transactions.
            Map<Place, Place> passed = new Pass(logs.stable(), found, closed).read(places, "read_committed");
            Map<Place, Lag.Unread> open = new HashMap<>();
            new Pass(logs.ends(), open, closed)
                    .read(Set.copyOf(passed.values()), "read_uncommitted")
                    .keySet()
                    .forEach(place -> open.put(place, Lag.Unread.NONE));
            found.putAll(Maps.filterValues(Maps.transformValues(passed, open::get), Objects::nonNull));
        }
        if (!closed.isEmpty()) {
            terminal.note("the lag in seconds needs the right to read " + String.join(", ", closed));
        }
        return found;
    }

    /** Reads each partition from its lowest place upwards. One fetch serves all places among its records. */
    private final class Pass {
        private final Map<TopicPartition, Long> limits;
        private final Map<Place, Lag.Unread> found;
        private final Set<String> closed;
        private final Map<TopicPartition, NavigableSet<Long>> wanted = new HashMap<>();
        private final Map<Place, Place> passed = new HashMap<>();

        /** @param closed receives the topics that the user may not read */
        Pass(Map<TopicPartition, Long> limits, Map<Place, Lag.Unread> found, Set<String> closed) {
            this.limits = limits;
            this.found = found;
            this.closed = closed;
        }

        /** Returns the places that have no record below the limit, each with the place up to which it was read. */
        Map<Place, Place> read(Set<Place> places, String isolation) {
            for (Place place : places) {
                if (place.offset >= limits.get(place.partition)) {
                    passed.put(place, place);
                } else {
                    wanted.computeIfAbsent(place.partition, _ -> new TreeSet<>())
                            .add(place.offset);
                }
            }
            if (!wanted.isEmpty()) {
                Map<String, String> settings = Map.of(
                        "isolation.level", isolation,
                        "max.partition.fetch.bytes", "32768",
                        "max.poll.records", "100000",
                        "fetch.max.wait.ms", "10");
                try (KafkaConsumer<byte[], byte[]> consumer = cluster.consumer(null, settings)) {
                    fetchAll(consumer);
                }
            }
            return passed;
        }

        private void fetchAll(KafkaConsumer<byte[], byte[]> consumer) {
            consumer.assign(wanted.keySet());
            wanted.forEach((partition, offsets) -> consumer.seek(partition, offsets.first()));
            long movedNanos = System.nanoTime();
            while (!wanted.isEmpty() && System.nanoTime() - movedNanos < cluster.timeout.toNanos()) {
                int before = found.size() + passed.size() + closed.size();
                ConsumerRecords<byte[], byte[]> records = poll(consumer);
                List<TopicPartition> done = new ArrayList<>();
                wanted.forEach((partition, offsets) -> {
                    take(consumer, partition, offsets, records.records(partition));
                    if (offsets.isEmpty() || closed.contains(partition.topic())) {
                        done.add(partition);
                    }
                });
                done.forEach(wanted::remove);
                consumer.pause(done);
                movedNanos = found.size() + passed.size() + closed.size() > before ? System.nanoTime() : movedNanos;
            }
        }

        private ConsumerRecords<byte[], byte[]> poll(KafkaConsumer<byte[], byte[]> consumer) {
            try {
                return consumer.poll(Duration.ofMillis(100));
            } catch (TopicAuthorizationException e) {
                closed.addAll(e.unauthorizedTopics());
                return ConsumerRecords.empty();
            }
        }

        private void take(
                KafkaConsumer<byte[], byte[]> consumer,
                TopicPartition partition,
                NavigableSet<Long> offsets,
                List<ConsumerRecord<byte[], byte[]>> records) {
            for (ConsumerRecord<byte[], byte[]> record : records) {
                while (!offsets.isEmpty() && offsets.first() <= record.offset()) {
                    found.put(
                            new Place(partition, offsets.removeFirst()),
                            new Lag.Unread(record.offset(), record.timestamp()));
                }
            }
            if (offsets.isEmpty()) {
                return;
            }
            long position = consumer.position(partition);
            if (position >= limits.get(partition)) {
                offsets.forEach(offset -> passed.put(new Place(partition, offset), new Place(partition, position)));
                offsets.clear();
            } else if (offsets.first() > position) {
                consumer.seek(partition, offsets.first());
            }
        }
    }
}
