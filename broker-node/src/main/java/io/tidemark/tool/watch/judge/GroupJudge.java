package io.tidemark.tool.watch.judge;

import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import io.tidemark.common.watch.Place;
import io.tidemark.common.watch.Sighting.Commit;
import io.tidemark.common.watch.Sighting.Delivery;
import io.tidemark.common.watch.Sighting.Member;
import io.tidemark.common.watch.Sighting.Position;
import io.tidemark.model.Quantities;
import io.tidemark.tool.watch.judge.Finding.Kind;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives the figures of one consumer group, and names its mistakes. */
final class GroupJudge {
    private final String group;
    private final String name;
    private final Evidence evidence;
    private final Scene scene;
    private final List<Seen<Delivery>> deliveries;
    private final List<Seen<Commit>> commits;
    private final SortedSet<String> clients = new TreeSet<>();
    private final SortedMap<Place, GroupPartition> partitions = new TreeMap<>();
    private final LagCourse lag;
    private final Waits waits;

    /** The gaps of the whole group, and those of each partition: it may go on with some while it waits for another. */
    private final List<List<Wait>> gaps;

    GroupJudge(String group, List<Seen<Delivery>> deliveries, Evidence evidence, Contents contents, Scene scene) {
        this.group = group;
        this.name = Names.group(group);
        this.evidence = evidence;
        this.scene = scene;
        this.deliveries = deliveries;
        this.commits = evidence.all(Commit.class)
                .filter(commit -> commit.what().group().equals(group))
                .toList();
        Function<Place, GroupPartition> of = place ->
                partitions.computeIfAbsent(place, _ -> new GroupPartition(place, evidence, contents.log(place)));
        evidence.all(Member.class)
                .map(Seen::what)
                .filter(member -> member.group().equals(group))
                .forEach(member -> clients.add(member.client()));
        deliveries.forEach(delivery -> {
            clients.add(delivery.what().client());
            of.apply(delivery.what().place()).deliveries.add(delivery);
        });
        commits.stream()
                .filter(commit -> commit.what().error() == null)
                .forEach(commit -> of.apply(commit.what().place()).commits.add(commit));
        evidence.all(Position.class)
                .filter(position -> position.what().group().equals(group)
                        && clients.contains(position.what().client()))
                .forEach(position -> of.apply(position.what().place()).positions.add(position));
        lag = new LagCourse(partitions, scene);
        Set<Place> needed = new HashSet<>(partitions.keySet());
        needed.add(evidence.coordinatorOfGroup(group));
        waits = new Waits(
                evidence,
                scene,
                evidence.outages(needed),
                Stream.<Seen<?>>concat(deliveries.stream(), commits.stream())
                        .map(Seen::broker)
                        .collect(Collectors.toSet()));
        commits.forEach(commit -> waits.held(commit, commit.what().heldMs()));
        gaps = Stream.concat(
                        Stream.of(lag),
                        partitions.entrySet().stream().map(one -> new LagCourse(Map.ofEntries(one), scene)))
                .map(this::gapsOf)
                .toList();
    }

    /** The time until the first commit is that of the group's start, unless the cluster has failed in it. */
    private List<Wait> gapsOf(LagCourse course) {
        List<Wait> all = Lists.transform(course.gaps(), gap -> waits.split(gap.lowerEndpoint(), gap.upperEndpoint()));
        boolean starting =
                all.size() > 1 && all.getFirst().clientMs() == all.getFirst().lastedMs();
        return List.copyOf(all.subList(starting ? 1 : 0, all.size()));
    }

    Optional<String> afterStop() {
        return waits.afterStop(
                name,
                gaps.getFirst(),
                " A group also waits for a killed member until its session.timeout.ms, unless it has a group.instance.id.");
    }

    WatchReport.Group figures(boolean confused) {
        return new WatchReport.Group(
                group,
                List.copyOf(clients),
                sum(GroupPartition::received),
                Waits.longest(gaps.stream().flatMap(List::stream)),
                sum(GroupJudge::skipped),
                confused ? null : sum(GroupPartition::readAgain),
                lag.most(),
                lag.mostAtMs(),
                lag.caughtUpMs(),
                lag.commitMs());
    }

    private long sum(ToLongFunction<GroupPartition> figure) {
        return partitions.values().stream().mapToLong(figure).sum();
    }

    private static long skipped(GroupPartition partition) {
        return partition.skipped().stream().mapToLong(partition::records).sum();
    }

    /** Counts the records from before the end of the faults that the group has not committed; 0 if commits were missed. */
    long owed() {
        return !evidence.missed().isEmpty()
                ? 0
                : sum(partition -> partition.owed(scene.healedMs().orElse(Long.MIN_VALUE)));
    }

    List<Finding> findings() {
        return Stream.of(skipping(), behind(), waiting())
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<Finding> skipping() {
        for (var partition : partitions.entrySet()) {
            for (Range<Long> gap : partition.getValue().skipped()) {
                boolean reset = partition.getValue().wasResetPast(gap);
                return Optional.of(
                        new Finding(
                                Kind.SKIPPED,
                                group,
                                name + (reset ? " had no committed offset, and" : "") + " skipped "
                                        + Quantities.countWithCommas(sum(GroupJudge::skipped), "record")
                                        + " that no broker had sent it, first in " + partition.getKey() + " at offset "
                                        + gap.lowerEndpoint(),
                                reset
                                        ? "set auto.offset.reset=earliest"
                                        : "go on at the committed offset after an error or a rebalance, and commit only what was received"));
            }
        }
        return Optional.empty();
    }

    private Optional<Finding> behind() {
        if (owed() == 0) {
            return Optional.empty();
        }
        boolean never = !deliveries.isEmpty()
                && commits.stream().allMatch(commit -> commit.what().error() != null);
        return Optional.of(
                never
                        ? new Finding(
                                Kind.BEHIND,
                                group,
                                name + " has read "
                                        + Quantities.countWithCommas(sum(GroupPartition::received), "record")
                                        + " and committed none, so a restart repeats or skips them",
                                "commit the offsets of the records that it has worked on")
                        : new Finding(
                                Kind.BEHIND,
                                group,
                                name + " had not committed " + Quantities.countWithCommas(owed(), "record") + " "
                                        + Quantities.time(
                                                scene.endMs() - scene.healedMs().orElseThrow())
                                        + " after the last fault",
                                "look for its error in the program's output; a consumer must go on after a failed commit, and"
                                        + " commit the offset after its last record"));
    }

    /** A group may also wait for a rebalance or for an open transaction, so only a silent broker counts against it. */
    private Optional<Finding> waiting() {
        String software = evidence.all(Member.class)
                .map(Seen::what)
                .filter(member -> member.group().equals(group))
                .map(Member::software)
                .findFirst()
                .orElse("");
        return gaps.stream()
                .flatMap(own -> waits.excessive(own).stream())
                .sorted(Comparator.comparingLong(Wait::clientMs).reversed())
                .flatMap(
                        wait -> waits
                                .silentBroker(wait)
                                .map(broker -> Waits.forSilence(group, name, wait, broker, software, 0))
                                .stream())
                .findFirst();
    }
}
