package io.tidemark.broker.mirror.driver;

import com.google.common.base.Utf8;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.tidemark.broker.controllers.MetadataWaiter;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.coordinator.group.CommitReceiver;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.core.mirror.driver.CallFailed;
import io.tidemark.broker.core.mirror.driver.GroupCommit;
import io.tidemark.broker.core.mirror.driver.GroupCommit.Result;
import io.tidemark.broker.core.mirror.driver.LocalCluster;
import io.tidemark.broker.mirror.ProgressSurvey;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.net.relay.Reply;
import io.tidemark.model.MonoTime;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import io.tidemark.node.MonoClock;
import io.tidemark.node.OffsetBatches;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Carries the calls of a driver to the controllers and the brokers of this cluster, with the rights of this broker. Blocks. */
public record OwnCluster(
        Supplier<ClusterImage> images,
        QuorumPort quorum,
        MetadataWaiter metadata,
        ProgressSurvey survey,
        Groups groups,
        Relay relay,
        TopicRules topics,
        boolean hasAuthorizer)
        implements LocalCluster {
    /** Takes offsets to the broker that coordinates their groups. */
    public static final Question<GroupCommit[], Result[]> COMMIT =
            new Question<>(QuestionId.MIRROR_COMMITS, GroupCommit[].class, Result[].class);

    private static final long CONTROLLERS_MS = 30_000;
    /** Longer than the wait of a {@link CommitReceiver} for one group. */
    private static final long COORDINATOR_MS = CommitReceiver.PATIENCE_MS + 1_000;

    private static final int COMMITS_PER_QUESTION = 100;
    /** A question takes no further commit once it has so many offsets. */
    private static final int ROWS_PER_QUESTION = 5_000;

    /** The cluster's defaults for the settings of topics, and this broker's check of such settings. */
    public record TopicRules(Function<ClusterImage, ClusterDefaults> defaults, Predicate<Map<String, String>> legal) {}

    private record Sent(int broker, List<GroupCommit> commits, Reply<Result[]> reply) {}

    @Override
    public MonoTime now() {
        return MonoClock.SYSTEM.now();
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    @Override
    public ClusterImage image() {
        return images.get();
    }

    @Override
    public QuorumReply submit(QuorumCommand command) {
        QuorumReply.Answer answer;
        do {
            answer = await(quorum.submit(command), "controllers");
        } while (answer.error() == ErrorCode.UNFINISHED);
        await(metadata.whenApplied(answer.index()), "controllers");
        return answer.reply();
    }

    @Override
    public List<MirrorProgress> progress(String mirror) {
        return await(survey.gather(mirror), "leaders");
    }

    @Override
    public Map<String, Result> commit(List<GroupCommit> commits) {
        Map<String, Result> results = new HashMap<>();
        Map<Integer, Deque<GroupCommit>> byBroker = new TreeMap<>();
        for (GroupCommit commit : commits) {
            int broker = groups.partitionOf(commit.group())
                    .map(PartitionState::leader)
                    .orElse(PartitionState.NO_LEADER);
            if (broker == PartitionState.NO_LEADER) {
                results.put(
                        commit.group(),
                        Result.failed(
                                "it has no coordinator here; __consumer_offsets needs leaders, and as many brokers as offsets.topic.replication.factor"));
            } else {
                byBroker.computeIfAbsent(broker, first -> new ArrayDeque<>()).addAll(inBatches(commit));
            }
        }
        // Each broker has one question at a time, or the last of many would time out in the queue, round after round.
        while (!byBroker.isEmpty()) {
            List<Sent> sent = new ArrayList<>();
            byBroker.forEach((broker, waiting) -> sent.add(send(broker, waiting)));
            sent.forEach(one -> collect(one, byBroker.get(one.broker()), results));
            byBroker.values().removeIf(Deque::isEmpty);
        }
        return results;
    }

    private Sent send(int broker, Deque<GroupCommit> waiting) {
        List<GroupCommit> some = new ArrayList<>();
        int rows = 0;
        while (!waiting.isEmpty() && some.size() < COMMITS_PER_QUESTION && rows < ROWS_PER_QUESTION) {
            rows += waiting.peek().rows().size();
            some.add(waiting.remove());
        }
        return new Sent(broker, some, relay.ask(broker, COMMIT, some.toArray(GroupCommit[]::new)));
    }

    /** Notes the worst result of each group. A broker that does not answer fails its waiting commits too. */
    private static void collect(Sent sent, Deque<GroupCommit> waiting, Map<String, Result> results) {
        try {
            Result[] answers = sent.reply().await(COORDINATOR_MS);
            for (int i = 0; i < answers.length; i++) {
                results.merge(
                        sent.commits().get(i).group(),
                        answers[i],
                        BinaryOperator.maxBy(Comparator.comparing(Result::outcome)));
            }
        } catch (IOException e) {
            Iterables.concat(sent.commits(), waiting)
                    .forEach(commit -> results.put(commit.group(), Result.failed(e.getMessage())));
            waiting.clear();
        }
    }

    /** A coordinator writes each commit as one batch of a limited size. */
    private List<GroupCommit> inBatches(GroupCommit commit) {
        String longest = commit.rows().stream()
                .map(GroupCommit.Row::metadata)
                .max(Comparator.comparingInt(Utf8::encodedLength))
                .orElse("");
        int size = OffsetBatches.offsetsPerRequest(
                commit.group() + longest,
                commit.rows().stream()
                        .map(GroupCommit.Row::topicId)
                        .distinct()
                        .map(id -> image().topic(TopicId.parse(id)))
                        .filter(Objects::nonNull)
                        .map(TopicState::name));
        return Lists.transform(
                Lists.partition(commit.rows(), size), rows -> new GroupCommit(commit.group(), commit.share(), rows));
    }

    @Override
    public Map<String, String> topicDefaults() {
        return topics.defaults().apply(image()).values();
    }

    @Override
    public Set<String> unequalDefaults() {
        return topics.defaults().apply(image()).unequal();
    }

    @Override
    public boolean accepts(ConfigResource.Type type, Map<String, String> settings) {
        return type == ConfigResource.Type.GROUP
                ? groups.configs().problem(settings).isEmpty()
                : topics.legal().test(settings);
    }

    @Override
    public Ids ids(Set<String> prefixes) {
        Ids all = new Ids(new HashSet<>(), new HashSet<>());
        await(
                        relay.survey(UsedIds.QUESTION, prefixes.toArray(String[]::new), COORDINATOR_MS, Runnable::run),
                        "coordinators")
                .forEach((broker, answer) -> {
                    Ids some = answer.orElseThrow(
                            () -> new CallFailed(
                                    "broker " + broker
                                            + " does not tell its groups and transactional ids; upgrade it if it runs an older version"));
                    all.groups().addAll(some.groups());
                    all.transactional().addAll(some.transactional());
                });
        return all;
    }

    private static <T> T await(CompletionStage<T> answer, String asked) {
        try {
            return answer.toCompletableFuture().get(CONTROLLERS_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new CallFailed("the " + asked + " of this cluster do not answer; see 'tidemark cluster health'");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CallFailed("the driver is stopping");
        }
    }
}
