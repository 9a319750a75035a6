package io.tidemark.drill.plan;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cluster and topics that a drill needs.
 *
 * @param layout the nodes; in a cluster that the drill starts, brokers are 1, 2, ... and controllers 101, 102, ...
 * @param distanceMs the round trip between nodes in different racks; 0 for none
 * @param prefix precedes the names that the file gives to topics, so that they are unique in a running cluster
 * @param settings properties by role: all, broker, controller
 * @param diskMb size in MiB of the small disks that some brokers get, by node id
 * @param directories the number of disks of the brokers that have several, by node id
 * @param fileSystem that of the disks in a drill that cuts the power
 */
public record ClusterPlan(
        Layout layout,
        long distanceMs,
        String prefix,
        Map<String, Map<String, String>> settings,
        Map<Integer, Integer> diskMb,
        Map<Integer, Integer> directories,
        FileSystemType fileSystem,
        List<TopicPlan> topics) {
    public static final int FIRST_CONTROLLER = 101;

    public ClusterPlan {
        settings = Map.copyOf(settings);
        diskMb = Map.copyOf(diskMb);
        directories = Map.copyOf(directories);
        topics = List.copyOf(topics);
    }

    /** True if the file gives the brokers a number of event loops, so that none is drawn. */
    public boolean setsLoops() {
        return Stream.of("all", "broker")
                .anyMatch(role -> settings.getOrDefault(role, Map.of()).containsKey(Loops.KEY));
    }

    /** True if the file lets the brokers acknowledge records that they have not synced. */
    public boolean optsOutOfSyncs() {
        return settings.values().stream()
                .anyMatch(ofRole -> "replicated".equalsIgnoreCase(ofRole.get("log.durability")));
    }

    /** Returns the names of all partitions of the drill's topics, as TOPIC-NUMBER. */
    public List<String> partitions() {
        return topics.stream()
                .flatMap(topic ->
                        IntStream.range(0, topic.assignment().size()).mapToObj(number -> topic.name() + "-" + number))
                .toList();
    }

    /**
     * A topic that the drill creates.
     *
     * @param assignment replicas of each partition, the preferred leader first
     */
    public record TopicPlan(String name, List<List<Integer>> assignment, Map<String, String> configs) {
        public TopicPlan {
            assignment = List.copyOf(assignment);
            configs = Map.copyOf(configs);
        }

        /** Returns the topic with the usual assignment, as if that many partitions came before its first. */
        TopicPlan turned(Layout layout, int turns) {
            return new TopicPlan(
                    name,
                    layout.assignment(
                            turns, assignment.size(), assignment.getFirst().size()),
                    configs);
        }
    }
}
