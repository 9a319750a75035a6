package io.tidemark.tool.cli.apply;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.tidemark.common.json.Mappers;
import io.tidemark.model.metadata.ApplyOrder;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.Ownership;
import io.tidemark.model.metadata.Ownership.Kind;
import io.tidemark.model.metadata.Ownership.Subject;
import io.tidemark.model.metadata.Protection;
import io.tidemark.node.KafkaAcls;
import io.tidemark.node.OwnAdmin;
import io.tidemark.tool.apply.Definitions;
import io.tidemark.tool.apply.Plan;
import io.tidemark.tool.apply.Step;
import io.tidemark.tool.apply.Step.Phase;
import io.tidemark.tool.cli.common.Cluster;
import io.tidemark.tool.cli.common.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Sends the steps of a plan to the cluster, many in each request. A trial sends the same requests as far as the cluster can
 * check them without a change, so that it applies its policies, limits and rights. All calls block.
 */
final class Changes {
    /** The most rows in one request. */
    static final int ROWS = 1_000;

    /** The controllers compare each filter with every ACL, and allow five million comparisons with at most 100,000 ACLs. */
    private static final int FILTERS = 50;

    /** A broker takes this many partitions or resources in one request. */
    private static final int LARGEST_REQUEST = 10_000;

    private final Cluster cluster;
    private final Plan plan;
    private final Definitions files;
    private final boolean trial;
    private final Map<String, KafkaException> refusals = new LinkedHashMap<>();

    private Changes(Cluster cluster, Plan plan, Definitions files, boolean trial) {
        this.cluster = cluster;
        this.plan = plan;
        this.files = files;
        this.trial = trial;
    }

    /**
     * Changes nothing, and returns a sentence for each refusal of the cluster, with its cause.
     *
     * @param ownOrders false if the cluster does not know the orders of {@link ApplyOrder}
     */
    static Map<String, KafkaException> tryOut(Cluster cluster, Plan plan, Definitions files, boolean ownOrders) {
        Changes changes = new Changes(cluster, plan, files, true);
        changes.settings();
        if (ownOrders && !plan.changes().isEmpty()) {
            changes.marks(plan.all(Step.Mark.class));
            changes.replicas();
        }
        changes.partitions();
        changes.topics();
        changes.quotas();
        return changes.refusals;
    }

    /** Runs all phases in their order, and throws Failure after the first one that the cluster refuses in part. */
    static void make(Cluster cluster, Plan plan, Definitions files, Logins logins) throws IOException {
        Changes changes = new Changes(cluster, plan, files, false);
        for (Phase phase : Phase.values()) {
            switch (phase) {
                case CERTIFICATES -> logins.writeFiles();
                case CLAIMS, RELEASES -> changes.marks(plan.in(phase, Step.Mark.class));
                case DENIALS, GRANTS, OLD_GRANTS, OLD_DENIALS -> changes.acls(plan.in(phase, Step.ChangeAcl.class));
                case SETTINGS -> changes.settings();
                case REPLICAS -> changes.replicas();
                case PARTITIONS -> changes.partitions();
                case TOPICS -> changes.topics();
                case QUOTAS -> changes.quotas();
                case PASSWORDS, OLD_PASSWORDS -> logins.send(phase, changes::await);
                case OLD_TOPICS -> changes.deletions();
            }
            if (!changes.refusals.isEmpty()) {
                throw new Failure("only a part of the plan was applied; mend this, and repeat the command: "
                        + changes.refusals.keySet().iterator().next());
            }
        }
    }

    /** Notes a refusal. A timeout ends the command instead, because each further request would wait as long. */
    private void await(Subject subject, KafkaFuture<?> answer) {
        try {
            cluster.await(answer);
        } catch (TimeoutException e) {
            throw e;
        } catch (KafkaException e) {
            String place = subject == null
                    ? ""
                    : files.placeOf(subject).map(at -> at + ": ").orElse("") + "the " + subject + ": ";
            refusals.put(place + Failure.describe(e), e);
        }
    }

    private void order(ApplyOrder order) {
        await(
                null,
                new OwnAdmin(cluster.admin)
                        .order(
                                OwnResource.APPLY,
                                order.getClass().getSimpleName(),
                                Mappers.lenient().valueToTree(order)));
    }

    private void marks(List<Step.Mark> steps) {
        Function<Ownership, String> stored = mark -> mark == null ? "" : mark.stored();
        for (List<Step.Mark> some : Lists.partition(steps, ROWS)) {
            order(new ApplyOrder.Marks(
                    some.stream()
                            .map(step -> new ApplyOrder.Mark(
                                    step.subject().key(), stored.apply(step.before()), stored.apply(step.after())))
                            .toList(),
                    trial));
        }
    }

    private void acls(List<Step.ChangeAcl> steps) {
        for (List<Step.ChangeAcl> some : Lists.partition(steps, ROWS)) {
            List<AclBinding> acls =
                    some.stream().map(step -> KafkaAcls.binding(step.acl())).toList();
            if (some.getFirst().action() == Step.Action.ADD) {
                await(null, cluster.admin.createAcls(acls).all());
            } else {
                for (List<AclBinding> few : Lists.partition(acls, FILTERS)) {
                    await(
                            null,
                            cluster.admin
                                    .deleteAcls(Lists.transform(few, AclBinding::toFilter))
                                    .all());
                }
            }
        }
    }

    /**
     * A topic loses its protection only by a request that changes nothing else. The values that the protection has pinned go in a
     * second one, which no trial can check.
     */
    private void settings() {
        List<Step.Configure> all = plan.all(Step.Configure.class);
        Set<Subject> unprotected = all.stream()
                .filter(step -> step.key().equals(Protection.KEY) && "true".equals(step.from()))
                .map(Step::subject)
                .collect(Collectors.toSet());
        Map<Boolean, List<Step.Configure>> later = all.stream()
                .collect(Collectors.partitioningBy(step -> unprotected.contains(step.subject())
                        && step.to() == null
                        && Protection.PINNED.contains(step.key())));
        settings(later.get(false));
        if (!trial && refusals.isEmpty()) {
            settings(later.get(true));
        }
    }

    private void settings(List<Step.Configure> steps) {
        Map<ConfigResource, Collection<AlterConfigOp>> edits = new LinkedHashMap<>();
        Map<ConfigResource, Subject> subjects = new HashMap<>();
        for (Step.Configure step : steps) {
            ConfigResource resource = switch (step.subject().kind()) {
                case TOPIC ->
                    new ConfigResource(ConfigResource.Type.TOPIC, step.subject().name());
                case GROUP ->
                    new ConfigResource(ConfigResource.Type.GROUP, step.subject().name());
                default -> new ConfigResource(ConfigResource.Type.BROKER, "");
            };
            subjects.putIfAbsent(resource, step.subject());
            edits.computeIfAbsent(resource, _ -> new ArrayList<>())
                    .add(new AlterConfigOp(
                            new ConfigEntry(step.key(), step.to()), step.to() == null ? OpType.DELETE : OpType.SET));
        }
        // With a default among them, all go in one request; the cluster refuses one that is too large.
        boolean together = subjects.values().stream().anyMatch(subject -> subject.kind() == Kind.DEFAULT);
        for (List<ConfigResource> some : Iterables.partition(edits.keySet(), together ? edits.size() : ROWS)) {
            cluster.admin
                    .incrementalAlterConfigs(
                            Maps.toMap(some, edits::get), new AlterConfigsOptions().validateOnly(trial))
                    .values()
                    .forEach((resource, answer) -> await(resource.isDefault() ? null : subjects.get(resource), answer));
        }
    }

    private void replicas() {
        for (List<Step.SetReplicas> some : Lists.partition(plan.all(Step.SetReplicas.class), ROWS)) {
            Map<String, Integer> replicas = new HashMap<>();
            Map<String, ApplyOrder.Shape> shapes = new HashMap<>();
            for (Step.SetReplicas step : some) {
                Definitions.Topic topic = files.topics().get(step.subject().name());
                replicas.put(topic.name(), step.to());
                shapes.put(
                        topic.name(),
                        new ApplyOrder.Shape(Objects.requireNonNullElse(topic.partitions(), 0), topic.settings()));
            }
            order(new ApplyOrder.Replicas(replicas, trial, trial ? shapes : Map.of()));
        }
    }

    private void partitions() {
        for (List<Step.AddPartitions> some :
                inRequests(plan.all(Step.AddPartitions.class), step -> step.to() - step.from())) {
            Map<String, NewPartitions> counts = some.stream()
                    .collect(Collectors.toMap(
                            step -> step.subject().name(), step -> NewPartitions.increaseTo(step.to())));
            Map<String, KafkaFuture<Void>> answers = cluster.admin
                    .createPartitions(counts, new CreatePartitionsOptions().validateOnly(trial))
                    .values();
            some.forEach(
                    step -> await(step.subject(), answers.get(step.subject().name())));
        }
    }

    private void topics() {
        // The default is unknown here, and is hardly ever as large.
        int usualPartitions = 100;
        for (List<Step.CreateTopic> some : inRequests(
                plan.all(Step.CreateTopic.class),
                step -> Objects.requireNonNullElse(step.topic().partitions(), usualPartitions))) {
            CreateTopicsResult result = cluster.admin.createTopics(
                    some.stream().map(step -> newTopic(step.topic())).toList(),
                    new CreateTopicsOptions().validateOnly(trial));
            some.forEach(step ->
                    await(step.subject(), result.values().get(step.subject().name())));
        }
    }

    private static NewTopic newTopic(Definitions.Topic topic) {
        return new NewTopic(
                        topic.name(),
                        Optional.ofNullable(topic.partitions()),
                        Optional.ofNullable(topic.replicas()).map(Integer::shortValue))
                .configs(topic.settings());
    }

    /** Splits steps so that no request has too many partitions or rows. */
    private static <S> List<List<S>> inRequests(List<S> steps, ToIntFunction<S> partitions) {
        List<List<S>> requests = new ArrayList<>();
        long sum = 0;
        for (S step : steps) {
            sum += partitions.applyAsInt(step);
            if (requests.isEmpty()
                    || sum > LARGEST_REQUEST
                    || requests.getLast().size() == ROWS) {
                requests.add(new ArrayList<>());
                sum = partitions.applyAsInt(step);
            }
            requests.getLast().add(step);
        }
        return requests;
    }

    private void quotas() {
        ListMultimap<String, ClientQuotaAlteration.Op> byUser = LinkedListMultimap.create();
        plan.all(Step.SetQuota.class)
                .forEach(
                        step -> byUser.put(step.subject().name(), new ClientQuotaAlteration.Op(step.key(), step.to())));
        for (List<String> some : Iterables.partition(byUser.keySet(), ROWS)) {
            List<ClientQuotaAlteration> rows = some.stream()
                    .map(user -> new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)), byUser.get(user)))
                    .toList();
            cluster.admin
                    .alterClientQuotas(rows, new AlterClientQuotasOptions().validateOnly(trial))
                    .values()
                    .forEach((entity, answer) ->
                            await(new Subject(Kind.USER, entity.entries().get(ClientQuotaEntity.USER)), answer));
        }
    }

    private void deletions() {
        for (List<Step.DeleteTopic> some : Lists.partition(plan.all(Step.DeleteTopic.class), ROWS)) {
            Map<Uuid, KafkaFuture<Void>> answers = cluster.admin
                    .deleteTopics(TopicCollection.ofTopicIds(some.stream()
                            .map(step -> Uuid.fromString(step.id()))
                            .toList()))
                    .topicIdValues();
            some.forEach(step -> await(step.subject(), answers.get(Uuid.fromString(step.id()))));
        }
    }
}
