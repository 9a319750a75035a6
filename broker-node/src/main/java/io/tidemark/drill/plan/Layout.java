package io.tidemark.drill.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes of a cluster, and the racks and machines that they share.
 *
 * @param places node ids by the words that a step uses for them: {@code rack NAME} or {@code host NAME}
 */
public record Layout(List<Integer> brokers, List<Integer> controllers, Map<String, Set<Integer>> places) {
    public static final String RACK = "rack ";
    public static final String HOST = "host ";

    public Layout {
        brokers = List.copyOf(brokers);
        controllers = List.copyOf(controllers);
        places = Map.copyOf(places);
    }

    /** Returns all nodes, controllers first, because brokers need them. */
    public List<Integer> nodes() {
        return Stream.concat(controllers.stream(), brokers.stream()).distinct().toList();
    }

    /** True if there is only one node, which has both roles. */
    public boolean isStandalone() {
        return brokers.size() == 1 && brokers.equals(controllers);
    }

    /** Returns the name of the node's rack; "" if it has none. */
    public String rackOf(int node) {
        return places.keySet().stream()
                .filter(place -> place.startsWith(RACK) && places.get(place).contains(node))
                .map(place -> place.substring(RACK.length()))
                .findFirst()
                .orElse("");
    }

    /** Returns the replicas of the partitions from {@code first} on. Leaders take turns, and replicas are spread over racks. */
    List<List<Integer>> assignment(int first, int partitions, int replicas) {
        return IntStream.range(first, first + partitions)
                .mapToObj(partition -> replicas(partition, replicas, List.of()))
                .toList();
    }

    /** @param takenRacks the racks of further replicas that the partition has already */
    public List<Integer> replicas(int partition, int count, List<String> takenRacks) {
        List<Integer> free = new ArrayList<>(brokers);
        Collections.rotate(free, -partition);
        List<Integer> replicas = new ArrayList<>();
        List<String> racks = new ArrayList<>(takenRacks);
        while (replicas.size() < count) {
            Integer next =
                    Collections.min(free, Comparator.comparingInt(id -> Collections.frequency(racks, rackOf(id))));
            free.remove(next);
            replicas.add(next);
            racks.add(rackOf(next));
        }
        return replicas;
    }
}
