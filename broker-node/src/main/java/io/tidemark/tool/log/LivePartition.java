package io.tidemark.tool.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.common.client.Retry;
import io.tidemark.common.json.Mappers;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.OffsetRange;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.RepairOrder;
import io.tidemark.node.ClientSettings;
import io.tidemark.node.ClusterCommand;
import io.tidemark.node.HttpProbe;
import io.tidemark.node.InventoryFacts;
import io.tidemark.node.ResolvedCluster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options that name one partition of a running cluster, and the way to give its replicas a {@link RepairOrder}. */
final class LivePartition {
    private static final int LOOKS_PER_SECOND = 5;

    /**
     * The answer of one replica.
     *
     * @param why its page {@code /why}; a missing node if it does not answer or is out of service
     */
    record Answer(int broker, JsonNode why) {
        boolean silent() {
            return why.isMissingNode();
        }

        boolean damaged() {
            return why.path("damage").isObject();
        }

        /** Returns the damaged ranges. */
        List<OffsetRange> ranges() {
            List<OffsetRange> ranges = new ArrayList<>();
            why.at("/damage/ranges")
                    .forEach(range -> ranges.add(new OffsetRange(
                            range.path("from").asLong(), range.path("to").asLong())));
            return ranges;
        }

        /** Returns the first offset of the range that this replica can read; -1 if it can read none. */
        long firstReadable(OffsetRange range) {
            long offset = Math.max(range.from(), why.path("logStart").asLong());
            for (OffsetRange damaged : ranges()) {
                offset = damaged.from() <= offset ? Math.max(offset, damaged.to()) : offset;
            }
            return offset < Math.min(range.to(), why.path("logEnd").asLong()) ? offset : -1;
        }

        private boolean done(RepairOrder order) {
            return silent()
                    || why.at("/scrub/order").asLong() == order.number()
                            && (!damaged() || why.at("/damage/repair").asText().equals("kept"));
        }

        String words() {
            return "broker " + broker + ": "
                    + (silent()
                            ? "does not answer"
                            : damaged()
                                    ? "cannot read " + why.at("/scrub/damaged").asText()
                                    : "no damage; segments repaired since its start: "
                                            + why.at("/scrub/repairs").asInt());
        }
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "600",
            description = "time to wait for the brokers (10m)")
    private Duration timeout;

    @Parameters(index = "0", paramLabel = "TOPIC")
    private String topic;

    @Parameters(index = "1", paramLabel = "PARTITION")
    private int partition;

    /** Returns the partition as the commands take it. */
    String arguments() {
        return topic + " " + partition;
    }

    /**
     * Gives an order, waits until the replicas have carried it out, and withdraws it.
     *
     * @param skip null for a search and a repair only
     */
    List<Answer> order(OffsetRange skip, String reason) throws IOException, InterruptedException {
        RepairOrder order = new RepairOrder(System.currentTimeMillis(), skip, reason);
        ResolvedCluster cluster = cluster();
        Map<String, Object> settings = new HashMap<>(cluster.inventory()
                .flatMap(InventoryFacts::login)
                .map(ClientSettings::read)
                .orElse(Map.of()));
        settings.putIfAbsent("bootstrap.servers", cluster.bootstrap());
        settings.putAll(Map.of(
                "client.id",
                "log.sh-" + System.getProperty("user.name"),
                "request.timeout.ms",
                10_000,
                "default.api.timeout.ms",
                20_000));
        try (Admin admin = Admin.create(settings)) {
            TopicDescription described =
                    admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
            if (partition < 0 || partition >= described.partitions().size()) {
                throw new IOException("topic " + topic + " has no partition " + partition);
            }
            Uuid id = described.topicId();
            ConfigEntry entry = new ConfigEntry(
                    RepairOrder.key(new PartitionId(
                            new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits()), partition)),
                    order.value());
            alter(admin, entry, AlterConfigOp.OpType.SET);
            try {
                return await(
                        order,
                        described.partitions().get(partition).replicas().stream()
                                .map(Node::id)
                                .sorted()
                                .toList());
            } finally {
                alter(admin, entry, AlterConfigOp.OpType.DELETE);
            }
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() instanceof UnknownTopicOrPartitionException
                            ? "topic " + topic + " does not exist"
                            : "the cluster at " + settings.get("bootstrap.servers") + " did not take the request: "
                                    + e.getCause().getMessage(),
                    e);
        }
    }

    private ResolvedCluster cluster() {
        LogTool tool = (LogTool) command.root().userObject();
        return tool.cluster
                .filter(_ -> !tool.sources.selectsReplicas())
                .orElseThrow(() -> new ParameterException(
                        command.commandLine(),
                        command.name() + " acts on all replicas, and takes neither --node nor --dir"));
    }

    private static void alter(Admin admin, ConfigEntry entry, AlterConfigOp.OpType type)
            throws ExecutionException, InterruptedException {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(new AlterConfigOp(entry, type))))
                .all()
                .get();
    }

    private List<Answer> await(RepairOrder order, List<Integer> replicas) throws IOException, InterruptedException {
        RateLimiter looks = RateLimiter.create(LOOKS_PER_SECOND);
        looks.acquire();
        List<Answer> answers = Retry.within(TimeUnit.SECONDS.toMillis(timeout.toSeconds()), waitedMs -> looks.acquire())
                .poll(() -> ask(replicas), all -> all.stream().allMatch(answer -> answer.done(order)));
        List<Integer> busy = answers.stream()
                .filter(answer -> !answer.done(order))
                .map(Answer::broker)
                .toList();
        if (!busy.isEmpty()) {
            throw new IOException("brokers " + busy + " are not done after " + timeout.toSeconds()
                    + " s. They go on, which this shows: " + ClusterCommand.of("why " + arguments()));
        }
        return answers;
    }

    private List<Answer> ask(List<Integer> replicas) throws IOException, InterruptedException {
        Map<Integer, JsonNode> pages = new HashMap<>();
        List<QuorumVoter> nodes = cluster().healthOfBrokers().stream()
                .filter(node -> replicas.contains(node.id()))
                .toList();
        for (HttpProbe.Reply reply :
                HttpProbe.ask(nodes, "/why?format=json&topic=" + topic + "&partition=" + partition)) {
            // Such a broker must not count as silent: --force would give up records that it has.
            if (reply.denied()) {
                throw new IOException("cannot ask broker " + reply.node().id() + ": " + reply.problem());
            }
            if (reply.answered() && reply.status() == HttpURLConnection.HTTP_OK) {
                pages.put(reply.node().id(), Mappers.strict().readTree(reply.body()));
            }
        }
        pages.values().removeIf(page -> !page.path("outOfService").isNull());
        return replicas.stream()
                .map(broker -> new Answer(
                        broker, pages.getOrDefault(broker, Mappers.strict().missingNode())))
                .toList();
    }
}
