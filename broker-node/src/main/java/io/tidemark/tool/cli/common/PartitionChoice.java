package io.tidemark.tool.cli.common;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import picocli.CommandLine.Option;

/** The picocli mixin for {@code --partition}, which limits a command to some partitions of a topic. */
public final class PartitionChoice {
    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            split = ",",
            description = "only these partitions")
    private List<Integer> numbers = new ArrayList<>();

    public boolean isGiven() {
        return !numbers.isEmpty();
    }

    /** Returns the topic's chosen partitions, or all of them. Each must have a leader. */
    public List<TopicPartition> in(Cluster cluster, String name) {
        TopicDescription topic = cluster.topic(name);
        int count = topic.partitions().size();
        List<TopicPartition> chosen = new ArrayList<>();
        for (int number : numbers.isEmpty() ? IntStream.range(0, count).boxed().toList() : new TreeSet<>(numbers)) {
            if (number < 0 || number >= count) {
                throw new Failure("the topic " + name + " has the partitions 0 to " + (count - 1) + ", not " + number);
            }
            TopicPartitionInfo partition = topic.partitions().get(number);
            if (!Causes.hasLeader(partition)) {
                throw new Failure(name + "-" + number + ": "
                        + String.join("; ", Causes.ofReplicas(partition, cluster.liveBrokers(), 1))
                        + "; -p selects other partitions");
            }
            chosen.add(new TopicPartition(name, number));
        }
        return chosen;
    }
}
