package io.tidemark.broker.health.tier;

import com.google.common.collect.HashBasedTable;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TierView;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Joins the pointers in the metadata with the reports of all brokers. Each of them probes the store first. No method
 * blocks.
 *
 * @param store this broker's location of the store; empty if it has none
 */
public record TierSurvey(String store, String clusterId, Supplier<ClusterImage> image, Relay relay, Executor workers) {
    /** Takes an empty text. */
    public static final Question<String, Answer> QUESTION = new Question<>(QuestionId.TIER, String.class, Answer.class);

    /**
     * The time for a broker's answer. A broker whose store fails answers only once the failure has lasted long enough
     * to be reported.
     */
    private static final long PATIENCE_MS = TieredReplica.LASTING_MS + 4_000;

    /** @param replicas those that the broker leads, or whose cold reads fail */
    public record Answer(List<Row> replicas, List<String> problems) {}

    /** One replica in an {@link Answer}. */
    public record Row(PartitionId id, TierView.Local local) {}

    /** @param parameters {@code topic} and {@code partition} select, and {@code leaders=false} asks no broker */
    public CompletableFuture<TierView> view(Map<String, String> parameters) {
        CompletableFuture<Map<Integer, Optional<Answer>>> answers = "false".equals(parameters.get("leaders"))
                ? CompletableFuture.completedFuture(Map.of())
                : relay.survey(QUESTION, "", PATIENCE_MS, workers);
        return answers.thenApplyAsync(all -> joined(parameters, all), workers);
    }

    private TierView joined(Map<String, String> wanted, Map<Integer, Optional<Answer>> answers) {
        ClusterImage now = image.get();
        List<String> problems = new ArrayList<>();
        HashBasedTable<PartitionId, Integer, TierView.Local> reports = HashBasedTable.create();
        answers.forEach((broker, reply) -> {
            Answer answer = reply.orElse(new Answer(List.of(), List.of("it does not answer")));
            answer.problems.forEach(line -> problems.add("broker " + broker + ": " + line));
            answer.replicas.forEach(row -> reports.put(row.id, broker, row.local));
        });
        List<TierView.Partition> rows = new ArrayList<>();
        for (TopicState topic : now.allTopics()) {
            String name = topic.hidden() ? now.undo().deletion(topic.id()).name() : topic.name();
            if (!name.equals(wanted.getOrDefault("topic", name)) || !Tiering.covers(now, topic.name())) {
                continue;
            }
            for (PartitionState state : topic.partitions()) {
                String number = Integer.toString(state.id().partition());
                if (number.equals(wanted.getOrDefault("partition", number))) {
                    TierView.Partition row = new TierView.Partition(
                            name,
                            state.id(),
                            topic.hidden(),
                            state.leader(),
                            now.tier().pointer(state.id()),
                            reports.remove(state.id(), state.leader()));
                    rows.add(row);
                    reports.row(state.id())
                            .forEach((follower, local) -> local.problems()
                                    .forEach(
                                            line -> problems.add(row.name() + " on broker " + follower + ": " + line)));
                }
            }
        }
        rows.sort(Comparator.comparing(TierView.Partition::topic));
        return new TierView(store, clusterId, now.tier().storeId(), rows, problems);
    }
}
