package io.tidemark.broker.api.share;

import io.tidemark.broker.api.RowLimit;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.ConnectionWatcher;
import io.tidemark.model.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Keeps the share sessions of a broker within their limits, and ends them with their connections (Q5.1, Q5.3). */
public final class ShareSessions {
    /** The partitions of all sessions together may take a quarter of the heap, at about 1 KB each (X21). */
    private static final long MOST_PARTITIONS = Runtime.getRuntime().maxMemory() / 4 / 1024;

    private record Key(String group, String member) {}

    private final int mostSessions;
    private final Map<Key, ShareSession> sessions = new ConcurrentHashMap<>();
    private final Map<Long, OfConnection> connections = new ConcurrentHashMap<>();
    private final AtomicLong partitions = new AtomicLong();
    private final LongAdder evictions = new LongAdder();

    public ShareSessions(int mostSessions) {
        this.mostSessions = mostSessions;
    }

    /** Returns null if the member has none. May be called on any thread. */
    ShareSession find(String group, String member) {
        return sessions.get(new Key(group, member));
    }

    /**
     * Adds a session in place of its member's earlier one, whose records stay held. Returns false if there is no room.
     * Called on the session's loop only, while the connection is open.
     */
    boolean open(ShareSession session, Call call) {
        Key key = new Key(session.group(), session.member());
        ShareSession replaced;
        synchronized (this) {
            if (sessions.size() >= mostSessions && !sessions.containsKey(key)) {
                return false;
            }
            replaced = sessions.put(key, session);
        }
        OfConnection connection = connections.computeIfAbsent(session.connection(), OfConnection::new);
        connection.open.add(session);
        call.watchConnection(connection);
        if (replaced != null) {
            replaced.home().execute(() -> close(replaced));
        }
        return true;
    }

    /** Applies the partitions of a ShareFetch. Closes the session and returns false if they are too many. */
    boolean update(ShareSession session, ShareRequest request, ClusterImage image) {
        int before = session.size();
        session.update(request);
        int added = session.size() - before;
        long all = added == 0 ? 0 : partitions.addAndGet(added);
        if (added > 0 && (all > MOST_PARTITIONS || RowLimit.tooMany(session.size(), image))) {
            close(session);
        }
        return !session.isOver();
    }

    /** Called on the session's loop only. */
    void close(ShareSession session) {
        if (!session.isOver()) {
            connections.get(session.connection()).open.remove(session);
            partitions.addAndGet(-session.size());
            session.end(sessions.remove(new Key(session.group(), session.member()), session));
        }
    }

    public int size() {
        return sessions.size();
    }

    public long partitions() {
        return partitions.get();
    }

    /** The sessions that have ended with their connections. */
    public long evictions() {
        return evictions.sum();
    }

    /** The sessions of one connection: as a rule, one. */
    private final class OfConnection implements ConnectionWatcher {
        private final long id;
        private final List<ShareSession> open = new CopyOnWriteArrayList<>();

        private OfConnection(long id) {
            this.id = id;
        }

        @Override
        public void requestArrived() {
            open.forEach(ShareSession::hurry);
        }

        @Override
        public void disconnected() {
            evictions.add(open.size());
            open.forEach(ShareSessions.this::close);
            connections.remove(id);
        }
    }
}
