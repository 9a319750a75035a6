package io.tidemark.broker.net;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.tidemark.broker.latency.RequestStamps;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Sends the responses of one {@link Connection} in the order of the requests, and counts the outstanding requests. A
 * request is outstanding until its response has been written to the socket, so a client that does not read its
 * responses is not read either. Used on the event loop only.
 */
final class Responses implements LoopHost.Flushable {
    /**
     * Each part costs a system call, and Netty looks at no other socket while this one takes them. So a response with
     * more parts is written in portions (X22).
     */
    private static final int PARTS_AT_A_TIME = 512;

    private final Connection connection;
    private final ChannelHandlerContext context;
    private final NetSettings settings;
    /** Calls whose response has not been written yet, in order of arrival. */
    private final ArrayDeque<ConnectionCall> calls = new ArrayDeque<>();

    /** Runs when all requests have been answered; null if nothing waits for that. */
    private Runnable whenAnswered;
    /** The call whose response ends the connection; null if there is none. */
    private ConnectionCall closing;

    /** True while a portion of the first call's response is being sent. */
    private boolean inPortions;

    private int outstandingCalls;
    /** The size of the outstanding requests, and of the responses that they have so far. */
    private long outstandingBytes;

    /** The number of outstanding requests that have their response. */
    private int unsent;

    private boolean unflushed;

    /** True if a file region is among the unflushed parts. */
    private boolean regions;

    /** The newest response that the socket has not taken whole; null if there is none. */
    private Progress sending;

    /** True from a flush that has left bytes behind until all responses are sent. */
    private boolean congested;

    /** The moment at which the last response was sent, in nanoseconds. */
    private long sentAt = Long.MIN_VALUE;

    Responses(Connection connection, ChannelHandlerContext context, NetSettings settings) {
        this.connection = connection;
        this.context = context;
        this.settings = settings;
        // By default Netty puts off the rest of a flush after 16 writes, when the socket is no longer corked.
        context.channel().config().setWriteSpinCount(PARTS_AT_A_TIME);
    }

    /** Returns the stamps for a request whose frame is complete now. */
    Progress received() {
        long now = System.nanoTime();
        Progress progress = new Progress();
        progress.received(connection.host().counts().watch().unreadSince(sentAt, now), now);
        return progress;
    }

    /** Reports a response that waits for its client to read. Called every few seconds. */
    void review() {
        if (congested) {
            sending.socketWasFull(true);
            connection.host().counts().stillSending(sending, System.nanoTime());
        }
    }

    /** Counts a call as outstanding, and gives it its place in the order of responses. */
    void add(ConnectionCall call) {
        if (connection.open()) {
            calls.add(call);
            hold(1, call.bytes());
        }
    }

    /** Returns the newest unanswered call that {@code call} depends on; null if there is none. */
    ConnectionCall neededBy(ConnectionCall call) {
        return call.newestNeededOf(calls);
    }

    /** Takes the encoded response of a call, and writes all that are now next in order. */
    void answered(ConnectionCall call, List<Object> parts) {
        if (!connection.open()) {
            release(parts);
            call.stamps().finish();
            return;
        }
        call.answer(parts);
        unsent++;
        hold(0, call.answerBytes());
        connection.handover().answered(call);
        writeReady();
    }

    private void writeReady() {
        while (!inPortions && !calls.isEmpty() && calls.peekFirst().ready()) {
            calls.peekFirst().stamps().released(System.nanoTime());
            List<Object> portion = calls.peekFirst().takePortion(PARTS_AT_A_TIME);
            if (portion == null) {
                write(calls.pollFirst());
            } else {
                inPortions = true;
                sending = calls.peekFirst().stamps();
                write(portion).addListener(sent -> connection.host().afterReads(this::portionSent));
            }
        }
        if (whenAnswered != null && calls.isEmpty()) {
            Runnable waiting = whenAnswered;
            whenAnswered = null;
            waiting.run();
        }
    }

    private void portionSent() {
        inPortions = false;
        if (connection.open()) {
            connection.idleWatch().used(System.nanoTime());
            writeReady();
        }
    }

    private void write(ConnectionCall call) {
        Progress progress = call.stamps();
        progress.heldBytes = call.bytes() + call.answerBytes();
        List<Object> parts = call.takeAnswer();
        if (parts.isEmpty()) {
            progress.finish();
            letGo(progress.heldBytes);
        } else if (call == closing) {
            write(parts).addListener(ChannelFutureListener.CLOSE);
            progress.finish();
        } else {
            sending = progress;
            write(parts).addListener(progress);
        }
    }

    /** Returns the future of the last part. */
    private ChannelFuture write(List<Object> parts) {
        ChannelFuture last = null;
        for (Object part : parts) {
            regions |= part instanceof SliceRegion;
            last = context.write(part);
        }
        if (!unflushed) {
            unflushed = true;
            connection.host().written(this);
        }
        return last;
    }

    /** Carries the stamps of a request, and counts it as done once its response has been sent, or has failed to be. */
    final class Progress extends RequestStamps implements ChannelFutureListener {
        /** The part of {@link #outstandingBytes} that belongs to this request and its response. */
        private long heldBytes;

        private boolean finished;

        @Override
        public void operationComplete(ChannelFuture future) {
            finish();
            connection.idleWatch().used(sentAt);
            letGo(heldBytes);
        }

        /** Enters the request in the metrics, once, however it has ended. */
        void finish() {
            if (!finished) {
                finished = true;
                socketWasFull(congested);
                sending = sending == this ? null : sending;
                congested &= sending != null;
                sentAt = System.nanoTime();
                connection.host().counts().finished(this, sentAt);
            }
        }
    }

    @Override
    public void flush() {
        unflushed = false;
        // Each region, and the bytes between two, would be a packet of its own and wake the reader once more.
        boolean corked = regions && context.pipeline().get(TlsWriter.class) == null && cork(true);
        regions = false;
        context.flush();
        congested = sending != null && !unflushed;
        if (corked) {
            cork(false);
        }
    }

    /** Returns false if the transport has no such option, or if the connection has ended. */
    private boolean cork(boolean on) {
        if (context.channel() instanceof EpollSocketChannel socket && socket.isOpen()) {
            socket.config().setTcpCork(on);
            return true;
        }
        return false;
    }

    private void hold(int count, long bytes) {
        outstandingCalls += count;
        outstandingBytes += bytes;
        if (full()) {
            connection.pause();
        }
    }

    private void letGo(long bytes) {
        outstandingCalls--;
        unsent--;
        outstandingBytes -= bytes;
        connection.resumeIfPaused();
    }

    /** Runs {@code then} when all requests so far have been answered. */
    void afterAll(Runnable then) {
        if (calls.isEmpty()) {
            then.run();
        } else {
            whenAnswered = then;
        }
    }

    /** Closes the connection once the response to this call is sent, and lets it hand over no further request. */
    void closeAfter(ConnectionCall call) {
        closing = call;
        connection.readOrNot();
    }

    boolean closing() {
        return closing != null;
    }

    /** True if so many requests are outstanding that the connection must not read more. */
    boolean full() {
        return outstandingCalls >= settings.maxOutstandingCalls() || outstandingBytes >= settings.maxOutstandingBytes();
    }

    /** True if no response is due, or if the next one waits for the client to read. */
    boolean nothingToWrite() {
        return calls.isEmpty() || inPortions;
    }

    /** Counts the responses that wait for an earlier one, or for the socket. Another thread may see an older count. */
    int unsent() {
        return unsent;
    }

    /** True if one request is outstanding. Only its records are copied, so a client that does not read holds few. */
    boolean hasOnlyOne() {
        return outstandingCalls == 1;
    }

    /** True if all responses have reached the socket. */
    boolean allSent() {
        return outstandingCalls == 0;
    }

    /** Drops the responses of a connection that has ended. */
    void close() {
        calls.forEach(ConnectionCall::dropAnswer);
        calls.clear();
    }

    static void release(List<Object> parts) {
        parts.forEach(ReferenceCountUtil::release);
    }
}
