package io.tidemark.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "delete", description = "Deletes topics with their records.")
final class TopicDelete extends ClientCommand {
    @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "names, not patterns")
    private Set<String> names;

    @Mixin
    private Confirmation confirmation;

    @Override
    void run(Cluster cluster) throws IOException {
        List<TopicDescription> topics = names.stream().map(cluster::topic).toList();
        List<String> loss = new ArrayList<>();
        for (TopicDescription topic : topics) {
            if (topic.isInternal()) {
                throw new Failure(topic.name()
                        + " holds the state of all groups or transactions; delete single groups with 'group delete'");
            }
            Logs logs = Logs.of(cluster, List.of(topic));
            int offline = topic.partitions().size() - logs.ends().size();
            loss.add("this deletes " + topic.name() + ": "
                    + Text.count(topic.partitions().size(), "partition") + " with up to "
                    + Text.count(logs.offsets(), "record")
                    + (offline == 0 ? "" : ", and all records of " + offline + " without a leader"));
        }
        confirmation.require(terminal, loss);
        // By id, so that a topic that was created again during the question stays.
        Map<Uuid, KafkaFuture<Void>> answers = cluster.admin
                .deleteTopics(TopicCollection.ofTopicIds(
                        topics.stream().map(TopicDescription::topicId).toList()))
                .topicIdValues();
        Map<String, KafkaFuture<Void>> byName = new TreeMap<>();
        topics.forEach(topic -> byName.put(topic.name(), answers.get(topic.topicId())));
        printDeleted(cluster, byName);
    }
}
