package io.tidemark.quorum.ratis.guard;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ends the addition of a controller that does not answer. Ratis checks its timeout only when nothing has been committed
 * for an election timeout, so under load it refuses all transfers and other changes for as long as the load lasts.
 */
final class StalledJoin {
    /** Longer than Ratis' own timeout, which a TLS handshake on a busy machine can exceed; milliseconds. */
    private static final long SILENT_MS = 5_000;

    private static final long LOOK_MS = 1_000;

    private StalledJoin() {}

    /** Returns the appender, and watches it for as long as its follower is no member. */
    static LogAppender watch(LeaderState leader, LogAppender appender) {
        if (leader.isFollowerBootstrapping(appender.getFollower())) {
            CompletableFuture.delayedExecutor(LOOK_MS, TimeUnit.MILLISECONDS).execute(() -> look(leader, appender));
        }
        return appender;
    }

    private static void look(LeaderState leader, LogAppender appender) {
        if (!appender.isRunning()) {
            return;
        }
        FollowerInfo follower = appender.getFollower();
        if (leader.isFollowerBootstrapping(follower)
                && follower.getLastRpcResponseTime().elapsedTimeMs() > SILENT_MS) {
            // This call records no progress. It only makes the leader check the new member.
            leader.onFollowerSuccessAppendEntries(follower);
        }
        watch(leader, appender);
    }
}
