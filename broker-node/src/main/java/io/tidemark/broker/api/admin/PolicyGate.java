package io.tidemark.broker.api.admin;

import io.tidemark.broker.controllers.MetadataWaiter;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ApplyOrder;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorOrder.SourceTopic;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.NewTopic;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Answer;
import io.tidemark.model.metadata.QuorumReply.Rows;
import io.tidemark.model.metadata.QuorumReply.Topics;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Stands between the controllers and all parts of a broker that create or change topics, and applies the {@link Policies} to
 * their commands. It takes refused rows out of a command, and adds POLICY_VIOLATION for them to the reply. The controllers try
 * a command first where they can, so that a policy sees only valid rows, with the cluster's defaults filled in.
 *
 * @param defaultReplicas the replication factor of a copy that leaves it to the cluster
 * @param thread runs the policies
 */
public record PolicyGate(
        QuorumPort quorum,
        MetadataWaiter waiter,
        Supplier<ClusterImage> images,
        Policies policies,
        int defaultReplicas,
        Executor thread)
        implements QuorumPort {
    /** A kind of reply with a result for each row of its command. {@code results} returns null for a reply of another kind. */
    private record Form<R>(
            Function<QuorumReply, List<R>> results,
            Function<List<R>, QuorumReply> reply,
            Function<R, ErrorCode> error,
            BiFunction<R, String, R> refusal) {}

    private static final Form<Topics.Result> TOPICS = new Form<>(
            reply -> reply instanceof Topics topics ? topics.results() : null,
            Topics::new,
            Topics.Result::error,
            (tried, why) -> new Topics.Result(tried.name(), TopicId.ZERO, -1, -1, ErrorCode.POLICY_VIOLATION, why));
    private static final Form<Rows.Row> ROWS = new Form<>(
            reply -> reply instanceof Rows rows ? rows.rows() : null,
            Rows::new,
            Rows.Row::error,
            (tried, why) -> new Rows.Row(ErrorCode.POLICY_VIOLATION, why));

    @Override
    public CompletionStage<Answer> submit(QuorumCommand command) {
        if (command instanceof QuorumCommand.CreateTopics create) {
            return byRow(
                    TOPICS,
                    create.topics(),
                    this::ofNew,
                    (rows, trial) ->
                            new QuorumCommand.CreateTopics(rows, trial || create.validateOnly(), create.client()));
        } else if (command instanceof QuorumCommand.CreatePartitions grow) {
            return byRow(
                    TOPICS,
                    grow.topics(),
                    (row, tried) -> ofGrowth(row),
                    (rows, trial) ->
                            new QuorumCommand.CreatePartitions(rows, trial || grow.validateOnly(), grow.client()));
        } else if (command instanceof QuorumCommand.AlterConfigs alter) {
            return byRow(
                    ROWS,
                    alter.changes(),
                    (row, tried) -> policies.ofChange(row, images.get().configs(row.resource())),
                    (rows, trial) ->
                            new QuorumCommand.AlterConfigs(rows, trial || alter.validateOnly(), alter.client()));
        } else if (command instanceof QuorumCommand.RestoreTopic restore) {
            return asWhole(command, () -> ofRestored(restore));
        } else if (command instanceof QuorumCommand.Apply apply
                && apply.order() instanceof ApplyOrder.Replicas replicas) {
            return asWhole(
                    command,
                    () -> replicas.topics().entrySet().stream()
                            .map(row -> ofReplicas(
                                    row.getKey(),
                                    row.getValue(),
                                    replicas.planned().get(row.getKey())))
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElse(null));
        } else if (command instanceof QuorumCommand.BeginRestore begin) {
            return asWhole(
                    command,
                    () -> begin.order().topics().stream()
                            .map(copy ->
                                    ofCopy(copy.name(), copy.partitions(), copy.replicationFactor(), copy.configs()))
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElse(null));
        } else if (command instanceof QuorumCommand.OrderMirror order
                && order.order() instanceof MirrorOrder.Follow follow) {
            return CompletableFuture.completedFuture(follow)
                    .thenComposeAsync(one -> follow(one, order.client()), thread);
        }
        return quorum.submit(command);
    }

    /** Only changes of the ISR are attempted once, and no policy is about them. */
    @Override
    public CompletionStage<Answer> attempt(QuorumCommand command) {
        return quorum.attempt(command);
    }

    private <T, R> CompletionStage<Answer> byRow(
            Form<R> form,
            List<T> rows,
            BiFunction<T, R, String> check,
            BiFunction<List<T>, Boolean, QuorumCommand> command) {
        return quorum.submit(command.apply(rows, true))
                .thenCompose(trial -> waiter.whenApplied(trial.index()).thenApply(applied -> trial))
                .thenComposeAsync(
                        trial -> {
                            List<R> tried = form.results().apply(trial.reply());
                            if (tried == null) {
                                return CompletableFuture.completedFuture(trial);
                            }
                            List<T> passed = new ArrayList<>();
                            SortedMap<Integer, R> refused = new TreeMap<>();
                            for (int i = 0; i < rows.size(); i++) {
                                boolean valid = form.error().apply(tried.get(i)) == ErrorCode.NONE;
                                String why = valid ? check.apply(rows.get(i), tried.get(i)) : null;
                                if (valid && why == null) {
                                    passed.add(rows.get(i));
                                } else {
                                    refused.put(i, valid ? form.refusal().apply(tried.get(i), why) : tried.get(i));
                                }
                            }
                            return submitRest(
                                    form,
                                    passed,
                                    some -> command.apply(some, false),
                                    results -> refused.forEach(results::add));
                        },
                        thread);
    }

    private <T, R> CompletionStage<Answer> submitRest(
            Form<R> form, List<T> passed, Function<List<T>, QuorumCommand> command, Consumer<List<R>> addRefused) {
        return (passed.isEmpty() ? atOnce(form.reply().apply(List.of())) : quorum.submit(command.apply(passed)))
                .thenApply(answer -> {
                    if (form.results().apply(answer.reply()) == null) {
                        return answer;
                    }
                    List<R> results = new ArrayList<>(form.results().apply(answer.reply()));
                    addRefused.accept(results);
                    return new Answer(answer.index(), form.reply().apply(results));
                });
    }

    private CompletionStage<Answer> asWhole(QuorumCommand command, Supplier<String> check) {
        return CompletableFuture.supplyAsync(check, thread)
                .thenCompose(why -> why == null
                        ? quorum.submit(command)
                        : atOnce(new QuorumReply.Refused(ErrorCode.POLICY_VIOLATION, why)));
    }

    private CompletionStage<Answer> atOnce(QuorumReply reply) {
        return CompletableFuture.completedFuture(new Answer(images.get().index(), reply));
    }

    private String ofNew(NewTopic topic, Topics.Result tried) {
        return topic.assignment().isEmpty()
                ? policies.ofNew(topic.name(), tried.partitions(), tried.replicationFactor(), topic.configs())
                : policies.ofAssigned(topic);
    }

    /** A topic that the policy would refuse as it is, such as an older one, may grow as in Kafka. */
    private String ofGrowth(QuorumCommand.Growth growth) {
        TopicState topic = images.get().topic(growth.name());
        return topic == null
                        || ofExisting(topic, topic.name(), topic.partitions().size()) != null
                ? null
                : ofExisting(topic, topic.name(), growth.count());
    }

    /**
     * As with more partitions, only a topic that the policy accepts as it is can be refused.
     *
     * @param planned null if nothing else changes
     */
    private String ofReplicas(String name, int replicas, ApplyOrder.Shape planned) {
        TopicState topic = images.get().topic(name);
        if (topic == null || ofExisting(topic, name, topic.partitions().size()) != null) {
            return null;
        }
        return planned == null
                ? ofCopy(name, topic.partitions().size(), replicas, images.get().configs(ConfigResource.topic(name)))
                : ofCopy(name, Math.max(topic.partitions().size(), planned.partitions()), replicas, planned.settings());
    }

    private String ofRestored(QuorumCommand.RestoreTopic restore) {
        TopicState topic = images.get().anyTopic(restore.deletion().topicId());
        return topic == null
                ? null
                : ofExisting(topic, restore.name(), topic.partitions().size());
    }

    private String ofExisting(TopicState topic, String name, int partitions) {
        return ofCopy(
                name,
                partitions,
                topic.partition(0).targetReplicas(),
                images.get().configs(ConfigResource.topic(topic.name())));
    }

    private int usualReplicas() {
        return DefaultReplicas.allowed(images.get(), defaultReplicas);
    }

    private String ofCopy(String name, int partitions, int replicas, Map<String, String> configs) {
        String why = policies.ofNew(name, partitions, replicas == -1 ? usualReplicas() : replicas, configs);
        return why == null ? null : "the policy refuses the topic " + name + ": " + why;
    }

    /** A copy whose new settings are refused keeps the old ones, and still gets its partitions and leader epochs. */
    private CompletionStage<Answer> follow(MirrorOrder.Follow order, String client) {
        ClusterImage image = images.get();
        Mirror mirror = image.mirrors().named(order.name());
        if (mirror == null || mirror.version() != order.version()) {
            return atOnce(new QuorumReply.Refused(
                    ErrorCode.INVALID_UPDATE_VERSION, "the mirror " + order.name() + " has changed"));
        }
        List<SourceTopic> passed = new ArrayList<>();
        SortedMap<Integer, Rows.Row> absent = new TreeMap<>();
        Map<Integer, Rows.Row> unchanged = new HashMap<>();
        for (int i = 0; i < order.topics().size(); i++) {
            SourceTopic source = order.topics().get(i);
            String why = mirror.copiesSettings() ? ofMirrored(image, mirror.settings(), source) : null;
            if (why == null) {
                passed.add(source);
            } else if (image.topic(source.name()) == null) {
                absent.put(i, new Rows.Row(ErrorCode.POLICY_VIOLATION, why));
            } else {
                unchanged.put(
                        i,
                        new Rows.Row(
                                ErrorCode.POLICY_VIOLATION,
                                "the policy refuses the settings of " + source.name() + ": " + why));
                passed.add(new SourceTopic(
                        source.name(),
                        source.id(),
                        source.partitions(),
                        source.leaderEpoch(),
                        image.configs(ConfigResource.topic(source.name())),
                        source.replicas()));
            }
        }
        return submitRest(
                ROWS,
                passed,
                some -> new QuorumCommand.OrderMirror(
                        new MirrorOrder.Follow(order.name(), order.version(), some), client),
                results -> {
                    absent.forEach(results::add);
                    unchanged.forEach(results::set);
                });
    }

    private String ofMirrored(ClusterImage image, Mirror.Settings settings, SourceTopic source) {
        ConfigResource topic = ConfigResource.topic(source.name());
        Map<String, String> before = image.configs(topic);
        TopicState copy = image.topic(source.name());
        if (copy == null) {
            int replicas = settings.replicasOf(source, image, usualReplicas());
            Map<String, String> first = settings.followed(source, image, replicas);
            first.putAll(settings.configs());
            return ofCopy(source.name(), source.partitions(), replicas, first);
        }
        Map<String, String> after = settings.followed(source, image, copy);
        before.forEach((key, value) -> {
            after.putIfAbsent(key, null);
            after.remove(key, value);
        });
        return policies.ofValues(topic, after);
    }
}
