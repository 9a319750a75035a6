package io.tidemark.tool.cli.apply;

import com.google.common.base.Joiner;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.tidemark.common.defaults.DefaultsSurvey;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ApplyView;
import io.tidemark.model.metadata.ApplyView.Salt;
import io.tidemark.model.metadata.ApplyView.Uses;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.model.metadata.Ownership.Subject;
import io.tidemark.model.metadata.ScramUser;
import io.tidemark.node.KafkaAcls;
import io.tidemark.node.ScramSecrets;
import io.tidemark.tool.apply.ClusterState;
import io.tidemark.tool.apply.Definitions;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.OwnCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/**
 * Reads the {@link ClusterState} of Tidemark or Kafka, with a number of requests that hardly grows with the cluster. It asks
 * only for what the files need, so that a team needs no rights for the rest. All calls block.
 */
final class ClusterReader {
    private final Cluster cluster;
    private final OwnCalls calls;
    private final ApplyView view;
    private final Map<String, TopicDescription> described = new HashMap<>();
    private final List<String> otherQuotas = new ArrayList<>();

    ClusterReader(Cluster cluster) throws IOException {
        this.cluster = cluster;
        this.calls = new OwnCalls(cluster);
        this.view = calls.read(OwnResource.APPLY, ApplyView.class).orElse(ApplyView.NONE);
    }

    ApplyView view() {
        return view;
    }

    /** Returns a topic that an earlier call has read. */
    TopicDescription described(String topic) {
        return described.get(topic);
    }

    /** Returns the entities whose quotas an earlier call has left out, because they are not those of one user. */
    List<String> otherQuotas() {
        return otherQuotas;
    }

    /** Returns the names of the topics that can be restored; none if this user may not list them. */
    Set<String> deletedNames() throws IOException {
        try {
            return calls.deleted().stream()
                    .map(OwnResource.DeletedTopic::name)
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (AuthorizationException e) {
            return Set.of();
        }
    }

    ClusterState everything() {
        Set<String> groups = cluster
                .ifAllowed(cluster.admin
                        .listConfigResources(Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                        .all())
                .orElse(List.of())
                .stream()
                .map(ConfigResource::name)
                .collect(Collectors.toSet());
        return read(cluster.topicNames(false), groups, true, true, Set.of());
    }

    /** @param passwords those that the files give, by user */
    ClusterState forPlan(Definitions files, String owner, Map<String, String> passwords) throws IOException {
        SetMultimap<Kind, String> marked = HashMultimap.create();
        view.marks().forEach((key, mark) -> {
            if (Ownership.parse(mark).owner().equals(owner)) {
                marked.put(Subject.of(key).kind(), Subject.of(key).name());
            }
        });
        // A default can cost any topic its records.
        boolean defaults = files.defaults() != null || marked.containsKey(Kind.DEFAULT);
        Set<String> existing = cluster.topicNames(false);
        return read(
                defaults
                        ? existing
                        : Sets.intersection(Sets.union(files.topics().keySet(), marked.get(Kind.TOPIC)), existing),
                Sets.union(files.groups().keySet(), marked.get(Kind.GROUP)),
                defaults,
                !files.users().isEmpty() || marked.containsKey(Kind.USER),
                passwords.isEmpty() ? Set.of() : otherPasswords(passwords));
    }

    private ClusterState read(
            Set<String> topics, Set<String> groups, boolean defaults, boolean users, Set<String> otherPasswords) {
        ConfigResource all = new ConfigResource(ConfigResource.Type.BROKER, "");
        return new ClusterState(
                topics(topics),
                settings(ConfigResource.Type.GROUP, groups, ConfigSource.DYNAMIC_GROUP_CONFIG),
                defaults
                        ? settings(all.type(), Set.of(""), ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)
                                .get("")
                        : Map.of(),
                new DefaultsSurvey().read(cluster.admin),
                users ? acls() : Set.of(),
                users ? quotas() : Map.of(),
                users ? mechanisms().keySet() : Set.of(),
                otherPasswords,
                view);
    }

    private <T> T await(String what, KafkaFuture<T> answer) {
        try {
            return cluster.await(answer);
        } catch (AuthorizationException | UnsupportedVersionException | InvalidRequestException e) {
            throw new Failure("cannot read " + what + ": " + Failure.describe(e));
        }
    }

    private Map<String, ClusterState.Topic> topics(Set<String> existing) {
        cluster.topics(List.copyOf(existing)).forEach(topic -> described.put(topic.name(), topic));
        Map<String, Map<String, String>> settings =
                settings(ConfigResource.Type.TOPIC, described.keySet(), ConfigSource.DYNAMIC_TOPIC_CONFIG);
        Map<TopicPartition, PartitionReassignment> moving = cluster.ifAllowed(
                        cluster.admin.listPartitionReassignments().reassignments())
                .orElse(Map.of());
        Map<String, ClusterState.Topic> topics = new HashMap<>();
        described.forEach((name, topic) -> {
            SortedSet<Integer> replicas = new TreeSet<>();
            for (TopicPartitionInfo partition : topic.partitions()) {
                PartitionReassignment move = moving.get(new TopicPartition(name, partition.partition()));
                replicas.add(
                        move == null
                                ? partition.replicas().size()
                                : move.replicas().size()
                                        - move.removingReplicas().size());
            }
            topics.put(
                    name,
                    new ClusterState.Topic(
                            topic.topicId().toString(), topic.partitions().size(), replicas, settings.get(name)));
        });
        return topics;
    }

    /** Returns the values of each resource that have this source. */
    private Map<String, Map<String, String>> settings(
            ConfigResource.Type type, Set<String> names, ConfigSource source) {
        Map<String, Map<String, String>> all = new HashMap<>();
        for (List<String> some : Iterables.partition(names, Changes.ROWS)) {
            cluster.admin
                    .describeConfigs(some.stream()
                            .map(name -> new ConfigResource(type, name))
                            .toList())
                    .values()
                    .forEach((resource, answer) -> {
                        Map<String, String> values = new HashMap<>();
                        String whose = resource.isDefault() ? "the cluster" : resource.name();
                        await("the settings of " + whose, answer).entries().stream()
                                .filter(entry -> entry.source() == source)
                                .forEach(entry -> values.put(entry.name(), entry.value()));
                        all.put(resource.name(), values);
                    });
        }
        return all;
    }

    private Set<Acl> acls() {
        try {
            return await(
                            "the ACLs",
                            cluster.admin.describeAcls(AclBindingFilter.ANY).values())
                    .stream()
                    .map(KafkaAcls::of)
                    .collect(Collectors.toSet());
        } catch (SecurityDisabledException e) {
            return null;
        }
    }

    private Map<String, Map<String, Double>> quotas() {
        Map<String, Map<String, Double>> quotas = new HashMap<>();
        await(
                        "the quotas",
                        cluster.admin
                                .describeClientQuotas(ClientQuotaFilter.all())
                                .entities())
                .forEach((entity, values) -> {
                    String user = entity.entries().get(ClientQuotaEntity.USER);
                    if (user != null && entity.entries().size() == 1) {
                        quotas.put(user, values);
                    } else {
                        otherQuotas.add(Joiner.on(',')
                                .withKeyValueSeparator('=')
                                .useForNull("<default>")
                                .join(new TreeMap<>(entity.entries())));
                    }
                });
        return quotas;
    }

    /** Returns the mechanisms of each user who has a password. */
    Map<String, List<ScramMechanism>> mechanisms() {
        return Maps.transformValues(
                await("the users", cluster.admin.describeUserScramCredentials().all()),
                user -> user.credentialInfos().stream()
                        .map(ScramCredentialInfo::mechanism)
                        .toList());
    }

    /** Returns the users who lack the given password for SCRAM-SHA-512, or have another one for any mechanism. */
    private Set<String> otherPasswords(Map<String, String> passwords) throws IOException {
        Set<String> lacking = Maps.filterValues(mechanisms(), all -> !all.contains(ScramMechanism.SCRAM_SHA_512))
                .keySet();
        return Sets.union(
                Sets.intersection(passwords.keySet(), lacking), view.mayAlter() ? differing(passwords) : Set.of());
    }

    /** The broker compares fingerprints, so neither a password nor a stored key travels. */
    private Set<String> differing(Map<String, String> passwords) throws IOException {
        List<String> proofs = Stream.of(calls.read(OwnResource.APPLY + "?" + ApplyView.SALTS + "=true", Salt[].class)
                        .orElseThrow())
                .filter(salt -> passwords.containsKey(salt.user()))
                .map(salt -> salt.user() + ":" + salt.mechanism() + ":"
                        + ScramSecrets.fingerprint(ScramSecrets.ofPassword(
                                new ScramUser(salt.user(), salt.mechanism()),
                                passwords.get(salt.user()),
                                Base64.getDecoder().decode(salt.base64()),
                                salt.iterations())))
                .toList();
        return ask(ApplyView.PROOF, proofs, String[].class).stream()
                .flatMap(Stream::of)
                .collect(Collectors.toSet());
    }

    /** Returns the rights that the open connections of these principals have used. */
    Uses uses(Collection<String> principals) throws IOException {
        if (view.level() < MetadataLevel.OWNERS) {
            return new Uses(
                    List.of(), List.of("only Tidemark tells that, from metadata level " + MetadataLevel.OWNERS));
        }
        List<Uses> parts = ask(ApplyView.PRINCIPAL, principals, Uses.class);
        return new Uses(
                parts.stream().flatMap(part -> part.uses().stream()).distinct().toList(),
                parts.stream().flatMap(part -> part.gaps().stream()).distinct().toList());
    }

    private <T> List<T> ask(String parameter, Collection<String> values, Class<T> type) throws IOException {
        List<T> answers = new ArrayList<>();
        for (String resource : OwnCalls.withParameters(OwnResource.APPLY, parameter, List.copyOf(values))) {
            answers.add(calls.read(resource, type).orElseThrow());
        }
        return answers;
    }
}
