package io.tidemark.drill.run;

import com.google.common.collect.Maps;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.TimedAdmin;
import io.tidemark.drill.Waiting;
import io.tidemark.node.ClientSettings;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Follows the uploads of a drill with Kafka's admin client. It asks seldom, since a drill measures meanwhile. */
final class TieredTopics {
    static final int LIMIT_S = 90;

    /** The settings of a topic whose records leave the brokers' disks at once. */
    static final Map<String, String> COLD = Map.of("remote.storage.enable", "true", "local.retention.ms", "1000");

    private static final double EVERY_S = 0.5;
    private static final int REQUEST_MS = 3_000;
    private static final int ATTEMPTS = 10;

    private final Map<String, Object> settings;
    private TimedAdmin admin;

    TieredTopics(String bootstrap) {
        settings = ClientSettings.withLogin(Map.of("bootstrap.servers", bootstrap, "request.timeout.ms", REQUEST_MS));
        admin = new TimedAdmin(settings, LIMIT_S);
    }

    void create(NewTopic topic) {
        // Many partitions take longer than the usual request, and a repeated one would find the topic.
        try (TimedAdmin patient =
                new TimedAdmin(Maps.filterKeys(settings, key -> !key.equals("request.timeout.ms")), LIMIT_S)) {
            patient.create(topic);
        }
    }

    /** Returns the topic's id, which the paths of its files contain. */
    String id(String topic) {
        return admin.describe(topic).topicId().toString();
    }

    /** Waits until the store has all records that the partitions have now. */
    void awaitUploaded(Collection<TopicPartition> partitions, double limitS) {
        // This offset is that of the last remote record.
        awaitEnds("the uploads", partitions, OffsetSpec.latestTiered(), 1, limitS);
    }

    /** Waits until each broker whose partitions have waiting records has committed a further upload. */
    void awaitUploadOfEachLeader(Map<TopicPartition, Integer> leaders, double limitS) {
        Map<TopicPartition, Long> ends = offsets(leaders.keySet(), OffsetSpec.latest());
        Map<TopicPartition, Long> waiting = offsets(leaders.keySet(), OffsetSpec.latestTiered());
        waiting.entrySet().removeIf(last -> last.getValue() + 1 >= ends.get(last.getKey()));
        await("a first upload by the leaders", limitS, () -> {
            Set<Integer> resumed = offsets(waiting.keySet(), OffsetSpec.latestTiered()).entrySet().stream()
                    .filter(last -> last.getValue() > waiting.get(last.getKey()))
                    .map(last -> leaders.get(last.getKey()))
                    .collect(Collectors.toSet());
            waiting.keySet().removeIf(partition -> resumed.contains(leaders.get(partition)));
            return waiting.keySet();
        });
    }

    /** Waits until the leaders have deleted these records from their disks too. */
    void awaitCold(Collection<TopicPartition> partitions) {
        awaitEnds("the uploads and local deletions", partitions, OffsetSpec.earliestLocal(), 0, LIMIT_S);
    }

    private void awaitEnds(
            String what, Collection<TopicPartition> partitions, OffsetSpec which, int distance, double limitS) {
        Map<TopicPartition, Long> ends = new HashMap<>(offsets(partitions, OffsetSpec.latest()));
        await(what, limitS, () -> {
            Map<TopicPartition, Long> found = offsets(ends.keySet(), which);
            ends.entrySet().removeIf(end -> found.get(end.getKey()) + distance >= end.getValue());
            return ends.keySet();
        });
    }

    /** Waits until no partition lags; the failure names one that does. */
    static void await(String what, double limitS, Supplier<Collection<TopicPartition>> lagging) {
        long deadline = System.nanoTime() + (long) (limitS * 1e9);
        for (Collection<TopicPartition> left = lagging.get(); !left.isEmpty(); left = lagging.get()) {
            if (System.nanoTime() > deadline) {
                throw new DrillException("waited " + limitS + " s for " + what + " of " + left.size()
                        + " partitions, such as " + left.iterator().next());
            }
            Waiting.seconds(EVERY_S);
        }
    }

    private Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, OffsetSpec which) {
        ListOffsetsOptions options = new ListOffsetsOptions().timeoutMs(REQUEST_MS);
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (int attempt = 1; ; attempt++) {
            try {
                admin.ask(kafka -> kafka.listOffsets(Maps.toMap(partitions, partition -> which), options)
                                .all())
                        .forEach((partition, found) -> offsets.put(partition, found.offset()));
                return offsets;
            } catch (DrillException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
                // A client remembers the leaders, also one that is paused and so cannot name its successor.
                close();
                admin = new TimedAdmin(settings, LIMIT_S);
            }
        }
    }

    void close() {
        admin.kafka().close(Duration.ZERO);
    }
}
