package io.tidemark.quorum.core;

import io.tidemark.model.MonoTime;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders;
import io.tidemark.model.metadata.QuorumCommand.BalanceLeaders.Balance;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Decides when the active controller holds the elections of {@link LeaderBalance}. This is soft state: in each term,
 * the first pass comes one interval after the term has begun. If a pass may have left elections undone, the next one
 * follows soon: at once for partitions without a leader, and after a pause for those that only change their leader.
 *
 * <p>Not thread-safe; its owner serializes the calls. Times are monotonic.
 */
public final class BalanceSchedule {
    /** Delay after a pass of unclean elections that reached its limit, milliseconds. */
    public static final long AGAIN_MS = 10;

    /** The time that a broker has for the partitions that it has taken over in one pass, milliseconds. */
    static final long TAKEOVER_MS = 1_000;

    private final Map<Balance, Long> intervals = new EnumMap<>(Balance.class);
    private final Map<Balance, MonoTime> next = new EnumMap<>(Balance.class);

    /**
     * @param preferredMs interval between searches for partitions that another broker than the first replica leads,
     *     milliseconds; 0 for never
     * @param uncleanMs interval between searches for leaderless partitions whose topics allow unclean elections,
     *     milliseconds; 0 for never
     */
    public BalanceSchedule(long preferredMs, long uncleanMs) {
        intervals.put(Balance.PREFERRED, preferredMs);
        intervals.put(Balance.UNCLEAN, uncleanMs);
    }

    /** This node begins a term as the active controller. */
    public void activate(MonoTime now) {
        next.clear();
        intervals.forEach((kind, interval) -> {
            if (interval > 0) {
                next.put(kind, now.plus(interval));
            }
        });
    }

    /** Returns the commands to submit now. Goes through the cluster only when a pass is due. */
    public List<BalanceLeaders> due(ClusterImage applied, OutOfService outOfService, MonoTime now) {
        List<BalanceLeaders> commands = new ArrayList<>();
        for (Map.Entry<Balance, MonoTime> pass : next.entrySet()) {
            if (now.compareTo(pass.getValue()) >= 0) {
                int found = LeaderBalance.wanting(applied, outOfService, pass.getKey());
                pass.setValue(now.plus(delayMs(pass.getKey(), found)));
                if (found > 0) {
                    commands.add(new BalanceLeaders(pass.getKey()));
                }
            }
        }
        return commands;
    }

    private long delayMs(Balance kind, int found) {
        if (kind == Balance.PREFERRED) {
            return found >= LeaderBalance.MAX_TAKEOVERS ? TAKEOVER_MS : intervals.get(kind);
        }
        return found == LeaderBalance.MAX_ELECTIONS ? AGAIN_MS : intervals.get(kind);
    }
}
