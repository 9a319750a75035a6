package io.tidemark.tool.cli.topic;

import io.tidemark.tool.cli.common.Causes;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Confirmation;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Logs;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.cli.common.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs {@code tidemark topic delete}: shows how many records are at stake, and deletes the topics after consent. The
 * cluster keeps them restorable for {@code undo.retention.ms}, unless {@code --purge} is given.
 */
@Command(
        name = "delete",
        description = "Deletes topics with their records. 'tidemark topic restore' undoes that for undo.retention.ms.")
final class TopicDelete extends ClientCommand {
    @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "names, not patterns")
    private Set<String> names;

    @Option(names = "--purge", description = "erases them at once")
    private boolean purge;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected void run(Cluster cluster) throws IOException {
        List<TopicDescription> topics = names.stream().map(cluster::topic).toList();
        List<String> loss = new ArrayList<>();
        for (TopicDescription topic : topics) {
            if (topic.isInternal()) {
                throw new Failure(
                        topic.name()
                                + " holds the state of all groups or transactions; delete single groups with 'tidemark group delete'");
            }
            Logs logs = Logs.of(cluster, List.of(topic));
            int offline = topic.partitions().size() - logs.ends().size();
            loss.add("this deletes " + topic.name() + (purge ? " for good: " : ": ")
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
        try {
            printDeleted(cluster, byName);
        } finally {
            for (TopicDescription topic : topics) {
                if (purge && !answers.get(topic.topicId()).isCompletedExceptionally()) {
                    purge(cluster, topic);
                }
            }
        }
        if (!purge && !json) {
            tellHowToRestore(cluster, answers.keySet());
        }
    }

    private void tellHowToRestore(Cluster cluster, Set<Uuid> ids) {
        try {
            new OwnCalls(cluster)
                    .keptOf(ids)
                    .forEach(topic -> terminal.note("'tidemark topic restore " + topic.name() + "' undoes that"));
        } catch (IOException | KafkaException e) {
            // The deletion has succeeded, so the command must not fail.
            terminal.note("'tidemark topic deleted' shows whether that can be undone");
        }
    }

    private void purge(Cluster cluster, TopicDescription topic) throws IOException {
        new OwnCalls(cluster).purgeIfKept(topic.topicId());
        topic.partitions().stream()
                .flatMap(partition -> Causes.ids(partition.replicas()).stream())
                .distinct()
                .filter(broker -> !cluster.liveBrokers().contains(broker))
                .forEach(broker -> terminal.note(TopicPurge.keepsFiles(broker, topic.name())));
    }
}
