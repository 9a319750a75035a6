package io.tidemark.broker.core.mirror.driver;

import io.tidemark.broker.core.mirror.driver.GroupCommit.Outcome;
import io.tidemark.broker.core.mirror.driver.GroupCommit.Row;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.MirrorProgress;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.Mirrors;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Commits the offsets of a {@link SourceSnapshot} in the local cluster, and remembers them so that it sends only
 * changes (M25).
 */
final class OffsetCopier {
    private static final long REFRESH_MS = 24 * 3_600_000L;

    /** The driver's memory of one group in one partition. */
    private static final class Position {
        long atSource = -1;
        /** Stays NONE unless the group is a share group. */
        ShareProgress share = ShareProgress.NONE;
        /** See {@link Row#loweredFrom}; it stays until the coordinator has taken the lower offset. */
        long loweredFrom = -1;
        /** The last row that the coordinator has taken; null to send the next one even if it is equal. */
        Row taken;

        /** The offset of the last row that the coordinator has taken. After a switch it is only renewed. */
        long copied = -1;

        /** The leader epoch of the partition's last rewind, at which the tool may have lowered the group's offset. */
        int rewoundEpoch;
    }

    private final Map<String, Map<PartitionId, Position>> positions = new HashMap<>();
    /** The groups with local members, each with true for a share group. */
    private final Map<String, Boolean> busy = new TreeMap<>();
    /** The groups that have kept a higher offset than the source's at their last commit. */
    private final Set<String> ahead = new TreeSet<>();
    /** By group, the sentences of {@link GroupWarnings} for the last committed snapshot. */
    private final Map<String, List<String>> warnings = new TreeMap<>();
    /** The token and the time of the last snapshot whose offsets were all sent, also the unchanged ones. */
    private String token = "";

    private MonoTime refreshed;

    /**
     * The commits that the driver last sent after the controllers had confirmed that the switch still stands. Groups
     * with local members repeat theirs in each round, and need no further confirmation.
     */
    private Set<GroupCommit> confirmed = Set.of();

    /** Returns a sentence for each reason why a group may lack its offsets. */
    List<String> commit(SyncRound round, SourceSnapshot snapshot, Map<PartitionId, MirrorProgress> progress) {
        refreshIfDue(round, snapshot);
        List<String> missing = new ArrayList<>(snapshot.groups().problems());
        List<GroupCommit> commits = new ArrayList<>();
        if (missing.isEmpty()) {
            warnings.clear();
        }
        for (SourceCluster.Group group : snapshot.groups().groups()) {
            List<Row> rows = changes(round, snapshot, progress, group, missing);
            if (!rows.isEmpty()) {
                commits.add(new GroupCommit(group.id(), group.share(), rows));
            }
        }
        // After a switch no OffsetGate checks the offsets, and an undo may have let the source take writes again (M25).
        if (round.mirror().phase().switched() && !confirmed.containsAll(commits)) {
            round.confirm();
            confirmed = Set.copyOf(commits);
        }
        Map<String, GroupCommit.Result> results = round.local().commit(commits);
        Map<String, String> failures = new TreeMap<>();
        busy.clear();
        commits.forEach(commit -> note(commit, results.get(commit.group()), failures));
        MirrorStatus.ofGroups(failures).forEach(line -> missing.add("cannot commit the offsets of " + line));
        return missing;
    }

    /** Returns the group's offsets that the coordinator has yet to take, and notes its warnings. */
    private List<Row> changes(
            SyncRound round,
            SourceSnapshot snapshot,
            Map<PartitionId, MirrorProgress> progress,
            SourceCluster.Group group,
            List<String> missing) {
        List<Row> rows = new ArrayList<>();
        GroupWarnings found = new GroupWarnings(group.id());
        for (SourceCluster.Offset offset : group.offsets()) {
            TopicState copy = round.copyOf(offset.topic(), snapshot.topics().get(offset.topic()));
            PartitionState state = copy == null ? null : copy.partition(offset.partition());
            if (state != null && offset.offset() == SourceCluster.Offset.UNSTABLE) {
                missing.add("group " + group.id() + " has offsets in an open transaction");
            } else if (state != null && offset.offset() == SourceCluster.Offset.FAILED) {
                missing.add("the source cannot tell all offsets of group " + group.id() + " in " + offset.topic()
                        + "; check that topic's leaders there");
            } else if (state != null) {
                long limit = limit(round.forks(copy), offset.partition(), progress.get(state.id()));
                Position position = position(group.id(), state.id());
                long wanted = offset.offset();
                if (group.share()) {
                    long after = snapshot.endAfter(offset.topic(), offset.partition());
                    position.share = position.share.next(
                            offset.offset(),
                            offset.lag(),
                            snapshot.endBefore(offset.topic(), offset.partition()),
                            after < 0 ? limit : after);
                    wanted = position.share.resumeAt();
                }
                if (limit >= 0) {
                    found.add(offset, wanted, limit, group.share() ? position.share.repeats() : 0);
                }
                change(
                                position,
                                offset,
                                wanted,
                                state,
                                limit,
                                round.mirror().phase().switched())
                        .ifPresent(rows::add);
            }
        }
        warnings.put(group.id(), found.sentences());
        return rows;
    }

    private void refreshIfDue(SyncRound round, SourceSnapshot snapshot) {
        MonoTime now = round.local().now();
        boolean daily = refreshed == null || now.since(refreshed) >= REFRESH_MS;
        if (daily) {
            refreshed = now;
            // A group that could not be read still exists.
            if (snapshot.groups().problems().isEmpty()) {
                positions
                        .keySet()
                        .retainAll(snapshot.groups().groups().stream()
                                .map(SourceCluster.Group::id)
                                .collect(Collectors.toSet()));
            }
            Mirrors mirrors = round.local().image().mirrors();
            positions.values().forEach(group -> group.keySet().removeIf(id -> mirrors.topic(id.topicId()) == null));
        }
        if (daily || !token.equals(snapshot.token())) {
            token = snapshot.token();
            ahead.clear();
            positions.values().forEach(group -> group.values().forEach(position -> position.taken = null));
        }
    }

    /** Returns the offset up to which both clusters have the same records; -1 if it is unknown. */
    private static long limit(List<Long> forks, int partition, MirrorProgress row) {
        if (partition < forks.size()) {
            return forks.get(partition);
        } else if (row == null || row.source() == null) {
            return -1;
        }
        return row.stopped() && row.stop().cutAt() >= 0
                ? Math.min(row.stop().cutAt(), row.highWatermark())
                : row.highWatermark();
    }

    private static Optional<Row> change(
            Position position,
            SourceCluster.Offset offset,
            long wanted,
            PartitionState state,
            long limit,
            boolean switched) {
        if (wanted < position.atSource) {
            position.loweredFrom = Math.max(position.loweredFrom, position.atSource);
        }
        position.atSource = wanted;
        if (position.rewoundEpoch != state.copy().rewoundEpoch()) {
            position.rewoundEpoch = state.copy().rewoundEpoch();
            position.taken = null;
        }
        // A consumer would wait for a leader of a higher epoch (M11). The epoch of a clamped offset is unknown.
        int epoch = wanted <= limit && offset.leaderEpoch() < state.leaderEpoch() ? offset.leaderEpoch() : -1;
        Row row = new Row(
                state.id().topicId().toString(),
                offset.partition(),
                Math.min(wanted, limit),
                epoch,
                offset.metadata(),
                Math.min(position.loweredFrom, limit),
                switched && position.copied == Math.min(wanted, limit));
        return limit < 0 || row.equals(position.taken) ? Optional.empty() : Optional.of(row);
    }

    private void note(GroupCommit commit, GroupCommit.Result result, Map<String, String> failures) {
        String group = commit.group();
        boolean taken = result.outcome() == Outcome.DONE || result.outcome() == Outcome.AHEAD;
        for (Row row : commit.rows()) {
            Position position = position(group, new PartitionId(TopicId.parse(row.topicId()), row.partition()));
            // A failed commit may have taken effect.
            position.taken = taken ? row : null;
            position.copied = taken || row.renewal() ? row.offset() : -1;
            position.loweredFrom = taken ? -1 : position.loweredFrom;
        }
        switch (result.outcome()) {
            case DONE -> ahead.remove(group);
            case AHEAD -> ahead.add(group);
            case BUSY -> {
                busy.put(group, commit.share());
                ahead.remove(group);
            }
            case FAILED -> failures.put(group, result.reason());
        }
    }

    private Position position(String group, PartitionId id) {
        return positions.computeIfAbsent(group, first -> new HashMap<>()).computeIfAbsent(id, first -> new Position());
    }

    List<String> busyGroups() {
        return List.copyOf(busy.keySet());
    }

    List<String> busyShareGroups() {
        return busy.keySet().stream().filter(busy::get).toList();
    }

    List<String> aheadGroups() {
        return List.copyOf(ahead);
    }

    /** Leaves out the groups with local members, which do not get the copied offsets. */
    List<String> warnings() {
        return warnings.entrySet().stream()
                .filter(group -> !busy.containsKey(group.getKey()))
                .flatMap(group -> group.getValue().stream())
                .toList();
    }

    List<String> notes() {
        return ahead.isEmpty()
                ? List.of()
                : List.of(
                        "these groups are further here than at the source, and would skip records after a switch; unless they have read here, reset them with 'tidemark group seek': "
                                + MirrorStatus.some(ahead));
    }
}
