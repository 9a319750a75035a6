package io.tidemark.broker.core.share;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides for a {@link ShareLeader} when the stored state is loaded, and which members a load admits. The offsets of a
 * group without members may be altered or deleted, and the leader is not notified. So a new session gets records only
 * after a load that began when it had joined (Q3.9).
 */
final class MemberAdmission {
    private static final long LONGEST_WAIT_MS = 2_000;

    private final Attempts loads = new Attempts(LONGEST_WAIT_MS);

    /** The members that are not admitted yet, in the order of arrival. */
    private final Set<String> pending = new LinkedHashSet<>();

    /** Those of them that had joined when the latest load began. */
    private final Set<String> covered = new LinkedHashSet<>();

    private boolean loadWanted;

    /** True if the coordinator has no state. Fetches get an error then, and only they cause another load. */
    private boolean stateless;

    void join(String member) {
        pending.add(member);
        wantLoad();
    }

    void leave(String member) {
        pending.remove(member);
        covered.remove(member);
    }

    void wantLoad() {
        loadWanted = true;
    }

    /** Returns true if a load begins now; {@link #loaded} or {@link #failed} must follow then. */
    boolean beginLoad(long nowMs) {
        boolean begins = loadWanted && loads.begin(nowMs);
        if (begins) {
            loadWanted = false;
            covered.addAll(pending);
        }
        return begins;
    }

    /** Returns the members that the load admits. */
    List<String> loaded(long nowMs) {
        loads.ended(true, nowMs);
        stateless = false;
        List<String> admitted = List.copyOf(covered);
        admitted.forEach(this::leave);
        return admitted;
    }

    void failed(boolean noState, long nowMs) {
        loads.ended(false, nowMs);
        stateless = noState;
        loadWanted = !noState;
    }

    boolean isStateless() {
        return stateless;
    }

    Set<String> pending() {
        return pending;
    }

    long nextDeadlineMs() {
        return loadWanted ? loads.dueMs() : Long.MAX_VALUE;
    }
}
