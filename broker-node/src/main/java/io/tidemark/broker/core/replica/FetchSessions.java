package io.tidemark.broker.core.replica;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * Holds the fetch sessions of one event loop, in a limited number of slots (R4.30, R4.32). Followers may take the slots
 * of consumers; the longest idle session is evicted first.
 */
public final class FetchSessions {
    /** How long a session must have been idle before any other may take its slot, milliseconds. */
    public static final long EVICTION_MS = 120_000;

    /** What a request did to the sessions, or the error that it gets. */
    public enum Outcome {
        OPENED,
        CONTINUED,
        SESSIONLESS,
        ID_NOT_FOUND,
        INVALID_EPOCH
    }

    /** @param replaced the session that was closed by this request, or null */
    public record Resolved(Outcome outcome, FetchSession session, FetchSession replaced) {}

    private final int slots;
    private final long budgetBytes;
    private final Map<Integer, FetchSession> sessions = new HashMap<>();
    private final IntSupplier ids;
    private long evictions;

    /**
     * @param slots maximum number of sessions, {@code max.incremental.fetch.session.cache.slots}
     * @param budgetBytes the heap that all sessions of consumers may take together
     * @param ids proposes the id of a new session. Ids are random, so that a reader that returns to another loop, or
     *     after a restart, does not continue another reader's session
     */
    public FetchSessions(int slots, long budgetBytes, IntSupplier ids) {
        this.budgetBytes = budgetBytes;
        this.slots = slots;
        this.ids = ids;
    }

    /**
     * R4.30: opens, continues or closes the session of a request. If no slot is free and none may be taken, the request
     * is served without a session.
     */
    public Resolved resolve(int id, int epoch, boolean follower, long nowMs) {
        if (epoch == 0 || epoch == -1) {
            FetchSession closed = id == 0 ? null : sessions.remove(id);
            if (epoch == -1) {
                return new Resolved(Outcome.SESSIONLESS, new FetchSession(0, follower, nowMs), closed);
            }
            FetchSession evicted = sessions.size() < slots ? null : evict(follower, nowMs);
            if (sessions.size() >= slots) {
                return new Resolved(Outcome.SESSIONLESS, new FetchSession(0, follower, nowMs), closed);
            }
            FetchSession opened = new FetchSession(newId(), follower, nowMs);
            sessions.put(opened.id(), opened);
            return new Resolved(Outcome.OPENED, opened, closed != null ? closed : evicted);
        }
        FetchSession session = sessions.get(id);
        if (session == null || session.isFollower() != follower) {
            return new Resolved(Outcome.ID_NOT_FOUND, null, null);
        }
        if (session.nextEpoch() != epoch) {
            return new Resolved(Outcome.INVALID_EPOCH, null, null);
        }
        session.advance(nowMs);
        return new Resolved(Outcome.CONTINUED, session, null);
    }

    /**
     * X21: closes the session of a consumer if the rows of its request exceed the budget. A session also keeps rows
     * that are refused or name nothing, so neither the rights nor the metadata limit its size.
     *
     * @return {@code resolved} itself if the rows fit
     */
    public Resolved admit(Resolved resolved, List<FetchSession.Row> rows, long nowMs) {
        FetchSession session = resolved.session();
        if (session == null || session.id() == 0 || session.isFollower()) {
            return resolved;
        }
        long growth = session.growth(rows);
        if (growth == 0 || consumerBytes() + growth <= budgetBytes) {
            return resolved;
        }
        close(session);
        return resolved.outcome() == Outcome.OPENED
                ? new Resolved(Outcome.SESSIONLESS, new FetchSession(0, false, nowMs), resolved.replaced())
                : new Resolved(Outcome.ID_NOT_FOUND, null, session);
    }

    private long consumerBytes() {
        long bytes = 0;
        for (FetchSession session : sessions.values()) {
            bytes += session.isFollower() ? 0 : session.bytes();
        }
        return bytes;
    }

    /** Returns null if no session has this id. */
    public FetchSession find(int id) {
        return sessions.get(id);
    }

    /** Removes a session, for example when its connection closes. */
    public void close(FetchSession session) {
        sessions.remove(session.id(), session);
    }

    public int size() {
        return sessions.size();
    }

    /** Partitions in all sessions together. */
    public long partitions() {
        return sessions.values().stream().mapToLong(FetchSession::size).sum();
    }

    /** Number of sessions that were evicted for others. */
    public long evictions() {
        return evictions;
    }

    private FetchSession evict(boolean forFollower, long nowMs) {
        FetchSession oldest = null;
        for (FetchSession session : sessions.values()) {
            boolean idle = nowMs - session.lastUsedMs() > EVICTION_MS;
            boolean lesser = forFollower && !session.isFollower();
            if ((idle || lesser) && (oldest == null || session.lastUsedMs() < oldest.lastUsedMs())) {
                oldest = session;
            }
        }
        if (oldest != null) {
            sessions.remove(oldest.id());
            evictions++;
        }
        return oldest;
    }

    private int newId() {
        int id;
        do {
            id = ids.getAsInt();
        } while (id <= 0 || sessions.containsKey(id));
        return id;
    }
}
