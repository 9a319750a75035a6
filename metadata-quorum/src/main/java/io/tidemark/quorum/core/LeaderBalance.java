package io.tidemark.quorum.core;

import io.tidemark.model.PartitionId;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataEntry.Cause;
import io.tidemark.model.metadata.MetadataRecord.PartitionChanged;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders.Balance;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds periodic elections: returns leadership to the first replica where that one may lead (R7.71), and elects leaders
 * for leaderless partitions as far as their topics allow (R7.72). One pass holds at most {@link #MAX_ELECTIONS}, so
 * that no entry becomes large; the next pass finds the rest. Also continues elections that another command began and
 * that were too many for its entry ({@link ElectionRemainder}).
 */
public final class LeaderBalance {
    /** Most elections in one pass. */
    public static final int MAX_ELECTIONS = 1_000;

    /**
     * Most partitions that one broker takes over from other leaders in one pass. Hundreds at once hold up its loops, so
     * that it leaves the ISRs of the partitions that it follows. A broker that has just started suffers most.
     */
    static final int MAX_TAKEOVERS = 25;

    private LeaderBalance() {}

    static Decision decide(ClusterImage image, BalanceLeaders command, OutOfService outOfService) {
        return decide(image, command, outOfService, EntryBound.USUAL);
    }

    /** @param most limit of one entry that continues the elections of another command */
    static Decision decide(ClusterImage image, BalanceLeaders command, OutOfService outOfService, EntryBound most) {
        if (command.kind() == Balance.LEADERLESS) {
            PartitionMoves.Elections elections = PartitionMoves.electLeaderless(image, outOfService, most);
            Cause cause = Causes.controller("BalanceLeaders", "the rest of a large number of elections");
            return Decision.of(elections.changes(), new QuorumReply.Done(), cause)
                    .owingElections(!elections.whole());
        }
        String reason = command.kind() == Balance.PREFERRED
                ? "leadership returns to the preferred replica"
                : "there was no leader, and unclean elections are allowed";
        return Decision.of(
                changes(image, outOfService, command.kind()),
                new QuorumReply.Done(),
                Causes.controller("BalanceLeaders", reason));
    }

    /**
     * Returns how many partitions a periodic command of that kind would change now. If that reaches a limit, another
     * pass may find more. Goes through the whole cluster.
     */
    public static int wanting(ClusterImage image, OutOfService outOfService, Balance kind) {
        return changes(image, outOfService, kind).size();
    }

    private static List<PartitionChanged> changes(ClusterImage image, OutOfService outOfService, Balance kind) {
        List<PartitionChanged> changes = new ArrayList<>();
        if (kind == Balance.UNCLEAN) {
            for (PartitionId id : PartitionMoves.inOrder(List.of(image.leaderless()))) {
                LeaderElection.Mode mode = RecoveryStrategy.of(image, id);
                if (mode != LeaderElection.Mode.ONLINE) {
                    elect(image, outOfService, image.partition(id), mode, changes);
                }
            }
        } else {
            List<TopicState> topics = new ArrayList<>(image.topics().values());
            topics.sort(Comparator.comparing(TopicState::name));
            Map<Integer, Integer> takeovers = new HashMap<>();
            for (TopicState topic : topics) {
                for (PartitionState state : topic.partitions()) {
                    Integer preferred = state.replicas().get(0);
                    if (mayGetAnotherLeader(image, state)
                            && (!state.hasLeader() || takeovers.getOrDefault(preferred, 0) < MAX_TAKEOVERS)
                            && elect(image, outOfService, state, LeaderElection.Mode.PREFERRED, changes)) {
                        takeovers.merge(preferred, 1, Integer::sum);
                    }
                }
            }
        }
        return changes;
    }

    /** Spares the search an election for each partition whose preferred replica is down or behind. */
    private static boolean mayGetAnotherLeader(ClusterImage image, PartitionState state) {
        if (!state.hasLeader()) {
            return state.replicas().stream().anyMatch(replica -> PartitionMoves.active(image, replica));
        }
        int preferred = state.replicas().get(0);
        return state.leader() != preferred && state.isr().contains(preferred);
    }

    /** Returns true if it has added a change. */
    private static boolean elect(
            ClusterImage image,
            OutOfService outOfService,
            PartitionState state,
            LeaderElection.Mode mode,
            List<PartitionChanged> changes) {
        if (changes.size() >= MAX_ELECTIONS) {
            return false;
        }
        Optional<PartitionChanged> change = new PartitionChange(
                        state, PartitionMoves.acceptable(image, outOfService, state))
                .mode(mode)
                .build();
        if (change.isEmpty()) {
            return false;
        }
        changes.add(change.get());
        return true;
    }
}
