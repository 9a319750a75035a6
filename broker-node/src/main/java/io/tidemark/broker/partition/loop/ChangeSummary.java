package io.tidemark.broker.partition.loop;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.LocalChanges;
import io.tidemark.model.metadata.PartitionState;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Summarises a metadata change of many partitions of this broker in one log line: how many changed in which way, and
 * some of their names.
 */
final class ChangeSummary {
    /** Up to this number of changed partitions, each has its own lines instead. */
    private static final int FEW = 10;

    private static final int NAMED = 3;

    private enum Change {
        LEADS("now leader of"),
        RESIGNED("no longer leader of"),
        FOLLOWS("follower of a new leader in"),
        NO_LEADER("no leader in"),
        MODE("other mode of copying in"),
        OTHER("other ISR or replicas in"),
        REMOVED("removed");

        private final String words;

        Change(String words) {
            this.words = words;
        }
    }

    private ChangeSummary() {}

    /** Empty if only few partitions change. */
    static Optional<String> of(ClusterImage before, ClusterImage after, LocalChanges changes, int broker) {
        int all = changes.changed().size() + changes.removed().size();
        if (all <= FEW) {
            return Optional.empty();
        }
        Map<Change, List<PartitionId>> ids = new EnumMap<>(Change.class);
        for (PartitionState state : changes.changed()) {
            ids.computeIfAbsent(change(before.partition(state.id()), state, broker), kind -> new ArrayList<>())
                    .add(state.id());
        }
        for (PartitionId id : changes.removed()) {
            ids.computeIfAbsent(Change.REMOVED, kind -> new ArrayList<>()).add(id);
        }
        return Optional.of(all + " partitions of this broker changed: "
                + ids.entrySet().stream()
                        .map(entry -> entry.getKey().words + " "
                                + some(entry.getValue(), entry.getKey() == Change.REMOVED ? before : after))
                        .collect(Collectors.joining(", ")));
    }

    /** @param before null if the partition is new here */
    private static Change change(PartitionState before, PartitionState after, int broker) {
        int leader = before == null ? PartitionState.NO_LEADER : before.leader();
        if (before != null && before.copy().mode() != after.copy().mode()) {
            return Change.MODE;
        } else if (after.leader() == leader) {
            return after.hasLeader() ? Change.OTHER : Change.NO_LEADER;
        } else if (after.leader() == broker) {
            return Change.LEADS;
        } else if (leader == broker) {
            return Change.RESIGNED;
        }
        return after.hasLeader() ? Change.FOLLOWS : Change.NO_LEADER;
    }

    private static String name(ClusterImage image, PartitionId id) {
        return image.anyTopic(id.topicId()).name() + "-" + id.partition();
    }

    private static String some(List<PartitionId> ids, ClusterImage image) {
        return ids.size() + " ("
                + ids.stream().limit(NAMED).map(id -> name(image, id)).collect(Collectors.joining(", "))
                + (ids.size() > NAMED ? ", ...)" : ")");
    }
}
