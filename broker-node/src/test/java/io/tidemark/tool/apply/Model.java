package io.tidemark.tool.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.defaults.TopicTerms;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ApplyView;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.HeapLimit;
import io.tidemark.model.metadata.OwnResource.Standing;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.Ownership.Subject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** A cluster in memory, which carries out the steps of plans. */
final class Model {
    final Map<String, ClusterState.Topic> topics = new HashMap<>();
    final Map<String, Map<String, String>> groups = new HashMap<>();
    final Map<String, String> defaults = new HashMap<>();
    final Set<Acl> acls = new HashSet<>();
    final Map<String, Map<String, Double>> quotas = new HashMap<>();
    final Set<String> passwords = new HashSet<>();
    final Map<String, String> marks = new HashMap<>();
    final Map<HeapLimit, Long> room = new HashMap<>();
    Standing operator = new Standing("User:root", true, false);
    private int ids;

    /** The owner of the last plan. */
    private String owner = "hand";

    ClusterState state() {
        return new ClusterState(
                topics,
                groups,
                defaults,
                new ClusterDefaults(
                        TopicTerms.STANDARD, TopicTerms.of(defaults), Map.of(1, Map.of()), Map.of(1, Map.of())),
                acls,
                quotas,
                passwords,
                Set.of(),
                new ApplyView(7, 3, marks, Map.of(), Map.of(), List.of(), List.of(), room, operator, true, true));
    }

    Plan plan(String yaml, String owner, boolean prune) {
        this.owner = owner;
        return Planner.plan(Yaml.read(yaml).definitions(), state(), new Planner.Options(owner, prune, false));
    }

    /** Makes what the files define as an operator would by hand, without marks. */
    Model byHand(String yaml) {
        Map<String, String> before = Map.copyOf(marks);
        inOrder(Planner.plan(Yaml.read(yaml).definitions(), state(), new Planner.Options("hand", false, true)))
                .forEach(this::run);
        marks.clear();
        marks.putAll(before);
        return this;
    }

    Model apply(String yaml, String owner, boolean prune) {
        Plan plan = plan(yaml, owner, prune);
        assertThat(plan.refusals()).isEmpty();
        inOrder(plan).forEach(this::run);
        return this;
    }

    static List<Step> inOrder(Plan plan) {
        return plan.steps().stream().sorted(Comparator.comparing(Step::phase)).toList();
    }

    void run(Step step) {
        String name = step.subject().name();
        ClusterState.Topic topic = topics.get(name);
        switch (step) {
            case Step.Mark mark ->
                marks.compute(
                        mark.subject().key(),
                        (_, _) -> mark.after() == null ? null : mark.after().stored());
            case Step.CreateTopic(var subject, var wanted) -> {
                String id = new TopicId(7, ++ids).toString();
                put(
                        name,
                        id,
                        Objects.requireNonNullElse(wanted.partitions(), 1),
                        Objects.requireNonNullElse(wanted.replicas(), 3),
                        wanted.settings());
                marks.put(subject.key(), new Ownership(owner, true, id).stored());
            }
            case Step.DeleteTopic _ -> topics.remove(name);
            case Step.AddPartitions add ->
                put(name, topic.id(), add.to(), topic.replicas().first(), topic.settings());
            case Step.SetReplicas set -> put(name, topic.id(), topic.partitions(), set.to(), topic.settings());
            case Step.Configure set -> settingsOf(set.subject()).compute(set.key(), (_, _) -> set.to());
            case Step.SetQuota set -> {
                quotas.computeIfAbsent(name, _ -> new HashMap<>()).compute(set.key(), (_, _) -> set.to());
                quotas.remove(name, Map.of());
            }
            case Step.ChangeAcl change ->
                assertThat(change.action() == Step.Action.ADD ? acls.add(change.acl()) : acls.remove(change.acl()))
                        .isTrue();
            case Step.ChangePassword change ->
                assertThat(change.action() == Step.Action.ADD ? passwords.add(name) : passwords.remove(name))
                        .isTrue();
            case Step.IssueCertificate _ -> {}
        }
    }

    private Map<String, String> settingsOf(Subject subject) {
        return switch (subject.kind()) {
            case TOPIC -> topics.get(subject.name()).settings();
            case GROUP -> groups.computeIfAbsent(subject.name(), _ -> new HashMap<>());
            default -> defaults;
        };
    }

    private void put(String name, String id, int partitions, int replicas, Map<String, String> settings) {
        topics.put(
                name, new ClusterState.Topic(id, partitions, new TreeSet<>(Set.of(replicas)), new HashMap<>(settings)));
    }
}
