package io.tidemark.tool.cli.topic;

import com.google.common.collect.Maps;
import io.tidemark.tool.cli.common.ClientCommand;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Table;
import io.tidemark.tool.cli.common.Text;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TopicExistsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs {@code tidemark topic create}: creates one topic, with the cluster's defaults for all that is not given. */
@Command(
        name = "create",
        description = "Creates a topic.",
        footer = "%nExample: tidemark topic create orders -p 6 -r 3 -c cleanup.policy=compact")
final class TopicCreate extends ClientCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic's name")
    private String name;

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "else the cluster's num.partitions")
    private Integer partitions;

    @Option(
            names = {"-r", "--replicas", "--replication-factor"},
            paramLabel = "N",
            description = "else the cluster's default.replication.factor")
    private Short replicas;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "a setting of the topic")
    private Map<String, String> settings = new TreeMap<>();

    @Option(names = "--if-not-exists", description = "succeeds if the topic exists, and leaves it as it is")
    private boolean mayExist;

    @Override
    protected void run(Cluster cluster) {
        NewTopic topic = new NewTopic(name, Optional.ofNullable(partitions), Optional.ofNullable(replicas))
                .configs(Maps.transformEntries(settings, TopicConfig::stored));
        CreateTopicsResult result = cluster.admin.createTopics(List.of(topic));
        try {
            cluster.await(result.all());
        } catch (KafkaException e) {
            if (!mayExist || !(e instanceof TopicExistsException)) {
                throw new Failure("cannot create the topic " + name + ": " + Failure.describe(e));
            }
            print(Table.object("topic", name, "created", false), List.of(name + " exists already"));
            return;
        }
        Integer made = cluster.ifAllowed(result.numPartitions(name)).orElse(null);
        Integer copies = cluster.ifAllowed(result.replicationFactor(name)).orElse(null);
        print(
                Table.object("topic", name, "created", true, "partitions", made, "replicas", copies),
                List.of("created " + name
                        + (made == null
                                ? ""
                                : ": " + Text.count(made, "partition") + ", " + Text.count(copies, "replica"))));
    }
}
