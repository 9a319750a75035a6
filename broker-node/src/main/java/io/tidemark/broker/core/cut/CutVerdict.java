package io.tidemark.broker.core.cut;

import io.tidemark.model.Cut;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.SavedOffset;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Joins the brokers' {@link Notes} into a cut (W5). A note counts only if a later image still shows its broker as the
 * leader, in the same leader epoch. No other broker can then have committed anything in that partition meanwhile.
 */
final class CutVerdict {
    private static final String TRANSACTIONS = "__transaction_state";
    private static final String GROUPS = "__consumer_offsets";
    private static final Set<String> INTERNAL = Set.of(TRANSACTIONS, GROUPS, "__share_group_state");
    private static final String DEPOSED = "its leader has just changed";

    private final Map<Integer, Notes> notes;
    private final ClusterImage image;
    private final Map<PartitionId, Cut.End> ends = new LinkedHashMap<>();
    private final List<Cut.Unreadable> unreadable = new ArrayList<>();
    private final Set<Integer> unreadGroups = new TreeSet<>();
    private final List<String> problems = new ArrayList<>();

    /**
     * @param notes by broker
     * @param current true if the image has all changes from before the last note
     */
    CutVerdict(Map<Integer, Notes> notes, ClusterImage image, boolean current) {
        this.notes = notes;
        this.image = image;
        if (!current) {
            problems.add("the controllers do not answer, so a leader may have changed unnoticed");
        }
        judge(TRANSACTIONS, "transactions", this::holdProblem);
        unreadGroups.addAll(judge(GROUPS, "group offsets", this::groupProblem));
        judgeEnds();
    }

    boolean atomic() {
        return problems.isEmpty() && unreadable.isEmpty();
    }

    Cut cut(long timeMs, long heldMs, int attempts) {
        return new Cut(
                timeMs,
                image.index(),
                List.copyOf(ends.values()),
                unreadable,
                offsets(),
                new Cut.UnreadGroups(unreadGroups, partitions(GROUPS).size()),
                problems,
                heldMs,
                attempts);
    }

    private List<PartitionState> partitions(String topic) {
        return image.topic(topic) == null ? List.of() : image.topic(topic).partitions();
    }

    /** Returns the partitions of an internal topic that have a problem, and adds one sentence for each reason. */
    private List<Integer> judge(String topic, String content, Function<PartitionState, String> problemOf) {
        Map<String, List<Integer>> byReason = new LinkedHashMap<>();
        for (PartitionState state : partitions(topic)) {
            String reason = notes.containsKey(state.leader()) ? problemOf.apply(state) : silence(state);
            if (reason != null) {
                byReason.computeIfAbsent(reason, first -> new ArrayList<>())
                        .add(state.id().partition());
            }
        }
        byReason.forEach((reason, numbers) -> problems.add("the " + content + " of " + topic + "-" + numbers.get(0)
                + " may not match the records: " + reason
                + (numbers.size() == 1 ? "" : " (" + numbers.size() + " partitions have this problem)")));
        return byReason.values().stream().flatMap(List::stream).toList();
    }

    private static String silence(PartitionState state) {
        return state.leader() < 0 ? "it has no leader" : "its leader, broker " + state.leader() + ", does not answer";
    }

    private String holdProblem(PartitionState state) {
        for (Notes.Hold hold : notes.get(state.leader()).holds()) {
            if (hold.partition() == state.id().partition() && hold.leaderEpoch() == state.leaderEpoch()) {
                return hold.problem();
            }
        }
        return DEPOSED;
    }

    private String groupProblem(PartitionState state) {
        int epoch = notes.get(state.leader())
                .groups()
                .epochs()
                .getOrDefault(state.id().partition(), -1);
        if (epoch < 0) {
            return "broker " + state.leader() + " is loading groups, or cannot read their offsets";
        }
        return epoch == state.leaderEpoch() ? null : DEPOSED;
    }

    private void judgeEnds() {
        Map<PartitionId, Cut.End> noted = new HashMap<>();
        Map<PartitionId, String> refused = new HashMap<>();
        notes.forEach((broker, own) -> {
            own.ends().stream().filter(end -> leads(broker, end.id())).forEach(end -> noted.put(end.id(), end));
            own.unreadable().stream()
                    .filter(one -> leads(broker, one.id()))
                    .forEach(one -> refused.put(one.id(), one.reason()));
        });
        for (TopicState topic : image.topics().values()) {
            if (!INTERNAL.contains(topic.name())) {
                topic.partitions().forEach(state -> judgeEnd(state, noted.get(state.id()), refused.get(state.id())));
            }
        }
    }

    private boolean leads(int broker, PartitionId id) {
        PartitionState state = image.partition(id);
        return state != null && state.leader() == broker;
    }

    private void judgeEnd(PartitionState state, Cut.End end, String refusal) {
        PartitionId id = state.id();
        if (end != null && end.leaderEpoch() == state.leaderEpoch()) {
            ends.put(id, end);
        } else if (!notes.containsKey(state.leader())) {
            unreadable.add(new Cut.Unreadable(id, silence(state)));
        } else if (refusal == null && state.leaderEpoch() == 0) {
            // The only leader that it has ever had did not know the partition yet, so it was empty.
            ends.put(id, new Cut.End(id, 0, 0, 0, -1));
        } else {
            unreadable.add(new Cut.Unreadable(id, refusal == null ? DEPOSED : refusal));
        }
    }

    private record Reader(String group, boolean share, TopicId topic) {}

    private List<Cut.GroupOffsets> offsets() {
        Map<Reader, Map<Integer, Cut.Offset>> all = new LinkedHashMap<>();
        List<PartitionState> homes = partitions(GROUPS);
        Cut.UnreadGroups unread = new Cut.UnreadGroups(unreadGroups, homes.size());
        // An offset that the metadata has saved for a restored topic counts until the group commits another (R7.86).
        for (TopicId topic : image.undo().topicsWithOffsets()) {
            for (SavedOffset saved : image.undo().offsets(topic)) {
                if (!unread.include(saved.group())) {
                    put(
                            all,
                            new Reader(saved.group(), false, topic),
                            new Cut.Offset(saved.partition(), saved.offset(), saved.leaderEpoch(), saved.metadata()));
                }
            }
        }
        notes.forEach((broker, own) -> {
            for (Cut.GroupOffsets group : own.groups().offsets()) {
                if (!homes.isEmpty()
                        && homes.get(Cut.partitionOf(group.group(), homes.size()))
                                        .leader()
                                == broker) {
                    Reader reader = new Reader(group.group(), group.share(), group.topic());
                    group.partitions().forEach(offset -> put(all, reader, offset));
                }
            }
        });
        List<Cut.GroupOffsets> offsets = new ArrayList<>();
        all.forEach((reader, rows) -> offsets.add(
                new Cut.GroupOffsets(reader.group(), reader.share(), reader.topic(), List.copyOf(rows.values()))));
        return offsets;
    }

    /** A client may commit any number. An offset beyond the end would skip the first records after a restore. */
    private void put(Map<Reader, Map<Integer, Cut.Offset>> all, Reader reader, Cut.Offset offset) {
        TopicState topic = image.topic(reader.topic());
        if (topic != null && !INTERNAL.contains(topic.name()) && topic.partition(offset.partition()) != null) {
            Cut.End end = ends.get(new PartitionId(topic.id(), offset.partition()));
            Cut.Offset kept = end != null && offset.offset() > end.highWatermark()
                    ? new Cut.Offset(offset.partition(), end.highWatermark(), -1, offset.metadata())
                    : offset;
            all.computeIfAbsent(reader, first -> new TreeMap<>()).put(offset.partition(), kept);
        }
    }
}
