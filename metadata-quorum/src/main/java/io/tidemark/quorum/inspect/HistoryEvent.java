package io.tidemark.quorum.inspect;

import com.google.common.collect.Sets;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.MetadataEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * One entry of the metadata log as the console shows it, worded as by the command {@code why}. {@link EventSearch}
 * finds these events.
 *
 * @param kind of the command
 * @param tone "bad" if a broker, a disk or a leader was lost, "warn" if an ISR shrank, "good" for a recovery, else "plain"
 * @param partitions the number of changed partitions, of which {@code changes} has the first few
 */
public record HistoryEvent(
        long index, long timeMs, String kind, String tone, String cause, int partitions, List<Change> changes) {
    private static final int SHOWN = 3;

    /** @param words such as {@code leader 3 -> 1, ISR [3, 1, 2] -> [1, 2]} */
    public record Change(String topic, int partition, String words) {}

    HistoryEvent withCause(String other) {
        return new HistoryEvent(index, timeMs, kind, tone, other, partitions, changes);
    }

    /** Returns null if the entry changed nothing of interest. */
    static HistoryEvent of(Timeline.Step step, TopicNames names) {
        EventWords words = new EventWords(step, null, names);
        String cause = words.cause();
        List<EventWords.Changed> changed = words.changed();
        if (cause == null || cause.isEmpty() && changed.stream().noneMatch(HistoryEvent::movesARole)) {
            return null;
        }
        MetadataEntry entry = step.entry();
        long index = step.raw().index();
        // The partitions of users come before those of the coordinators.
        List<EventWords.Changed> shown = changed.stream()
                .sorted(Comparator.comparing(one -> one.name().startsWith("__")))
                .limit(SHOWN)
                .toList();
        if (cause.isEmpty()) {
            cause = shown.stream()
                    .map(one -> ownReason(entry, index, one))
                    .distinct()
                    .collect(Collectors.joining("; "));
        }
        return new HistoryEvent(
                index,
                entry.timestampMs(),
                entry.cause().kind(),
                DiskEvents.losesDisk(step) ? "bad" : tone(entry.cause(), changed),
                cause,
                changed.size(),
                shown.stream()
                        .map(one -> new Change(
                                names.of(one.after().id().topicId()),
                                one.after().id().partition(),
                                PartitionWords.brief(one.before(), one.after())))
                        .toList());
    }

    /** True if the leader, ISR, ELR or replicas change. A leader's bookkeeping would hide the event that caused it. */
    private static boolean movesARole(EventWords.Changed one) {
        return one.movesLeader()
                || !one.before().isr().equals(one.after().isr())
                || !one.before().elr().equals(one.after().elr())
                || !one.before().replicas().equals(one.after().replicas());
    }

    /**
     * An entry has room for the reasons of its first partitions only. Of the others, the change itself tells the most.
     */
    private static String ownReason(MetadataEntry entry, long index, EventWords.Changed changed) {
        String reason = CauseWords.of(entry, index, changed.after().id());
        Set<Integer> before = new TreeSet<>(changed.before().isr());
        Set<Integer> after = new TreeSet<>(changed.after().isr());
        if (before.equals(after)) {
            return reason;
        }
        return reason.replace(
                CauseWords.NO_REASON,
                after.containsAll(before)
                        ? ": replicas " + Sets.difference(after, before) + " have caught up"
                        : " removed the replicas " + Sets.difference(before, after) + " from the ISR");
    }

    private static String tone(MetadataEntry.Cause cause, List<EventWords.Changed> changed) {
        if (cause.kind().equals("FenceBrokers") && !FenceReasons.isOrderly(cause.reason())
                || changed.stream()
                        .anyMatch(one -> one.movesLeader() && !one.after().hasLeader())) {
            return "bad";
        }
        int growth = changed.stream()
                .mapToInt(one -> one.after().isr().size() - one.before().isr().size())
                .sum();
        return growth < 0 ? "warn" : growth > 0 || cause.kind().equals("UnfenceBroker") ? "good" : "plain";
    }
}
