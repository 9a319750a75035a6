package io.tidemark.drill.soak.clients;

import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.Lane;
import io.tidemark.drill.soak.Reading;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * A consumer group on one topic, whose members come and go. Together they must get every record, and none may begin
 * before an offset that the group has committed.
 */
final class SoakGroup {
    /** The drill's file gives the new protocol the same session, and says why. */
    private static final int SESSION_MS = 15_000;

    private final String name;
    private final String protocol;
    private final String topic;
    private final Breaches breaches;
    private final Map<TopicPartition, Reading> readings = new HashMap<>();
    private final Map<TopicPartition, Long> committed = new ConcurrentHashMap<>();

    /** @param protocol classic or consumer */
    SoakGroup(String name, String protocol, List<Lane> lanes, Breaches breaches) {
        this.name = name;
        this.protocol = protocol;
        this.topic = lanes.get(0).topic().name();
        this.breaches = breaches;
        lanes.forEach(lane -> readings.put(lane.partition(), Reading.following(lane, "the group " + name, breaches)));
    }

    String name() {
        return name;
    }

    /** Returns how many records retention had deleted before the group came. */
    long deleted() {
        return readings.values().stream().mapToLong(Reading::deleted).sum();
    }

    /** Returns the offsets whose commit was confirmed. */
    Map<TopicPartition, Long> committed() {
        return Map.copyOf(committed);
    }

    /** Runs one member; several may run at once. */
    void run(Stint stint) {
        Floors floors = new Floors();
        Map<String, Object> settings = new HashMap<>(Map.of("group.id", name, "group.protocol", protocol));
        if (protocol.equals("classic")) {
            settings.put("session.timeout.ms", SESSION_MS);
        }
        try (KafkaConsumer<byte[], byte[]> member = stint.consumer(settings)) {
            member.subscribe(List.of(topic), floors);
            for (; stint.goesOn(); stint.pace()) {
                ConsumerRecords<byte[], byte[]> records = Stint.poll(
                        member,
                        (partition, refused, logStart) ->
                                readings.get(partition).metStart(refused, logStart, System.currentTimeMillis()));
                for (TopicPartition partition : records.partitions()) {
                    floors.check(partition, records.records(partition).get(0).offset());
                    for (ConsumerRecord<byte[], byte[]> record : records.records(partition)) {
                        readings.get(partition).addOrRepeat(record.offset(), record.key(), record.value());
                    }
                }
                if (!records.isEmpty()) {
                    commit(member, records, stint);
                }
            }
        }
    }

    private void commit(KafkaConsumer<byte[], byte[]> member, ConsumerRecords<byte[], byte[]> records, Stint stint) {
        try {
            member.commitSync(records.nextOffsets());
        } catch (KafkaException e) {
            if (ClientThreads.isExcused(e)) {
                return;
            }
            throw e;
        }
        records.nextOffsets().forEach((partition, next) -> committed.merge(partition, next.offset(), Math::max));
        stint.progress().run();
    }

    /** The offsets that the group had committed when one member got its partitions. */
    private final class Floors implements ConsumerRebalanceListener {
        private final Map<TopicPartition, Long> floors = new HashMap<>();

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            partitions.forEach(partition -> floors.put(partition, committed.getOrDefault(partition, 0L)));
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            floors.keySet().removeAll(partitions);
        }

        void check(TopicPartition partition, long offset) {
            Long floor = floors.remove(partition);
            if (floor != null && offset < floor) {
                breaches.add(
                        Breach.REWOUND,
                        "the group " + name + " began " + partition + " at " + offset + ", but had committed " + floor);
            }
        }
    }
}
