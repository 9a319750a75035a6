package io.tidemark.tool.watch.judge;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.tidemark.common.watch.Sighting.Commit;
import io.tidemark.common.watch.Sighting.Delivery;
import io.tidemark.common.watch.Sighting.Member;
import io.tidemark.common.watch.Sighting.Position;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the group of each fetch. A fetch names none, but its client sends heartbeats and commits under the same id. */
final class Readers {
    private final SortedMap<String, List<Seen<Delivery>>> deliveries = new TreeMap<>();
    private final Set<String> confused = new TreeSet<>();
    private final SortedSet<String> withoutGroup = new TreeSet<>();
    private final SortedSet<String> unread = new TreeSet<>();

    Readers(Evidence evidence) {
        SetMultimap<String, String> joined = TreeMultimap.create();
        SetMultimap<String, String> topics = TreeMultimap.create();
        evidence.all(Member.class).map(Seen::what).forEach(member -> joined.put(member.client(), member.group()));
        evidence.all(Commit.class).map(Seen::what).forEach(commit -> {
            joined.put(commit.client(), commit.group());
            topics.put(commit.group(), commit.place().topic());
        });
        evidence.all(Position.class)
                .map(Seen::what)
                .forEach(position ->
                        topics.put(position.group(), position.place().topic()));
        Set<String> readByStrangers = new HashSet<>();
        evidence.all(Delivery.class).forEach(delivery -> {
            String topic = delivery.what().place().topic();
            Set<String> candidates = joined.get(delivery.what().client());
            List<String> groups = candidates.stream()
                    .filter(group -> topics.containsEntry(group, topic))
                    .toList();
            if (groups.isEmpty()) {
                withoutGroup.add(delivery.what().client());
                readByStrangers.add(topic);
            } else if (groups.size() > 1) {
                confused.addAll(groups);
            }
            groups.forEach(group ->
                    deliveries.computeIfAbsent(group, _ -> new ArrayList<>()).add(delivery));
        });
        // A member that has asked where to begin and gets nothing is judged too, unless other clients may fetch for it.
        evidence.all(Position.class)
                .map(Seen::what)
                .filter(position -> joined.containsEntry(position.client(), position.group())
                        && !readByStrangers.contains(position.place().topic()))
                .forEach(position -> deliveries.putIfAbsent(position.group(), List.of()));
        evidence.all(Commit.class)
                .map(commit -> commit.what().group())
                .filter(group -> !deliveries.containsKey(group))
                .forEach(unread::add);
    }

    /** Returns the deliveries by group. One that may belong to several groups counts for each. */
    SortedMap<String, List<Seen<Delivery>>> deliveries() {
        return deliveries;
    }

    /** True if a client id of the group also serves another group that reads the same topic. */
    boolean isConfused(String group) {
        return confused.contains(group);
    }

    /** Returns the groups that commit, but of which no fetch was found. */
    SortedSet<String> unread() {
        return unread;
    }

    SortedSet<String> withoutGroup() {
        return withoutGroup;
    }
}
