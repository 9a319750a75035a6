package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Maps;
import io.tidemark.common.client.Brokers;
import io.tidemark.common.client.Leaders;
import io.tidemark.common.client.NetworkBrokers;
import io.tidemark.common.client.NotYet;
import io.tidemark.common.client.Retry;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.common.client.groups.GroupReader;
import io.tidemark.common.defaults.DefaultsSurvey;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorScope;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.KafkaAcls;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import io.tidemark.tool.mirror.MirrorCluster;
import io.tidemark.tool.mirror.MirrorException;
import io.tidemark.tool.mirror.MirrorHandle;
import io.tidemark.tool.mirror.SourceFence;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * A running cluster as a {@link MirrorCluster}, with the further lookups of the commands. Closing it closes the
 * connection.
 */
final class LiveMirrorCluster implements MirrorCluster, AutoCloseable {
    private static final List<TransactionState> UNFINISHED = List.of(
            TransactionState.ONGOING,
            TransactionState.PREPARE_COMMIT,
            TransactionState.PREPARE_ABORT,
            TransactionState.PREPARE_EPOCH_FENCE);

    final Cluster cluster;
    private final NetworkBrokers brokers;
    /** Null until a command reads groups. */
    private GroupReader groupReader;

    /** Selects the broker for the next Metadata request, so that a failed one is not asked for ever. */
    private int turn;

    LiveMirrorCluster(Cluster cluster) {
        this.cluster = cluster;
        brokers = new NetworkBrokers(cluster.admin, cluster.settings(Map.of()));
    }

    Admin admin() {
        return cluster.admin;
    }

    <T> T await(KafkaFuture<T> answer) {
        return cluster.await(answer);
    }

    AbstractResponse ask(int broker, AbstractRequest.Builder<?> request) {
        return Leaders.await(brokers, brokers.send(broker, request));
    }

    List<Integer> liveBrokers() {
        return await(admin().describeCluster().nodes()).stream()
                .map(Node::id)
                .sorted()
                .toList();
    }

    @Override
    public Brokers brokers() {
        return brokers;
    }

    @Override
    public String clusterId() {
        return await(admin().describeCluster().clusterId());
    }

    /** The admin client does not tell leader epochs. */
    @Override
    public Map<String, TopicLayout> topics() {
        List<Integer> live = liveBrokers();
        NotYet.expect(!live.isEmpty(), "the cluster has no active broker");
        var response = (MetadataResponse) ask(live.get(turn++ % live.size()), MetadataRequest.Builder.allTopics());
        return TopicLayout.of(response);
    }

    /** Kafka 2.8 lists none. A switch also finds those with records by the copy's last stable offsets. */
    @Override
    public List<String> transactions(Set<String> topics) throws IOException {
        List<String> ids = Retry.within(cluster.timeout.toMillis(), OwnCalls.PAUSE)
                .poll(this::unfinished, Optional::isPresent)
                .orElseThrow(() ->
                        new Failure("the transactions cannot be listed while brokers come and go; repeat the command"))
                .stream()
                .map(TransactionListing::transactionalId)
                .distinct()
                .toList();
        return List.copyOf(Maps.filterValues(
                        await(admin().describeTransactions(ids).all()),
                        one -> one.topicPartitions().stream()
                                .map(TopicPartition::topic)
                                .anyMatch(topics::contains))
                .keySet());
    }

    /**
     * Returns nothing if the call must be repeated. Kafka's client fails it with IllegalArgumentException if a broker has
     * returned since the client read the metadata, or has closed its connection.
     */
    private Optional<Collection<TransactionListing>> unfinished() {
        ListTransactionsOptions options = new ListTransactionsOptions().filterStates(UNFINISHED);
        try {
            return Optional.of(
                    cluster.ifAllowed(admin().listTransactions(options).all()).orElse(List.of()));
        } catch (KafkaException e) {
            if (e.getCause() instanceof IllegalArgumentException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Asks this source the questions of a switch once, so that no producer waits for logins and for classes to load.
     */
    void rehearse(List<MirrorView.Topic> copied) {
        try {
            transactions(Set.of());
            new Leaders(brokers, topics()).logEnds(Leaders.partitionsOf(copied));
        } catch (KafkaException | IOException e) {
            // The switch repeats the question, and reports a failure that lasts.
        }
    }

    /** Reads the groups that can be read, and names the others. */
    ClusterOffsets groups() {
        if (groupReader == null) {
            groupReader = new GroupReader(cluster.settings(Map.of()));
        }
        return ClusterOffsets.of(
                groupReader.read(await(admin().describeCluster().nodes()), false));
    }

    @Override
    public Map<Reader, Long> groupOffsets() {
        return groups().complete().offsets();
    }

    @Override
    public void commit(Map<Reader, Long> offsets) {
        new OffsetLowering(cluster).commit(offsets);
    }

    /** Returns nothing if the cluster has no authorizer. */
    Optional<Set<AclBinding>> acls() {
        try {
            return Optional.of(
                    Set.copyOf(await(admin().describeAcls(AclBindingFilter.ANY).values())));
        } catch (SecurityDisabledException e) {
            return Optional.empty();
        }
    }

    /** Returns the ACLs that the mirror derives from those of this source, and that its cluster lacks. */
    List<Acl> aclsMissingAt(LiveMirrorCluster copy, MirrorHandle mirror) throws MirrorException {
        MirrorScope scope = new MirrorScope(mirror.view(), mirror.mirror());
        return aclsMissingAt(copy, mirror, acl -> scope.copiesOf(acl).stream());
    }

    /** @param wanted gives the ACLs that the copy should have for one of this source, unless it has that one */
    List<Acl> aclsMissingAt(LiveMirrorCluster copy, MirrorHandle mirror, Function<Acl, Stream<Acl>> wanted)
            throws MirrorException {
        if (!mirror.mirror().settings().acls()) {
            return List.of();
        }
        Set<Acl> present =
                copy.acls().orElse(Set.of()).stream().map(KafkaAcls::of).collect(Collectors.toSet());
        return acls().orElse(Set.of()).stream()
                .map(KafkaAcls::of)
                .filter(acl -> !present.contains(acl))
                .flatMap(wanted)
                .filter(acl -> !present.contains(acl))
                .distinct()
                .sorted(Comparator.comparing(Acl::toString))
                .toList();
    }

    Map<String, Config> settings(Collection<String> topics) {
        Map<String, Config> all = new TreeMap<>();
        await(admin().describeConfigs(topics.stream()
                                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                                .toList())
                        .all())
                .forEach((topic, config) -> all.put(topic.name(), config));
        Map<String, String> corrections = all.isEmpty()
                ? Map.of()
                : Map.copyOf(new DefaultsSurvey().read(admin()).corrections());
        all.replaceAll((topic, config) -> DefaultsSurvey.corrected(config, corrections));
        return all;
    }

    static boolean isCompacted(Config topic) {
        return topic.get(TopicConfig.CLEANUP_POLICY_CONFIG).value().contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    @Override
    public SourceFence fence(SourceFence seal, String note) throws IOException {
        return (note.isEmpty() ? seals() : note.equals(Mirror.SEALED)) ? seal : new KafkaFence(this);
    }

    private boolean seals() throws IOException {
        return new OwnCalls(cluster).read(OwnResource.MIRROR, MirrorView.class).isPresent();
    }

    @Override
    public void give(MirrorOrder order) {
        new OwnCalls(cluster)
                .order(OwnResource.MIRROR, order.verb(), Mappers.lenient().valueToTree(order));
    }

    @Override
    public MirrorView view() throws IOException {
        return read(OwnResource.MIRROR, MirrorView.class);
    }

    @Override
    public MirrorStatus status(String mirror, String sync) throws IOException {
        MirrorStatus[] found = read(
                MirrorStatus.RESOURCE + "?name=" + mirror + (sync == null ? "" : "&partitions=false&sync=" + sync),
                MirrorStatus[].class);
        return found.length == 0 ? null : found[0];
    }

    <T> T read(String resource, Class<T> type) throws IOException {
        return new OwnCalls(cluster)
                .read(resource, type)
                .orElseThrow(() -> new Failure("the cluster at "
                        + cluster.settings(Map.of()).get(Cluster.SERVERS) + " can have no mirror: it runs Kafka"));
    }

    @Override
    public void close() {
        brokers.close();
        if (groupReader != null) {
            groupReader.close();
        }
        cluster.close();
    }
}
