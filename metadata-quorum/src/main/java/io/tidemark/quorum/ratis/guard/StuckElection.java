package io.tidemark.quorum.ratis.guard;

import java.io.IOException;
import java.util.Arrays;
import org.apache.ratis.server.RaftServer;

/**
 * Ends a candidate that could not store its own vote (R7.105). Ratis ends only the thread of that election, and the
 * controller would never stand again. A slow disk ends nothing, because the thread then lives. Used on one thread.
 */
public final class StuckElection {
    /** The pause between two looks, milliseconds. */
    public static final long LOOK_MS = 500;

    private final RaftServer.Division division;
    private boolean wasStuck;

    public StuckElection(RaftServer.Division division) {
        this.division = division;
    }

    /** Needs two looks in a row, because a new candidate has no thread for a moment. */
    public void look() {
        boolean stuck = division.getInfo().isCandidate() && !isElecting() && !hasStoredItsTerm();
        if (stuck && wasStuck && division.getInfo().isAlive()) {
            ((GuardedStateMachine) division.getStateMachine())
                    .syncs()
                    .failed(new IOException("the vote of this controller cannot be stored; check its disk"));
        }
        wasStuck = stuck;
    }

    private boolean isElecting() {
        Thread[] threads = new Thread[2 * division.getThreadGroup().activeCount() + 8];
        int count = division.getThreadGroup().enumerate(threads);
        return Arrays.stream(threads, 0, count)
                .anyMatch(thread -> thread.getName().contains("LeaderElection"));
    }

    private boolean hasStoredItsTerm() {
        try {
            return division.getRaftStorage().getMetadataFile().getMetadata().getTerm()
                    >= division.getInfo().getCurrentTerm();
        } catch (IOException e) {
            return false;
        }
    }
}
