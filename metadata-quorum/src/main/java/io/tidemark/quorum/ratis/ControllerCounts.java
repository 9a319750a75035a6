package io.tidemark.quorum.ratis;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.FenceReasons;
import io.tidemark.model.metadata.MetadataEntry;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.PartitionState;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts events among the entries that this controller applies, and the commands that it decides on as the active
 * controller (R9.14), since its process started. Entries that were written before the start and are applied again from
 * the log do not count. Each number has one writing thread; the getters may be called on any thread.
 */
public final class ControllerCounts {
    private final AtomicLong commits = new AtomicLong();
    private final AtomicLong commitMs = new AtomicLong();
    private final long startedMs;
    private final AtomicLong uncleanElections = new AtomicLong();
    private final AtomicLong elrElections = new AtomicLong();
    private final AtomicLong sessionsRunOut = new AtomicLong();
    private final AtomicLong newLeaders = new AtomicLong();
    private final AtomicLong leaderTerm = new AtomicLong(-1);
    private final AtomicLong commands = new AtomicLong();

    /** @param startedMs wall clock, milliseconds */
    ControllerCounts(long startedMs) {
        this.startedMs = startedMs;
    }

    /** Counts an entry that takes effect on the image {@code before}. */
    void applies(ClusterImage before, MetadataEntry entry) {
        if (entry.timestampMs() < startedMs) {
            return;
        }
        boolean sessionRanOut = entry.cause().reason().equals(FenceReasons.SESSION_RAN_OUT);
        for (MetadataRecord metadata : entry.records()) {
            if (metadata instanceof MetadataRecord.PartitionChanged change
                    && change.leader() != null
                    && !change.longerLog()) {
                elected(before.partition(change.id()), change.leader());
            } else if (sessionRanOut && metadata instanceof MetadataRecord.BrokerFenced) {
                sessionsRunOut.incrementAndGet();
            }
        }
    }

    private void elected(PartitionState before, int leader) {
        if (before == null || leader == PartitionState.NO_LEADER || before.isr().contains(leader)) {
            return;
        }
        // A member of the ELR holds everything that was exposed (B1), unless its log is still waiting to be proven.
        boolean member = before.elr().contains(leader) && !before.waitsForFloor(leader);
        (member ? elrElections : uncleanElections).incrementAndGet();
    }

    /**
     * Counts a new active controller when its term is higher than the last one seen. So a controller that was out of
     * sight for a while within its term does not count again, and one that was re-elected does.
     */
    void newLeader(long term) {
        if (leaderTerm.getAndAccumulate(term, Math::max) < term) {
            newLeaders.incrementAndGet();
        }
    }

    /** Counts a command when this controller, as the active one, begins to decide on it. */
    void decides() {
        commands.incrementAndGet();
    }

    /** Commands that this controller has begun to decide on. */
    public long commands() {
        return commands.get();
    }

    /** Elections of a replica that is not known to hold all acknowledged records. */
    public long uncleanElections() {
        return uncleanElections.get();
    }

    /** Elections of a member of the ELR. */
    public long elrElections() {
        return elrElections.get();
    }

    /** Brokers fenced because the controller received no heartbeat for a whole session. */
    public long sessionsRunOut() {
        return sessionsRunOut.get();
    }

    public long newLeaders() {
        return newLeaders.get();
    }

    /** Counts an entry that this controller decided {@code tookMs} ago, and that is committed now. */
    void committed(long tookMs) {
        commits.incrementAndGet();
        commitMs.addAndGet(Math.max(0, tookMs));
    }

    /** The entries that this controller has decided and seen committed. */
    public long commits() {
        return commits.get();
    }

    /** The times from decision to commit of these entries together. */
    public long commitMs() {
        return commitMs.get();
    }
}
