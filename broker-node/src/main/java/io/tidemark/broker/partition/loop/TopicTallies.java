package io.tidemark.broker.partition.loop;

import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.traffic.Tally;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Keeps the counters of each topic that has, or lately had, a partition on one loop. Called on that loop only. */
public final class TopicTallies {
    private final Map<String, Tally> byTopic = new HashMap<>();
    private final Collection<PartitionHost> hosts;

    /** @param hosts a live view of the loop's partitions */
    TopicTallies(Collection<PartitionHost> hosts) {
        this.hosts = hosts;
    }

    Tally of(String topic) {
        return byTopic.computeIfAbsent(topic, _ -> new Tally());
    }

    /**
     * Returns copies of all counters. Forgets a topic only if it has no partition on this loop and is not in {@code elsewhere},
     * because a counter must not go back when one of several partitions leaves the broker.
     */
    public Map<String, Tally> copies(Set<String> elsewhere) {
        if (!elsewhere.containsAll(byTopic.keySet())) {
            Set<String> hosted = hosts.stream().map(host -> host.name().topic()).collect(Collectors.toSet());
            byTopic.keySet().removeIf(topic -> !hosted.contains(topic) && !elsewhere.contains(topic));
        }
        Map<String, Tally> copies = new HashMap<>();
        byTopic.forEach((topic, counts) -> copies.put(topic, counts.copy()));
        return copies;
    }

    /** Passes the counters of each topic, which must not be kept. */
    public void forEach(BiConsumer<String, Tally> each) {
        byTopic.forEach(each);
    }
}
