package io.tidemark.broker.health.lag;

import com.google.common.collect.Iterables;
import io.tidemark.broker.coordinator.group.CommittedOffsets;
import io.tidemark.model.Lag;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;

/**
 * One measurement of the lag of the groups that this broker coordinates. It turns their committed offsets into queries
 * to the partition leaders, and the answers into {@link GroupLag}s. {@link LagSampler} sends the queries.
 */
final class LagRound {
    /** Keeps a question far below the largest request. */
    private static final int ROWS_IN_A_QUERY = 20_000;

    /**
     * The key of a search, shared by groups with the same offset. It has the epoch because a new leader's log may
     * differ.
     */
    record Place(PartitionId id, int leaderEpoch, long committed) {}

    /** @param places in the order of the query's rows */
    record Ask(int leader, UnreadQuery query, List<Place> places) {}

    /** The key of a trail. It has the topic's id, so a new topic of the same name inherits nothing. */
    record Reader(String group, PartitionId id) {}

    private final ClusterImage image;
    private final List<CommittedOffsets.Group> groups;
    private final Map<Place, UnreadQuery.Finding> findings = new HashMap<>();
    private final Map<Reader, OffsetTrail> trails = new HashMap<>();
    /** By producer id. */
    private Map<Long, String> transactionalIds = Map.of();

    LagRound(ClusterImage image, List<CommittedOffsets.Group> groups) {
        this.image = image;
        this.groups = groups;
    }

    /** Returns the groups with at most so many offsets in all. The lag of the others is unknown, of empty ones first. */
    static List<CommittedOffsets.Group> measurable(List<CommittedOffsets.Group> groups, long mostOffsets) {
        List<CommittedOffsets.Group> all = new ArrayList<>(groups);
        all.sort(Comparator.comparing(group -> GroupState.parse(group.state()) == GroupState.EMPTY));
        long left = mostOffsets;
        for (int i = 0; i < all.size(); i++) {
            CommittedOffsets.Group group = all.get(i);
            if (group.offsets().size() <= left) {
                left -= group.offsets().size();
            } else {
                all.set(
                        i,
                        new CommittedOffsets.Group(
                                group.id(), group.type(), group.state(), group.subscribes(), false, List.of()));
            }
        }
        return all;
    }

    /** @param earlier the {@link #findings} of the round before */
    List<Ask> asks(Map<Place, UnreadQuery.Finding> earlier) {
        Map<Integer, Set<Place>> byLeader = new HashMap<>();
        for (CommittedOffsets.Group group : groups) {
            for (CommittedOffsets.Offset offset : group.offsets()) {
                PartitionState state = state(offset);
                if (state != null && state.hasLeader() && offset.offset() >= 0) {
                    byLeader.computeIfAbsent(state.leader(), first -> new LinkedHashSet<>())
                            .add(place(state, offset));
                }
            }
        }
        List<Ask> asks = new ArrayList<>();
        byLeader.forEach((leader, places) -> Iterables.partition(places, ROWS_IN_A_QUERY)
                .forEach(some -> asks.add(new Ask(leader, query(some, earlier), some))));
        return asks;
    }

    private static UnreadQuery query(List<Place> places, Map<Place, UnreadQuery.Finding> earlier) {
        List<UnreadQuery.Topic> topics = new ArrayList<>();
        TopicId last = null;
        for (Place place : places) {
            if (!place.id().topicId().equals(last)) {
                last = place.id().topicId();
                topics.add(new UnreadQuery.Topic(last.toString(), new ArrayList<>()));
            }
            UnreadQuery.Finding known = earlier.get(place);
            int partition = place.id().partition();
            topics.getLast()
                    .rows()
                    .add(
                            known == null
                                    ? new UnreadQuery.Row(partition, place.committed(), UnreadQuery.NO_STAMP, -1, 0)
                                    : new UnreadQuery.Row(
                                            partition,
                                            known.offset(),
                                            known.stamp(),
                                            known.timestampMs(),
                                            known.lost()));
        }
        return new UnreadQuery(topics);
    }

    void answered(Ask ask, UnreadQuery.Answer answer) {
        for (int i = 0; i < ask.places().size(); i++) {
            findings.put(ask.places().get(i), answer.rows().get(i));
        }
    }

    Map<Place, UnreadQuery.Finding> findings() {
        return findings;
    }

    /** Looks up the transactional ids of the open transactions that the leaders have reported. */
    void nameTransactions(TransactionNames names) {
        transactionalIds = names.of(findings.values().stream()
                .filter(found -> found != null && found.producer() != null)
                .map(UnreadQuery.Finding::producer)
                .collect(Collectors.toSet()));
    }

    /**
     * Returns the trails of the round before, extended by this round. A trail outlasts an unknown lag, and ends when its
     * offset or group leaves this coordinator. Called before {@link #result}.
     */
    Map<Reader, OffsetTrail> extend(Map<Reader, OffsetTrail> earlier, MonoTime now) {
        for (CommittedOffsets.Group group : groups) {
            for (CommittedOffsets.Offset offset : group.offsets()) {
                PartitionState state = state(offset);
                if (state != null) {
                    Reader reader = new Reader(group.id(), state.id());
                    trails.put(
                            reader,
                            extended(earlier.get(reader), group, offset, findings.get(place(state, offset)), now));
                }
            }
        }
        return trails;
    }

    private static OffsetTrail extended(
            OffsetTrail trail,
            CommittedOffsets.Group group,
            CommittedOffsets.Offset offset,
            UnreadQuery.Finding found,
            MonoTime now) {
        if (found == null || !found.complete()) {
            return trail;
        }
        // A trail does not use the age, which rests on the producer's clock.
        Lag lag = lag(offset, found, 0);
        OffsetTrail.Seen seen = new OffsetTrail.Seen(
                now.ms(),
                offset.offset(),
                found.end(),
                lag.records(),
                offset.unfinished(),
                lag.held(),
                GroupState.parse(group.state()) != GroupState.EMPTY);
        return trail == null ? OffsetTrail.of(seen) : trail.then(seen);
    }

    private static Lag lag(CommittedOffsets.Offset offset, UnreadQuery.Finding found, long nowMs) {
        Lag.Bounds bounds = new Lag.Bounds(found.start(), found.stable(), found.end());
        return Lag.of(offset.offset(), bounds, new Lag.Unread(found.offset(), found.timestampMs()), nowMs)
                .atMost(offset.unfinished());
    }

    /** @param before an earlier result, from which the growth counts */
    Map<String, GroupLag> result(Map<String, GroupLag> before, long nowMs) {
        Map<String, GroupLag> result = new HashMap<>();
        for (CommittedOffsets.Group group : groups) {
            Map<TopicPartition, Long> earlier = records(before.get(group.id()));
            Map<String, List<GroupLag.OfPartition>> topics = new TreeMap<>();
            for (CommittedOffsets.Offset offset : group.offsets()) {
                PartitionState state = state(offset);
                if (state != null) {
                    OffsetTrail trail = trails.get(new Reader(group.id(), state.id()));
                    Long was = earlier.get(new TopicPartition(offset.topic(), offset.partition()));
                    topics.computeIfAbsent(offset.topic(), first -> new ArrayList<>())
                            .add(row(offset, findings.get(place(state, offset)), trail, was, nowMs));
                }
            }
            List<GroupLag.OfTopic> sums = new ArrayList<>();
            topics.forEach((topic, rows) -> sums.add(GroupLag.OfTopic.of(topic, rows)));
            result.put(group.id(), new GroupLag(group.id(), group.type(), group.state(), group.known(), sums));
        }
        return result;
    }

    private GroupLag.OfPartition row(
            CommittedOffsets.Offset offset, UnreadQuery.Finding found, OffsetTrail trail, Long was, long nowMs) {
        if (found == null || !found.complete()) {
            return new GroupLag.OfPartition(
                    offset.partition(), offset.offset(), -1, null, GroupLag.Sum.UNKNOWN, null, null);
        }
        Lag lag = lag(offset, found, nowMs);
        String transaction = found.producer() == null ? null : transactionalIds.get(found.producer());
        OptionalLong margin = lag.marginMs(found.retentionMs());
        return new GroupLag.OfPartition(
                offset.partition(),
                offset.offset(),
                found.end(),
                lag.held() ? found.hold() : null,
                new GroupLag.Sum(
                        lag.records(),
                        Math.min(lag.lost(), found.lost()),
                        lag.ageMs(),
                        margin.isPresent() ? margin.getAsLong() : null,
                        was == null ? 0 : lag.records() - was,
                        0),
                trail.pace(),
                transaction == null ? null : new GroupLag.Open(transaction, found.stable()));
    }

    private static Map<TopicPartition, Long> records(GroupLag group) {
        Map<TopicPartition, Long> records = new HashMap<>();
        for (GroupLag.OfTopic topic : group == null ? List.<GroupLag.OfTopic>of() : group.topics()) {
            for (GroupLag.OfPartition row : topic.partitions()) {
                if (row.lag().telling()) {
                    records.put(
                            new TopicPartition(topic.topic(), row.partition()),
                            row.lag().records());
                }
            }
        }
        return records;
    }

    private PartitionState state(CommittedOffsets.Offset offset) {
        TopicState topic = image.topic(offset.topic());
        return topic == null ? null : topic.partition(offset.partition());
    }

    private static Place place(PartitionState state, CommittedOffsets.Offset offset) {
        return new Place(state.id(), state.leaderEpoch(), offset.offset());
    }
}
