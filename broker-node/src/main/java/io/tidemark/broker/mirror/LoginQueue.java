package io.tidemark.broker.mirror;

import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerResponse;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * Lets only a few connections to one broker of a source log in at once (M8). Each event loop has connections of its
 * own. Hundreds of handshakes at the same time would all be too slow, and be repeated for ever. Thread-safe.
 */
final class LoginQueue {
    static final int AT_ONCE = 8;

    private final Queue<Link> waiting = new ArrayDeque<>();
    private int loggingIn;

    /**
     * Returns a link that connects when it is its turn. The turn ends with the outcome of its first request.
     *
     * @param loop the event loop of the caller, which runs {@code connect}
     */
    PeerLink open(Executor loop, Supplier<PeerLink> connect) {
        Link link = new Link(loop, connect);
        if (enter(link)) {
            link.begin();
        }
        return link;
    }

    private synchronized boolean enter(Link link) {
        if (loggingIn == AT_ONCE) {
            waiting.add(link);
            return false;
        }
        loggingIn++;
        return true;
    }

    private synchronized void passTurn() {
        Link next = waiting.poll();
        if (next == null) {
            loggingIn--;
        } else {
            next.loop.execute(next::begin);
        }
    }

    private synchronized void leave(Link link) {
        waiting.remove(link);
    }

    private record Unsent(AbstractRequest request, PeerCallback callback) {}

    /** Used on its event loop only. */
    private final class Link implements PeerLink {
        private final Executor loop;
        private final Supplier<PeerLink> connect;
        private final List<Unsent> unsent = new ArrayList<>();

        /** Null while this link waits. */
        private PeerLink connection;

        private boolean hasTurn;

        /** Null until this link is closed. */
        private IOException failure;

        private long looks;

        Link(Executor loop, Supplier<PeerLink> connect) {
            this.loop = loop;
            this.connect = connect;
        }

        void begin() {
            hasTurn = true;
            if (failure != null) {
                endTurn();
                return;
            }
            try {
                connection = connect.get();
            } catch (IllegalArgumentException e) {
                end(new IOException(e.getMessage(), e));
                throw e;
            }
            looks++;
            unsent.forEach(one -> send(one.request(), one.callback()));
            unsent.clear();
        }

        private void endTurn() {
            if (hasTurn) {
                hasTurn = false;
                passTurn();
            }
        }

        @Override
        public void send(AbstractRequest request, PeerCallback callback) {
            if (connection != null) {
                connection.send(request, hasTurn ? new FirstOutcome(callback) : callback);
            } else if (failure != null) {
                loop.execute(() -> callback.failed(failure));
            } else {
                unsent.add(new Unsent(request, callback));
            }
        }

        @Override
        public boolean usable() {
            return connection == null ? failure == null : connection.usable();
        }

        /** Reports progress while the link waits in the queue, so that the wait does not count as a silent source. */
        @Override
        public long reads() {
            return connection == null ? ++looks : looks + connection.reads();
        }

        @Override
        public int portion(int wanted) {
            return connection == null ? wanted : connection.portion(wanted);
        }

        @Override
        public boolean tight() {
            return connection != null && connection.tight();
        }

        @Override
        public void close() {
            end(new IOException("the connection was closed here"));
        }

        private void end(IOException cause) {
            failure = cause;
            leave(this);
            endTurn();
            if (connection != null) {
                connection.close();
            }
            List<Unsent> dropped = List.copyOf(unsent);
            unsent.clear();
            dropped.forEach(one -> one.callback().failed(cause));
        }

        private final class FirstOutcome implements PeerCallback {
            private final PeerCallback callback;

            FirstOutcome(PeerCallback callback) {
                this.callback = callback;
            }

            @Override
            public void answered(PeerResponse response) {
                endTurn();
                callback.answered(response);
            }

            @Override
            public void failed(Throwable cause) {
                endTurn();
                callback.failed(cause);
            }
        }
    }
}
