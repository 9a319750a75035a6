package io.tidemark.tool.backup.create;

import com.google.common.base.Joiner;
import io.tidemark.common.client.Environment;
import io.tidemark.common.client.Retry;
import io.tidemark.common.defaults.DefaultsSurvey;
import io.tidemark.common.defaults.TopicTerms;
import io.tidemark.config.Loopback;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.Cut;
import io.tidemark.model.PartitionId;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.quorum.ratis.ControllerClient;
import io.tidemark.tls.Operator;
import io.tidemark.tool.backup.CutCall;
import io.tidemark.tool.backup.format.BackupException;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * A running cluster as the {@link BackupSource} of backups. The image comes from the controllers, because brokers give
 * out no keys of users (W2); a secured quorum wants an operator's certificate for that. All else comes from brokers.
 */
public final class LiveCluster implements BackupSource, AutoCloseable {
    private static final int ANSWER_MS = 10_000;
    private static final int SIZES_MS = 3_000;
    private static final long RETRY_MS = 100;

    private final Admin admin;
    private final Environment environment;
    private final List<QuorumVoter> named;
    private final long patienceMs;
    private final DefaultsSurvey survey;
    private final Consumer<String> disagreements;
    /** The controller that answered last; null if none did. */
    private ControllerClient controller;

    /**
     * @param named the controllers; empty to ask a broker for them
     * @param disagreements receives a line for each default that differs between the brokers
     */
    public LiveCluster(
            Admin admin,
            Environment environment,
            List<QuorumVoter> named,
            long patienceMs,
            DefaultsSurvey survey,
            Consumer<String> disagreements) {
        this.survey = survey;
        this.disagreements = disagreements;
        this.admin = admin;
        this.environment = environment;
        this.named = named;
        this.patienceMs = patienceMs;
    }

    @Override
    public String clusterId() throws IOException {
        return Environment.await(admin.describeCluster().clusterId());
    }

    @Override
    public ClusterImage image(long leastIndex) throws IOException {
        // Until a controller has answered, a wrong address is likelier than an outage, so a failure is final.
        long limitMs = controller == null ? 0 : patienceMs;
        Map<QuorumVoter, String> problems = new LinkedHashMap<>();
        ClusterImage image = Retry.within(environment::nowMs, limitMs, waitedMs -> environment.sleep(RETRY_MS))
                .poll(
                        () -> {
                            ClusterImage ofLast = controller == null ? null : ask(leastIndex, problems);
                            return ofLast != null ? ofLast : askEach(leastIndex, problems);
                        },
                        Objects::nonNull);
        if (image == null) {
            throw new BackupException("a backup reads users and settings from a controller, and none answers: "
                    + Joiner.on("; ").withKeyValueSeparator(": ").join(problems)
                    + ". Run the command where it reaches one, or name their addresses with --controllers");
        }
        return image;
    }

    private ClusterImage askEach(long leastIndex, Map<QuorumVoter, String> problems) throws IOException {
        List<QuorumVoter> all = named.isEmpty() ? described() : named;
        String clusterId = clusterId();
        for (QuorumRpc rpc : QuorumRpc.values()) {
            for (QuorumVoter voter : all) {
                // Only a plain quorum on one machine can have quorum.rpc=netty.
                if (rpc == QuorumRpc.GRPC
                        || (Loopback.is(voter.host())
                                && Operator.current().identity().isEmpty())) {
                    controller = new ControllerClient(voter, all, clusterId, rpc, ANSWER_MS);
                    ClusterImage image = ask(leastIndex, problems);
                    if (image != null) {
                        return image;
                    }
                }
            }
        }
        return null;
    }

    /** Returns the controllers, the active one first. */
    private List<QuorumVoter> described() throws IOException {
        QuorumInfo quorum = Environment.await(admin.describeMetadataQuorum().quorumInfo());
        return quorum.nodes().values().stream()
                .flatMap(node -> node.endpoints().stream()
                        .limit(1)
                        .map(address -> new QuorumVoter(node.nodeId(), address.host(), address.port())))
                .sorted(Comparator.comparing(voter -> voter.id() != quorum.leaderId()))
                .toList();
    }

    /** Returns null, and drops the connection, unless the controller has such an image. */
    private ClusterImage ask(long leastIndex, Map<QuorumVoter, String> problems) throws IOException {
        String problem = "it lags behind";
        try {
            ClusterImage image = QueryCodec.decodeStatus(controller.ask(new QuorumQuery.Status()))
                    .image();
            if (image.index() >= leastIndex) {
                return image;
            }
        } catch (IOException | RuntimeException e) {
            problem = ControllerClient.firstLine(e);
        }
        problems.putIfAbsent(controller.controller(), problem);
        close();
        return null;
    }

    @Override
    public Map<String, String> topicDefaults(List<String> topics) throws IOException {
        Map<String, String> defaults = new TreeMap<>();
        for (int i = 0; i < topics.size() && defaults.isEmpty(); i++) {
            ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, topics.get(i));
            try {
                for (ConfigEntry entry : Environment.await(admin.describeConfigs(
                                        List.of(topic), new DescribeConfigsOptions().includeSynonyms(true))
                                .values()
                                .get(topic))
                        .entries()) {
                    entry.synonyms().stream()
                            .filter(origin -> origin.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                                    && origin.source() != ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG)
                            .findFirst()
                            // An unset min ISR depends on each topic's replicas, so it is no default of the cluster.
                            .filter(origin -> origin.source() != ConfigEntry.ConfigSource.DEFAULT_CONFIG
                                    || !entry.name().equals(ClusterImage.MIN_ISR_KEY))
                            .map(ConfigEntry.ConfigSynonym::value)
                            .ifPresent(value -> defaults.put(entry.name(), TopicTerms.legal(entry.name(), value)));
                }
            } catch (UnknownTopicOrPartitionException | TopicAuthorizationException e) {
                if (i == topics.size() - 1) {
                    throw new BackupException("cannot read the settings of the topic " + topic.name()
                            + ": it was just deleted, or this user needs DESCRIBE_CONFIGS on it");
                }
            }
        }
        ClusterDefaults all = survey.read(admin);
        defaults.putAll(all.corrections());
        for (String key : all.unequal()) {
            disagreements.accept("the brokers disagree on " + key + ", and the backup has " + defaults.get(key)
                    + " as the default: "
                    + all.byBroker(key).entrySet().stream()
                            .filter(one -> !one.getValue().equals(defaults.get(key)))
                            .map(one -> "broker " + one.getKey() + " has " + one.getValue())
                            .collect(Collectors.joining(", ")));
        }
        return defaults;
    }

    @Override
    public Map<PartitionId, Long> logSizes(ClusterImage image) throws IOException {
        List<Integer> active = image.brokers().values().stream()
                .filter(BrokerState::active)
                .map(BrokerState::id)
                .toList();
        Map<PartitionId, Long> sizes = new HashMap<>();
        for (var broker : admin.describeLogDirs(active, new DescribeLogDirsOptions().timeoutMs(SIZES_MS))
                .descriptions()
                .entrySet()) {
            try {
                Environment.await(broker.getValue())
                        .values()
                        .forEach(directory -> directory.replicaInfos().forEach((name, replica) -> {
                            TopicState topic = image.topic(name.topic());
                            PartitionState state = topic == null ? null : topic.partition(name.partition());
                            if (state != null && state.leader() == broker.getKey() && !replica.isFuture()) {
                                sizes.put(state.id(), replica.size());
                            }
                        }));
            } catch (KafkaException e) {
                // The sizes only serve to estimate the time and to save room.
            }
        }
        return sizes;
    }

    @Override
    public Cut cut() throws IOException {
        return CutCall.take(admin);
    }

    @Override
    public void close() throws IOException {
        if (controller != null) {
            controller.close();
            controller = null;
        }
    }
}
