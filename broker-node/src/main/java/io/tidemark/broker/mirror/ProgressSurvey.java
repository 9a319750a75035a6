package io.tidemark.broker.mirror;

import io.tidemark.broker.net.MemoryShortage;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.partition.PartitionHost;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirroredTopic;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gathers the progress of a mirror's partitions from their leaders, with one question to each broker. Nothing is cached,
 * and no method blocks.
 *
 * @param workers encode and decode the answers, which may have thousands of rows
 */
public record ProgressSurvey(
        Supplier<ClusterImage> image, Partitions partitions, Relay relay, MemoryShortage shortage, Executor workers) {
    /** Takes the name of a mirror. */
    public static final Question<String, Answer> QUESTION =
            new Question<>(QuestionId.MIRROR_PROGRESS, String.class, Answer.class);

    private static final long PATIENCE_MS = 1_000;

    /** The partitions that one broker leads. */
    public record Answer(List<MirrorProgress> partitions) {}

    /** Returns the partitions in order, without those whose leader does not answer within a second. */
    public CompletableFuture<List<MirrorProgress>> gather(String mirror) {
        return relay.survey(QUESTION, mirror, PATIENCE_MS, workers)
                .thenApplyAsync(
                        answers -> joined(answers.values().stream()
                                .flatMap(Optional::stream)
                                .map(Answer::partitions)),
                        workers);
    }

    /** Like {@link #gather}, for the partitions that this broker leads. */
    public CompletableFuture<List<MirrorProgress>> local(String mirror) {
        Set<TopicId> topics = image.get().mirrors().topicsOf(mirror).stream()
                .map(MirroredTopic::id)
                .collect(Collectors.toSet());
        List<CompletableFuture<List<MirrorProgress>>> parts = partitions.loops().stream()
                .map(loop -> CompletableFuture.supplyAsync(() -> on(loop, topics), loop::post)
                        .completeOnTimeout(List.of(), PATIENCE_MS, TimeUnit.MILLISECONDS))
                .toList();
        return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenApplyAsync(done -> joined(parts.stream().map(CompletableFuture::join)), workers);
    }

    private List<MirrorProgress> on(PartitionLoop loop, Set<TopicId> topics) {
        boolean lacksMemory = shortage.warning().isPresent();
        return loop.hosts().stream()
                .filter(host -> topics.contains(host.id().topicId()))
                .map(PartitionHost::progress)
                .filter(Objects::nonNull)
                .map(row -> lacksMemory ? withShortage(row) : row)
                .toList();
    }

    /**
     * Names this broker's shortage of memory as the reason why a partition lags. A shortage may fail only some fetches,
     * which is too brief to be reported as a stop.
     */
    private MirrorProgress withShortage(MirrorProgress row) {
        boolean lags = row.source() != null && !(row.caughtUp() && row.knowsDelay());
        return !lags || row.stop() != null || row.source().waitsFor() != null
                ? row
                : row.waitingFor("its leader, which is short of memory outside its heap; " + shortage.remedy());
    }

    /** During an election two brokers may report one partition; the newer leader counts. */
    private static List<MirrorProgress> joined(Stream<List<MirrorProgress>> parts) {
        Map<MirrorProgress, MirrorProgress> newest =
                new TreeMap<>(Comparator.comparing(MirrorProgress::topic).thenComparingInt(MirrorProgress::partition));
        BinaryOperator<MirrorProgress> newer =
                BinaryOperator.maxBy(Comparator.comparingInt(MirrorProgress::leaderEpoch));
        parts.flatMap(List::stream).forEach(row -> newest.merge(row, row, newer));
        return List.copyOf(newest.values());
    }
}
