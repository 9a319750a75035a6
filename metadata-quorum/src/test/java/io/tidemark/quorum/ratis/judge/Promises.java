package io.tidemark.quorum.ratis.judge;

import io.tidemark.quorum.ratis.judge.History.Leader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * Notes what the real controller has answered to played peers, and checks that it keeps its word. A real quorum would
 * rest a commit or an election on each of these answers. Thread-safe, but the checks read the logs of the model, so they
 * run on the thread that changes them.
 */
final class Promises {
    private static final String KEPT = "no acknowledged entry is lost";

    private record Vote(long term, TermIndex candidate) {}

    private final Judge judge;

    /** The leaders that have sent something, by term. */
    private final TreeMap<Long, Leader> heard = new TreeMap<>();

    /** The last index that was confirmed in each term. */
    private final Map<Long, Integer> confirmed = new HashMap<>();

    private final List<Vote> votes = new ArrayList<>();
    private long promisedTerm;

    Promises(Judge judge) {
        this.judge = judge;
    }

    /** Called before a message of that leader is delivered. Returns the highest term that was promised so far. */
    synchronized long hears(Leader leader) {
        heard.put(leader.term(), leader);
        return promisedTerm;
    }

    synchronized void confirms(long term, long index, long promisedBefore) {
        if (term < promisedBefore) {
            judge.broken(KEPT, "entry " + index + " is confirmed to term " + term + " after term " + promisedBefore);
        }
        confirmed.merge(term, (int) index, Math::max);
        promisedTerm = Math.max(promisedTerm, term);
    }

    synchronized void votes(long term, int candidate, TermIndex last) {
        judge.votes(History.REAL, term, candidate);
        votes.add(new Vote(term, last));
        promisedTerm = Math.max(promisedTerm, term);
    }

    /** Returns the last confirmed entry of each term before that one which no later leader may have replaced. */
    private List<TermIndex> owed(long beforeTerm) {
        List<TermIndex> owed = new ArrayList<>();
        confirmed.forEach((term, index) -> {
            Leader leader = heard.get(term);
            int kept = heard.tailMap(term, false).values().stream()
                    .mapToInt(leader::shares)
                    .reduce(index + 1, Math::min);
            if (kept > 0 && term < beforeTerm) {
                owed.add(leader.log().get(kept - 1).position());
            }
        });
        return owed;
    }

    synchronized void checkVotes() {
        for (Vote vote : votes) {
            owed(vote.term).stream()
                    .filter(entry -> entry.compareTo(vote.candidate) > 0)
                    .forEach(entry -> judge.broken(
                            KEPT,
                            "the vote in term " + vote.term + " goes to a log that lacks the confirmed entry "
                                    + entry.getIndex()));
        }
    }

    /** Called when the controller has started and has received nothing yet. */
    synchronized void checkLog(RaftServer.Division division) {
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        for (TermIndex entry : owed(Long.MAX_VALUE)) {
            if ((snapshot == null || snapshot.getIndex() < entry.getIndex())
                    && !division.getRaftLog().contains(entry)) {
                judge.broken(
                        KEPT, "the confirmed entry " + entry.getIndex() + " of term " + entry.getTerm() + " is gone");
            }
        }
    }
}
