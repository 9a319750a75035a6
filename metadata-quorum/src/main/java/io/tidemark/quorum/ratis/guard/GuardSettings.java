package io.tidemark.quorum.ratis.guard;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;

/** Turns off the defaults of Ratis that lose entries, or add an outage to a pause of the process. */
public final class GuardSettings {
    private static final TimeDuration NEVER = TimeDuration.valueOf(1, TimeUnit.HOURS);

    private GuardSettings() {}

    public static void ofServer(RaftProperties properties) {
        // By default a follower queues appends, and treats their entries as if its log had them. A heartbeat then
        // commits the stale entries that they are to replace, and a longer repeat of an append is confirmed but never
        // stored.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // A leader would resign after a pause of its process of this length, even the only controller, and so add an
        // election to the load of a machine that has just stood still. One that has lost its majority resigns anyway.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
        // Ratis closes a server after a long pause of the process; the process would live on without a working server.
        RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
    }

    /**
     * Changes the properties of a server for its division, which Ratis creates after the server. The division reads the
     * server's key for pauses with another meaning: how long a leader that lost its majority does not stand for election.
     * If one of three controllers is down, the default of 10 s is an outage of 10 s.
     */
    public static void beforeDivision(RaftProperties properties, long electionTimeoutMinMs) {
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                properties, TimeDuration.valueOf(Math.max(1_000, electionTimeoutMinMs), TimeUnit.MILLISECONDS));
    }
}
