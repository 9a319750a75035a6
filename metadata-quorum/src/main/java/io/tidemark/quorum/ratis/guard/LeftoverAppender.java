package io.tidemark.quorum.ratis.guard;

import io.tidemark.node.Threads;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Stops sending the log to a member whose removal a new leader finishes. Ratis ends that change with its first entry,
 * but keeps the member's appender, and then cannot add that id again for as long as it leads.
 */
final class LeftoverAppender {
    private LeftoverAppender() {}

    /** Returns the appender, and drops it once the leader has started if its follower is leaving. */
    static LogAppender watch(RaftServer.Division division, LeaderState leader, LogAppender appender) {
        if (!leader.isFollowerBootstrapping(appender.getFollower())
                && !Votes.isMember(division, appender.getFollowerId())) {
            Threads.daemon("controller-" + division.getId() + "-leftover")
                    .newThread(() -> {
                        // Ratis holds this lock until the leader has started, and restarts only a member's appender.
                        synchronized (division) {
                            leader.restart(appender);
                        }
                    })
                    .start();
        }
        return appender;
    }
}
