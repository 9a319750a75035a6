package io.tidemark.broker.health;

import com.google.common.collect.Comparators;
import io.tidemark.broker.coordinator.share.QueueView;
import io.tidemark.broker.core.share.RecordState;
import io.tidemark.broker.core.share.Run;
import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The unfinished records of one share group, for its page in the console. Each broker reports the partitions that it
 * leads ({@link #QUESTION}), and the console joins the reports. The size does not grow with the partitions.
 *
 * @param returned the records that were delivered, and wait for another delivery
 * @param expiredLocks counts since each leader took its partition over
 * @param heldBy the number of held records by member id
 * @param ranges those with the most deliveries, and then those that are held longest
 */
public record QueueReport(
        long returned,
        long pendingLetters,
        long expiredLocks,
        Map<String, Long> heldBy,
        List<Range> ranges,
        List<String> problems) {
    public static final Question<Wanted, QueueReport> QUESTION =
            new Question<>(QuestionId.QUEUE_REPORT, Wanted.class, QueueReport.class);

    private static final int MOST_RANGES = 20;
    private static final int MOST_PROBLEMS = 5;
    private static final Comparator<Range> WORST_FIRST = Comparator.comparingInt(Range::deliveries)
            .thenComparingLong(Range::heldForMs)
            .reversed()
            .thenComparing(Range::topic)
            .thenComparingInt(Range::partition);

    /** @param topics those that the console's user may describe */
    public record Wanted(String group, Set<String> topics) {}

    /**
     * Consecutive records in the same state, from the offset {@code first} on.
     *
     * @param member holds the lock; if it is null, both times are 0
     */
    public record Range(
            String topic,
            int partition,
            String first,
            long records,
            RecordState state,
            int deliveries,
            String member,
            long heldForMs,
            long lockEndsInMs) {}

    static QueueReport of(QueueView view) {
        long nowMs = view.nowMs();
        List<Range> ranges = new ArrayList<>();
        long returned = 0;
        for (Run run : view.runs()) {
            if (!run.state().done() && run.deliveries() > 0) {
                Run.Hold hold = Objects.requireNonNullElse(run.hold(), new Run.Hold(null, nowMs, nowMs));
                ranges.add(new Range(
                        view.log().topic(),
                        view.log().partition(),
                        Long.toString(run.first()),
                        run.size(),
                        run.state(),
                        run.deliveries(),
                        hold.member(),
                        nowMs - hold.sinceMs(),
                        Math.max(0, hold.deadlineMs() - nowMs)));
                returned += run.state() == RecordState.AVAILABLE ? run.size() : 0;
            }
        }
        return new QueueReport(
                returned,
                view.count(RecordState::awaitsLetter),
                view.expiredLocks(),
                view.holders().stream().collect(Collectors.toMap(QueueView.Holder::member, QueueView.Holder::records)),
                ranges,
                view.problem() == null ? List.of() : List.of(view.log() + ": " + view.problem()));
    }

    public static QueueReport join(Collection<QueueReport> parts) {
        Map<String, Long> heldBy = new TreeMap<>();
        parts.forEach(part -> part.heldBy.forEach((member, records) -> heldBy.merge(member, records, Long::sum)));
        return new QueueReport(
                parts.stream().mapToLong(QueueReport::returned).sum(),
                parts.stream().mapToLong(QueueReport::pendingLetters).sum(),
                parts.stream().mapToLong(QueueReport::expiredLocks).sum(),
                heldBy,
                parts.stream()
                        .flatMap(part -> part.ranges.stream())
                        .collect(Comparators.least(MOST_RANGES, WORST_FIRST)),
                parts.stream()
                        .flatMap(part -> part.problems.stream())
                        .limit(MOST_PROBLEMS)
                        .toList());
    }
}
