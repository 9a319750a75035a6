package io.tidemark.console.api;

import com.google.common.collect.Maps;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.health.lag.GroupLag;
import io.tidemark.broker.health.lag.LagSampler;
import io.tidemark.console.cluster.KafkaCalls;
import io.tidemark.console.cluster.Survey;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.GroupPace;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves {@code /api/v1/groups}: the list of groups, and one group with its members and partitions. The lag comes from
 * the samples that each coordinator's {@link LagSampler} takes, filtered by the user's rights.
 */
record GroupApi(Sources sources) {
    private static final int NAMED_TOPICS = 3;
    private static final int MOST_MEMBERS = 200;
    private static final long PATIENCE_MS = 2_000;

    private static final Comparator<Progress> WORST_FIRST =
            Comparator.comparing(progress -> progress == null ? null : progress.state(), GroupPace.State.WORST_FIRST);
    /** An unknown lag comes before one of 0. */
    private static final Comparator<Behind> FURTHEST_FIRST =
            Comparator.nullsLast(Comparator.comparingDouble((Behind lag) -> lag.seconds() == null ? 0 : lag.seconds())
                    .thenComparingDouble(lag -> lag.records() == null ? 0.5 : lag.records())
                    .reversed());

    private static final Comparator<Behind> MOST_RECORDS_FIRST =
            Comparator.nullsLast(Comparator.comparingDouble((Behind lag) -> lag.records() == null ? 0.5 : lag.records())
                    .reversed());

    /**
     * The lag of a group or of one partition; see {@link GroupLag.Sum}.
     *
     * @param records and {@code seconds}: null if unknown
     */
    record Behind(
            Long records,
            Double seconds,
            Double retentionMarginSeconds,
            long lost,
            long growth,
            int unknownPartitions) {
        static Behind of(GroupLag.Sum sum) {
            return new Behind(
                    sum.telling() ? sum.records() : null,
                    sum.telling() ? sum.ageMs() / 1e3 : null,
                    sum.marginMs() == null ? null : sum.marginMs() / 1e3,
                    sum.lost(),
                    sum.growth(),
                    sum.unknown());
        }
    }

    /**
     * The verdict on one partition; see {@link GroupPace}.
     *
     * @param transactionalId of the open transaction that holds the group here; null unless the user may describe it
     */
    record Progress(String topic, int partition, GroupPace.State state, String words, String transactionalId) {
        static Progress of(User user, String topic, GroupLag.OfPartition row) {
            boolean named = row.heldBy() != null
                    && row.open() != null
                    && user.sees(ResourceType.TRANSACTIONAL_ID, row.open().transactionalId());
            return row.pace() == null
                    ? null
                    : new Progress(
                            topic,
                            row.partition(),
                            row.pace().state(),
                            row.pace().words(),
                            named ? row.open().transactionalId() : null);
        }
    }

    /**
     * @param lag null if the group has no offsets that the user may see
     * @param progress that of the worst partition; null if unknown
     */
    record Row(
            String name,
            String type,
            String state,
            List<String> topics,
            int moreTopics,
            Behind lag,
            Progress progress) {}

    /** @param problems reasons why groups may be missing */
    record Listing(Rows<Row> groups, List<String> problems) {}

    /**
     * @param lag null if no offset is committed
     * @param heldBy the open transaction that holds the group here, or null
     */
    record Partition(
            String topic,
            int partition,
            String client,
            String committed,
            String end,
            Behind lag,
            String heldBy,
            Progress progress) {}

    record Member(String id, String client, String host, int partitions) {}

    /** @param memberCount null if the user may not see the members */
    record Detail(
            Row group,
            int coordinator,
            long measuredMs,
            Integer memberCount,
            List<Member> members,
            Rows<Partition> partitions,
            boolean mayMove,
            boolean mayDelete) {}

    Listing list(User user, Request request) {
        String topic = request.text("topic", null);
        if (topic != null) {
            user.needTopic(AclOperation.DESCRIBE, topic);
        }
        Survey.Result<LagSampler.Sample> samples = sources.lag().take();
        List<Row> rows = new ArrayList<>(rows(user, samples, topic));
        switch (request.text("sort", "lag")) {
            case "progress" -> rows.sort(Comparator.comparing(Row::progress, WORST_FIRST));
            case "name" -> rows.sort(Comparator.comparing(Row::name));
            case "records" -> rows.sort(Comparator.comparing(Row::lag, MOST_RECORDS_FIRST));
            default -> {}
        }
        return new Listing(Rows.matching(request, rows.stream(), Row::name), whyMissing(user, samples));
    }

    /** Returns the reasons why the samples may lack groups. */
    static List<String> whyMissing(User user, Survey.Result<LagSampler.Sample> samples) {
        List<String> problems = new ArrayList<>(samples.silent().values());
        TopicState offsets = user.image().topic(Topic.GROUP_METADATA_TOPIC_NAME);
        if (offsets != null) {
            Maps.filterValues(samples.answers(), sample -> !sample.complete())
                    .forEach((broker, sample) -> problems.add("broker " + broker + " is still reading its groups"));
            if (!offsets.partitions().stream().allMatch(PartitionState::hasLeader)) {
                problems.add("partitions of " + offsets.name() + " have no leader");
            }
        }
        return problems;
    }

    /**
     * Returns the groups that ListGroups would give the user, the one that is furthest behind first.
     *
     * @param only a topic, or null for all
     */
    static List<Row> rows(User user, Survey.Result<LagSampler.Sample> samples, String only) {
        boolean listsAll = only == null && user.seesCluster();
        Map<String, Row> rows = new TreeMap<>();
        for (LagSampler.Sample sample : samples.answers().values()) {
            for (GroupLag group : sample.groups()) {
                if (user.sees(ResourceType.GROUP, group.id())) {
                    rows.put(group.id(), row(user, group, only));
                } else if (listsAll) {
                    rows.put(group.id(), new Row(group.id(), group.type(), group.state(), List.of(), 0, null, null));
                }
            }
        }
        return rows.values().stream()
                .filter(row -> only == null || !row.topics().isEmpty())
                .sorted(Comparator.comparing(Row::lag, FURTHEST_FIRST))
                .toList();
    }

    /** @param only a topic, or null for all */
    private static Row row(User user, GroupLag group, String only) {
        Predicate<String> shown = only == null ? user::topic : only::equals;
        List<String> topics = group.topics().stream()
                .map(GroupLag.OfTopic::topic)
                .filter(shown)
                .toList();
        int named = Math.min(NAMED_TOPICS, topics.size());
        // The lag in the other topics is unknown to this user, so the sum is a lower bound.
        boolean partial = only == null && topics.size() < group.topics().size();
        GroupLag.Sum sum = group.sum(shown).plus(partial ? GroupLag.Sum.UNKNOWN : GroupLag.Sum.NONE);
        return new Row(
                group.id(),
                group.type(),
                group.state(),
                topics.subList(0, named),
                topics.size() - named,
                topics.isEmpty() && group.known() ? null : Behind.of(sum),
                group.worst(shown)
                        .map(topic -> Progress.of(user, topic.topic(), topic.worst()))
                        .orElse(null));
    }

    /** Returns a sample with the one group that the request names, or throws a Refusal. */
    LagSampler.Sample sample(User user, Request request, boolean anew) {
        String name = name(request);
        user.need(AclOperation.DESCRIBE, ResourceType.GROUP, name);
        Refusal unknown =
                new Refusal(404, "the group " + name + " does not exist, or is too new to have been measured");
        int coordinator = Groups.coordinatorIn(user.image(), name);
        if (coordinator < 0) {
            throw user.image().topic(Topic.GROUP_METADATA_TOPIC_NAME) == null
                    ? unknown
                    : Refusal.unavailable("the group " + name + " has no coordinator; start the brokers that are down");
        }
        try {
            LagSampler.Sample sample = (anew
                            ? sources.backend().requests()
                            : sources.backend().questions())
                    .ask(coordinator, LagSampler.QUESTION, new LagSampler.Wanted(name, anew))
                    .await(anew ? KafkaCalls.CHANGE_MS : PATIENCE_MS);
            if (sample.groups().isEmpty()) {
                throw sample.complete()
                        ? unknown
                        : Refusal.unavailable("broker " + coordinator + " is still reading its groups");
            }
            return sample;
        } catch (IOException e) {
            throw Refusal.unavailable(e.getMessage());
        }
    }

    Detail one(User user, Request request) {
        LagSampler.Sample sample = sample(user, request, false);
        GroupLag group = sample.groups().get(0);
        Optional<List<Members.Member>> members = new Members(sources.kafka(), user, group).read();
        Map<TopicPartition, String> clients = new HashMap<>();
        members.orElse(List.of())
                .forEach(member -> member.partitions().forEach(owned -> clients.put(owned, member.client())));
        List<Partition> rows = new ArrayList<>();
        for (GroupLag.OfTopic topic : group.topics()) {
            Optional.ofNullable(user.image().topic(topic.topic()))
                    .map(Placement::numbers)
                    .orElse(List.of())
                    .forEach(partition -> clients.putIfAbsent(new TopicPartition(topic.topic(), partition), null));
            topic.partitions()
                    .forEach(row -> rows.add(new Partition(
                            topic.topic(),
                            row.partition(),
                            clients.remove(new TopicPartition(topic.topic(), row.partition())),
                            offset(row.committed()),
                            offset(row.end()),
                            Behind.of(row.lag()),
                            row.heldBy(),
                            Progress.of(user, topic.topic(), row))));
        }
        // The partitions that are left have no committed offset.
        clients.forEach((owned, client) ->
                rows.add(new Partition(owned.topic(), owned.partition(), client, null, null, null, null, null)));
        Comparator<Partition> byName = Comparator.comparing(Partition::topic).thenComparingInt(Partition::partition);
        Comparator<Partition> byLag =
                Comparator.comparing(Partition::lag, FURTHEST_FIRST).thenComparing(byName);
        rows.sort(
                switch (request.oneOf("sort", "lag", "name", "progress", "records")) {
                    case "records" ->
                        Comparator.comparing(Partition::lag, MOST_RECORDS_FIRST).thenComparing(byName);
                    case "lag" -> byLag;
                    case "name" -> byName;
                    default ->
                        Comparator.comparing(Partition::progress, WORST_FIRST).thenComparing(byLag);
                });
        return new Detail(
                row(user, group, null),
                Groups.coordinatorIn(user.image(), group.id()),
                sample.atMs(),
                members.map(List::size).orElse(null),
                members.orElse(List.of()).stream()
                        .sorted(Comparator.comparing(Members.Member::id))
                        .limit(MOST_MEMBERS)
                        .map(member -> new Member(
                                member.id(),
                                member.client(),
                                member.host(),
                                member.partitions().size()))
                        .toList(),
                Rows.matching(
                        request,
                        rows.stream().filter(row -> user.topic(row.topic())),
                        row -> row.topic() + "-" + row.partition()),
                user.has(AclOperation.READ, ResourceType.GROUP, group.id()),
                user.has(AclOperation.DELETE, ResourceType.GROUP, group.id()));
    }

    /** Throws a Refusal if the group has members, because the coordinator would refuse to move or delete it. */
    static void needNoMembers(GroupLag group) {
        if (!group.state().equalsIgnoreCase("empty")) {
            throw new Refusal(409, "the group " + group.id() + " has members; stop them first");
        }
    }

    private static String offset(long offset) {
        return offset < 0 ? null : Long.toString(offset);
    }

    /** Returns the group of a call. A parameter may name it, as browsers remove "." and ".." from a path. */
    static String name(Request request) {
        return request.text("name", request.path().get(1));
    }
}
