package io.tidemark.tool.cli.mirror;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.tidemark.common.client.Leaders;
import io.tidemark.common.client.NotYet;
import io.tidemark.common.client.TopicLayout;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.MirrorView;
import io.tidemark.tool.mirror.SourceFence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Fences a source that cannot seal its topics (M28). Every topic gets a size limit that only markers and tiny records
 * fit. It also stops super users, and the IAM users of Amazon MSK, to whom no ACL applies. A topic that has ACLs also
 * gets one that denies Write to everyone, and only that if the source refuses the limit. No other topic gets this ACL,
 * because its first ACL could lock its readers out.
 */
record KafkaFence(LiveMirrorCluster source) implements SourceFence {
    private static final String LIMIT = TopicConfig.MAX_MESSAGE_BYTES_CONFIG;

    /** With a lower limit, open transactions could not end. */
    private static final String MARKER_BYTES = "78";

    /** Kafka's controller refuses requests with very many changes. */
    private static final int PER_REQUEST = 2_000;

    /**
     * The changes that make the fence, which the mirror stores as its note. The note names every topic, because a copy
     * can be deleted before an undo.
     *
     * @param limits the topics that get the limit, each with its own earlier value or an empty text
     * @param denied the topics that get the denying ACL; not those that had it already
     */
    record Note(Map<String, String> limits, List<String> denied) {
        static Note of(Mirror mirror) throws IOException {
            return Mappers.lenient().readValue(mirror.fence(), Note.class);
        }

        String text() throws IOException {
            return Mappers.lenient().writeValueAsString(this);
        }

        List<AclBinding> acls() {
            return denied.stream().map(KafkaFence::denial).toList();
        }
    }

    /** True if a topic with these settings has one of the two fences. */
    static boolean stands(String topic, Config settings, Set<AclBinding> acls) {
        return acls.contains(denial(topic))
                || MARKER_BYTES.equals(settings.get(LIMIT).value());
    }

    private static AclBinding denial(String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:*", "*", AclOperation.WRITE, AclPermissionType.DENY));
    }

    @Override
    public String plan(List<MirrorView.Topic> topics) throws IOException {
        Set<AclBinding> acls = source.acls().orElse(Set.of());
        List<ResourcePattern> patterns =
                acls.stream().map(AclBinding::pattern).distinct().toList();
        List<String> names = topics.stream().map(MirrorView.Topic::name).toList();
        List<String> denied = names.stream()
                .filter(name -> !acls.contains(denial(name))
                        && patterns.stream()
                                .anyMatch(
                                        new ResourcePatternFilter(ResourceType.TOPIC, name, PatternType.MATCH)
                                                ::matches))
                .toList();
        Set<String> guarded = Set.copyOf(denied);
        Map<String, String> limits =
                ownLimits(limitable(names, name -> guarded.contains(name) || acls.contains(denial(name))));
        String note = new Note(limits, denied).text();
        // Thousands of very long names fit only once, and the limit is the fence that stops every user.
        return note.length() <= Mirror.MAX_FENCE_LENGTH
                ? note
                : new Note(
                                limits,
                                denied.stream()
                                        .filter(name -> !limits.containsKey(name))
                                        .toList())
                        .text();
    }

    /** A stored fence of release 0.4 gives no limit to a topic with ACLs. Such a topic still has its own value for the note. */
    @Override
    public String replan(Mirror mirror, List<MirrorView.Topic> topics) throws IOException {
        Note earlier = Note.of(mirror);
        Set<String> present = source.topics().keySet();
        Map<String, String> limits = new TreeMap<>(earlier.limits());
        List<String> missing = topics.stream()
                .map(MirrorView.Topic::name)
                .filter(name -> !limits.containsKey(name) && present.contains(name))
                .toList();
        limits.putAll(ownLimits(limitable(missing, name -> true)));
        String note = new Note(limits, earlier.denied()).text();
        return note.length() <= Mirror.MAX_FENCE_LENGTH ? note : mirror.fence();
    }

    /** Leaves out each topic that the ACL fences, if the source would refuse its limit. Changes nothing. */
    private List<String> limitable(List<String> topics, Predicate<String> getsAcl) {
        Set<String> refused = new HashSet<>();
        for (List<String> some :
                Iterables.partition(topics.stream().filter(getsAcl).toList(), PER_REQUEST)) {
            source.admin()
                    .incrementalAlterConfigs(
                            changes(some, topic -> MARKER_BYTES), new AlterConfigsOptions().validateOnly(true))
                    .values()
                    .forEach((topic, answer) -> {
                        if (isRefusal(answer)) {
                            refused.add(topic.name());
                        }
                    });
        }
        return topics.stream().filter(topic -> !refused.contains(topic)).toList();
    }

    private boolean isRefusal(KafkaFuture<Void> answer) {
        try {
            source.await(answer);
            return false;
        } catch (RetriableException e) {
            throw e;
        } catch (ApiException e) {
            return true;
        }
    }

    @Override
    public List<String> warnings(Mirror mirror, List<MirrorView.Topic> topics) throws IOException {
        Set<String> limited = Note.of(mirror).limits().keySet();
        List<String> others = topics.stream()
                .map(MirrorView.Topic::name)
                .filter(name -> !limited.contains(name))
                .toList();
        return others.isEmpty()
                ? List.of()
                : List.of("super users and the IAM users of Amazon MSK pass the fence of topics that get no size limit;"
                        + " stop those producers, or give the user of --admin AlterConfigs on: "
                        + MirrorStatus.some(others));
    }

    private Map<String, String> ownLimits(List<String> topics) {
        return Maps.transformValues(
                source.settings(topics),
                all -> all.get(LIMIT).source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                        ? all.get(LIMIT).value()
                        : "");
    }

    @Override
    public void raise(Mirror mirror, List<MirrorView.Topic> topics) throws IOException {
        Note note = Note.of(mirror);
        for (List<AclBinding> some : Lists.partition(note.acls(), PER_REQUEST)) {
            source.await(source.admin().createAcls(some).all());
        }
        setLimits(Maps.transformValues(note.limits(), old -> MARKER_BYTES));
    }

    @Override
    public boolean shown(Mirror mirror, List<MirrorView.Topic> topics, Map<String, TopicLayout> layout)
            throws IOException {
        Note note = Note.of(mirror);
        return source.liveBrokers().stream()
                .allMatch(broker -> denialsAt(broker, note.acls()).size()
                                == note.acls().size()
                        && limitedAt(broker, note).size() == note.limits().size());
    }

    /** Returns only when no broker shows the fence, since the driver would copy it from there. */
    @Override
    public void lift(Mirror mirror, List<MirrorView.Topic> topics) throws IOException {
        Note note = Note.of(mirror);
        ApiException refusal = null;
        try {
            for (List<AclBinding> some : Lists.partition(note.acls(), PER_REQUEST)) {
                source.await(source.admin()
                        .deleteAcls(Lists.transform(some, AclBinding::toFilter))
                        .all());
            }
            setLimits(Maps.filterKeys(note.limits(), source.topics()::containsKey));
        } catch (AuthorizationException | PolicyViolationException e) {
            // A source that refuses these changes has refused the fence too, unless a broker shows one.
            refusal = e;
        }
        for (int broker : source.liveBrokers()) {
            if (!denialsAt(broker, note.acls()).isEmpty()
                    || limitedAt(broker, note).stream()
                            .anyMatch(topic -> !note.limits().get(topic).equals(MARKER_BYTES))) {
                throw refusal != null
                        ? refusal
                        : new NotYet("broker " + broker + " of the source still shows the fence");
            }
        }
    }

    @Override
    public boolean leaks() {
        return true;
    }

    private void setLimits(Map<String, String> limits) {
        for (List<String> some : Iterables.partition(limits.keySet(), PER_REQUEST)) {
            source.await(source.admin()
                    .incrementalAlterConfigs(changes(some, limits::get))
                    .all());
        }
    }

    /** @param limit gives the new value of a topic, or an empty text to remove its own */
    private static Map<ConfigResource, Collection<AlterConfigOp>> changes(
            List<String> topics, UnaryOperator<String> limit) {
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        for (String topic : topics) {
            String value = limit.apply(topic);
            changes.put(
                    new ConfigResource(ConfigResource.Type.TOPIC, topic),
                    List.of(new AlterConfigOp(
                            new ConfigEntry(LIMIT, value),
                            value.isEmpty() ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET)));
        }
        return changes;
    }

    /** Returns those of the denying ACLs that the broker has. */
    private Set<AclBinding> denialsAt(int broker, List<AclBinding> denials) {
        if (denials.isEmpty()) {
            return Set.of();
        }
        var filter = new AclBindingFilter(
                ResourcePatternFilter.ANY, denials.get(0).entry().toFilter());
        var response = (DescribeAclsResponse) source.ask(broker, new DescribeAclsRequest.Builder(filter));
        Leaders.check("the source's ACLs", response.data().errorCode());
        return Sets.intersection(Set.copyOf(denials), Set.copyOf(DescribeAclsResponse.aclBindings(response.acls())));
    }

    /** Returns those of the note's topics that have the limit at the broker. */
    private List<String> limitedAt(int broker, Note note) {
        var request = new DescribeConfigsRequestData();
        note.limits()
                .keySet()
                .forEach(topic -> request.resources()
                        .add(new DescribeConfigsRequestData.DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.TOPIC.id())
                                .setResourceName(topic)
                                .setConfigurationKeys(List.of(LIMIT))));
        List<String> limited = new ArrayList<>();
        for (var topic : ((DescribeConfigsResponse) source.ask(broker, new DescribeConfigsRequest.Builder(request)))
                .data()
                .results()) {
            if (topic.errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                Leaders.check("the settings of " + topic.resourceName(), topic.errorCode());
            }
            if (topic.configs().stream().anyMatch(entry -> MARKER_BYTES.equals(entry.value()))) {
                limited.add(topic.resourceName());
            }
        }
        return limited;
    }
}
