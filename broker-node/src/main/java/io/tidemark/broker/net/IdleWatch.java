package io.tidemark.broker.net;

import io.netty.channel.ChannelOutboundBuffer;

/**
 * Notes when a {@link Connection} was last used, and closes it if it is idle or stalled. Used on the event loop only.
 */
final class IdleWatch {
    private final Connection connection;
    private final FrameReader reader;
    private final FrameBudget budget;
    private volatile long usedNanos = System.nanoTime();
    /** Unsent bytes at the last check. */
    private long unsentBytes;

    IdleWatch(Connection connection, FrameReader reader, FrameBudget budget) {
        this.connection = connection;
        this.reader = reader;
        this.budget = budget;
    }

    /** Called when bytes were received or sent. */
    void used(long now) {
        usedNanos = now;
    }

    /** Returns the {@link System#nanoTime} at which bytes were last received or sent. May be called on any thread. */
    long usedNanos() {
        return usedNanos;
    }

    /**
     * Closes the connection if it has no request in progress and has been silent for longer than {@code maxIdleNanos}.
     * Also closes it if other connections wait for memory while this one has held an unfinished frame for longer than
     * {@code patienceNanos} without receiving more of it, or a large request that cannot start.
     */
    void closeIfIdle(long now, long maxIdleNanos, long patienceNanos) {
        ChannelOutboundBuffer unsent = connection.channel().unsafe().outboundBuffer();
        long left = unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress();
        if (left != unsentBytes) {
            unsentBytes = left;
            usedNanos = now; // a large response is being sent
        }
        if (!connection.open()) {
            return;
        }
        // The client chooses how long a large request waits, for example behind a fetch, and may be gone by now.
        boolean waits = connection.handover().hasUnparsed();
        // Responses that the client does not read do not count as requests in progress.
        if (isIdle(now, maxIdleNanos) || waits && connection.inputEnded() && now - usedNanos > maxIdleNanos) {
            connection.closeIdle();
        } else if ((waits || reader.unfinished()) && budget.exhausted() && now - usedNanos > patienceNanos) {
            connection.close("request memory is exhausted and this client's request has stalled");
        }
    }

    /**
     * True if no request waits for its response, and no bytes have been received or sent for longer than {@code nanos}.
     */
    private boolean isIdle(long now, long nanos) {
        return connection.open()
                && !connection.handover().busy()
                && connection.responses().nothingToWrite()
                && now - usedNanos > nanos;
    }

    /** True if the connection has been idle for that time, and its client is not still receiving a response. */
    boolean isAtRest(long now, long nanos) {
        return connection.responses().allSent() && isIdle(now, nanos);
    }
}
