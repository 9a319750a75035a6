package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import io.tidemark.broker.security.access.Decisions;
import io.tidemark.node.Complaints;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one client connection: hands over requests as they arrive and sends responses in the order of the requests.
 * A request that depends on an earlier one is postponed until that one is answered, and later requests stay behind it.
 * They also stay behind a request that one of the {@link RequestWorkers} has, until its handler has returned.
 * Stops reading while too many requests are outstanding, or while there is no memory for the next one. A request is
 * outstanding until its response has been written to the socket, so a client that does not read its responses is not
 * read either. All state except
 * {@link #unparsed} is confined to the event loop.
 */
final class Connection extends ChannelInboundHandlerAdapter implements LoopHost.Flushable, Guarded {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    private final LoopHost host;
    private final NetSettings settings;
    private final CallHandler handler;
    private final RequestWorkers workers;
    private final Complaints complaints;
    private final String listenerName;
    private final long id;
    private final FrameReader reader;
    private final FrameBudget budget;
    /** Calls whose response has not been written yet, in order of arrival. */
    private final ArrayDeque<ConnectionCall> calls = new ArrayDeque<>();

    /** Null on a plain listener. */
    private Gate gate;
    /** True while the gate runs a step of a login. */
    private boolean held;
    /** Runs when all requests have been answered; null if nothing waits for that. */
    private Runnable whenAnswered;
    /** The newest call, while it has not been handed over (R4.60); else null. */
    private ConnectionCall postponed;
    /** The call whose answer the postponed one waits for; null if none is postponed. */
    private ConnectionCall awaited;
    /** The call whose response ends the connection; null if there is none. */
    private ConnectionCall closing;
    /** True while the newest request is with a worker, or waits for one. */
    private boolean withWorker;
    /** A large request that waits for the answers to all earlier ones, and then until a worker takes it from here. */
    private final AtomicReference<ByteBuf> unparsed = new AtomicReference<>();

    private ChannelHandlerContext context;
    private InetAddress clientAddress;
    private Decisions decisions;
    private int outstandingCalls;
    private long outstandingBytes;
    private boolean paused;
    private boolean delivering;
    private boolean unflushed;
    /** This connection's place in the queue for memory; null if it does not wait for any. */
    private FrameBudget.Waiter hungry;
    /** When bytes were last received or sent. Written on the event loop only. */
    private volatile long usedNanos;
    /** Unsent bytes at the last check for idle connections. */
    private long unsentBytes;
    /** Null if this connection has never been muted. */
    private Mute mute;
    /** True if the client has closed the connection while its last requests were held back. */
    private boolean inputEnded;

    private volatile boolean closed;

    private Runnable whenDisconnected = () -> {};

    Connection(
            LoopHost host,
            NetSettings settings,
            CallHandler handler,
            RequestWorkers workers,
            Complaints complaints,
            String listenerName,
            long id,
            FrameBudget budget) {
        this.host = host;
        this.settings = settings;
        this.handler = handler;
        this.workers = workers;
        this.complaints = complaints;
        this.listenerName = listenerName;
        this.id = id;
        this.budget = budget;
        this.reader = new FrameReader(host.frames(), settings.maxRequestBytes(), budget);
        this.usedNanos = System.nanoTime();
    }

    /**
     * Adds this connection to the pipeline. Must be called before the channel reads.
     *
     * @param inFront null on a plain listener
     */
    void install(Channel channel, Gate inFront) {
        gate = inFront;
        if (gate == null || !gate.encrypted()) {
            channel.config().setRecvByteBufAllocator(reader.allocator());
        }
        channel.pipeline().addLast(this);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        clientAddress = ctx.channel().remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        usedNanos = System.nanoTime();
        if (gate != null && gate.encrypted()) {
            // TLS may deliver bytes outside a read, when no channelReadComplete follows, so the host is not told.
            reader.receivedDecrypted((ByteBuf) message);
        } else {
            host.readStarts();
            reader.received((ByteBuf) message);
        }
        deliver();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        host.readComplete();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closed = true;
        whenDisconnected.run();
        if (!delivering) {
            reader.close();
        }
        if (hungry != null) {
            budget.forget(hungry);
            hungry = null;
        }
        if (mute != null) {
            mute.cancel();
        }
        if (postponed != null) {
            postponed.handled();
            postponed = null;
        }
        ReferenceCountUtil.release(unparsed.getAndSet(null));
        calls.forEach(ConnectionCall::dropAnswer);
        calls.clear();
    }

    /** Hands over no request for that time, not even one that has been read (U5.5). Called on the event loop only. */
    void mute(int ms) {
        if (closed) {
            return;
        }
        if (mute == null) {
            outliveInput();
            mute = new Mute(context.channel(), () -> host.execute(this::resume));
        }
        mute.lastFor(ms);
        paused = true;
        readOrNot();
    }

    private boolean muted() {
        return mute != null && mute.lasts();
    }

    /**
     * A producer with acks=0 may close its connection while its last requests are held back. Netty would then close the
     * channel, and those records would be lost.
     */
    private void outliveInput() {
        context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    private boolean holdsRequestsBack() {
        return withWorker || postponed != null || paused && reader.unfinished();
    }

    /** True if no further request may be taken from the reader now. */
    private boolean stopped() {
        return paused || held || withWorker || postponed != null || closing != null;
    }

    /** Closes the connection once the response to this call is sent, and hands over no further request. */
    void closeAfter(ConnectionCall call) {
        closing = call;
        readOrNot();
    }

    /** The end of the input is reported only after {@link #outliveInput}. */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            reader.reserveDecrypted();
            if (!holdsRequestsBack() || budget.overdrawn()) {
                ctx.close();
            }
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("connection {} from {} failed: {}", id, clientAddress, cause.getMessage());
            ctx.close();
        } else {
            close(cause.toString());
        }
    }

    @Override
    public void close(String reason) {
        refuse(reason, 0);
    }

    @Override
    public void refuse(String reason, long delayMs) {
        if (!closed) {
            complaints.log(
                    "closing connection " + id + " from " + clientAddress + " at " + listenerName + ": " + reason);
            closed = true;
            if (delayMs == 0) {
                context.close();
            } else {
                context.executor().schedule(() -> context.close(), delayMs, TimeUnit.MILLISECONDS);
            }
        }
    }

    @Override
    public void limitRequests(int bytes) {
        reader.limit(Math.min(bytes, settings.maxRequestBytes()));
    }

    @Override
    public int unfinishedBytes() {
        return reader.heldBytes();
    }

    @Override
    public void holdRequests(Runnable then) {
        held = true;
        readOrNot();
        afterAllAnswers(then);
    }

    private void afterAllAnswers(Runnable then) {
        if (calls.isEmpty()) {
            then.run();
        } else {
            whenAnswered = then;
        }
    }

    @Override
    public void resumeRequests() {
        held = false;
        deliver();
        readOrNot();
    }

    private void deliver() {
        if (delivering) {
            return; // the handler responded at once, which resumed reading; the loop below continues anyway
        }
        delivering = true;
        try {
            if (postponed != null && !closed && !muted() && awaited.ready()) {
                handOverInTurn(postponed);
            }
            while (!closed && !stopped()) {
                ByteBuf frame = reader.next();
                if (frame == null) {
                    break;
                }
                accept(frame);
            }
        } catch (InvalidFrameException e) {
            close(e.getMessage());
        } finally {
            delivering = false;
            if (closed) {
                reader.close();
            } else if (inputEnded && !holdsRequestsBack()) {
                context.close();
            } else if (reader.missing() > 0 && hungry == null && !stopped()) {
                awaitMemory();
            }
        }
    }

    private void awaitMemory() {
        hungry = new FrameBudget.Waiter(reader.missing(), source -> host.execute(() -> retry(source)));
        readOrNot();
        budget.await(hungry);
    }

    private void retry(FrameBudget source) {
        hungry = null;
        if (closed || stopped()) {
            // The connection asks for memory again when it resumes reading.
            if (source != budget) {
                budget.favourEnds();
            }
        } else {
            reader.feedFrom(source);
            deliver();
            readOrNot();
        }
        if (hungry == null) {
            budget.wakeNext();
        }
    }

    private void readOrNot() {
        if (!closed && !inputEnded) {
            context.channel().config().setAutoRead(!stopped() && hungry == null);
        }
    }

    private void accept(ByteBuf frame) throws InvalidFrameException {
        RequestParser.Parsed parsed;
        boolean taken = false;
        try {
            if (gate != null && !gate.passes(frame)) {
                return;
            }
            parsed = RequestParser.parseIfQuick(frame.nioBuffer());
            taken = true;
        } finally {
            if (!taken) {
                frame.release();
            }
        }
        if (parsed == null) {
            // A parsed request may take much heap, so it must not have to wait for its turn afterwards.
            unparsed.set(frame);
            awaitWorker();
            afterAllAnswers(this::parseOnWorker);
            return;
        }
        boolean onLoop = RequestWorkers.staysOnLoop(parsed.header().apiKey());
        ConnectionCall call = new ConnectionCall(this, frame, parsed, onLoop ? null : workersFor(frame));
        add(call);
        handOverInTurn(call);
    }

    /** Counts a call as outstanding, and gives it its place in the order of responses. */
    void add(ConnectionCall call) {
        if (!closed) {
            calls.add(call);
            hold(1, call.bytes());
        }
    }

    private Executor workersFor(ByteBuf frame) {
        return workers.of(
                frame.getShort(frame.readerIndex()),
                frame.readableBytes(),
                listenerName,
                identity().principal());
    }

    private void parseOnWorker() {
        Executor threads = workersFor(unparsed.get());
        threads.execute(() -> {
            ByteBuf frame = unparsed.getAndSet(null);
            if (frame != null) {
                ConnectionCall.parseAndHandle(this, frame, threads, handler);
            }
        });
    }

    private void awaitWorker() {
        withWorker = true;
        outliveInput();
        readOrNot();
    }

    /** Called when the handler of a request has returned on a worker. */
    void workerDone() {
        withWorker = false;
        resume();
    }

    /** Hands over the newest call, or postpones it. */
    private void handOverInTurn(ConnectionCall call) {
        awaited = call.newestNeededOf(calls);
        postponed = awaited == null ? null : call;
        if (postponed != null) {
            outliveInput();
            readOrNot();
            return;
        }
        if (call.needsWorker()) {
            awaitWorker();
        }
        call.passTo(handler);
    }

    /** Takes the encoded response of a call, and writes all that are now next in order. Called on the event loop only. */
    void answered(ConnectionCall call, List<Object> parts) {
        if (closed) {
            release(parts);
            return;
        }
        call.answer(parts);
        hold(0, call.answerBytes());
        if (call == awaited) {
            host.execute(this::resume); // not at once: the caller may be in the middle of a partition's work
        }
        while (!calls.isEmpty() && calls.peekFirst().ready()) {
            write(calls.pollFirst());
        }
        if (whenAnswered != null && calls.isEmpty()) {
            Runnable waiting = whenAnswered;
            whenAnswered = null;
            waiting.run();
        }
    }

    private void write(ConnectionCall call) {
        long bytes = call.bytes() + call.answerBytes();
        List<Object> parts = call.takeAnswer();
        if (parts.isEmpty()) {
            letGo(1, bytes);
            return;
        }
        ChannelFuture last = null;
        for (Object part : parts) {
            last = context.write(part);
        }
        last.addListener(call == closing ? ChannelFutureListener.CLOSE : new Sent(bytes));
        if (!unflushed) {
            unflushed = true;
            host.written(this);
        }
    }

    /** Counts a request as done once its response has been sent, or has failed to be sent. */
    private final class Sent implements ChannelFutureListener {
        private final long bytes;

        private Sent(long bytes) {
            this.bytes = bytes;
        }

        @Override
        public void operationComplete(ChannelFuture future) {
            usedNanos = System.nanoTime();
            letGo(1, bytes);
        }
    }

    @Override
    public void flush() {
        unflushed = false;
        context.flush();
    }

    private void hold(int count, long bytes) {
        outstandingCalls += count;
        outstandingBytes += bytes;
        if (!paused && full()) {
            paused = true;
            readOrNot();
        }
    }

    /** Called when a mute has ended, the awaited call has been answered, or a worker is done. */
    private void resume() {
        if (!closed) {
            paused = full() || muted();
            deliver();
            readOrNot();
        }
    }

    private void letGo(int count, long bytes) {
        outstandingCalls -= count;
        outstandingBytes -= bytes;
        if (paused && !closed && !full() && !muted()) {
            paused = false;
            deliver();
            readOrNot();
        }
    }

    /**
     * Closes this connection if it has no request in progress and has been silent for longer than {@code maxIdleNanos}.
     * Also closes it if other connections wait for memory while this one has held an unfinished frame for longer than
     * {@code patienceNanos} without receiving more of it, or a large request that cannot start. Called on the event loop
     * only.
     */
    void closeIfIdle(long now, long maxIdleNanos, long patienceNanos) {
        ChannelOutboundBuffer unsent = context.channel().unsafe().outboundBuffer();
        long left = unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress();
        if (left != unsentBytes) {
            unsentBytes = left;
            usedNanos = now; // a large response is being sent
        }
        if (closed) {
            return;
        }
        // The client chooses how long a large request waits, for example behind a fetch, and may be gone by now.
        boolean waits = unparsed.get() != null;
        // Responses that the client does not read do not count as requests in progress.
        if (isIdle(now, maxIdleNanos) || waits && inputEnded && now - usedNanos > maxIdleNanos) {
            closeIdle();
        } else if ((waits || reader.unfinished()) && budget.exhausted() && now - usedNanos > patienceNanos) {
            close("request memory is exhausted and this client's request has stalled");
        }
    }

    /**
     * True if no request waits for its response, and no bytes have been received or sent for longer than {@code nanos}.
     * Called on the event loop only.
     */
    boolean isIdle(long now, long nanos) {
        return !closed && !withWorker && calls.isEmpty() && now - usedNanos > nanos;
    }

    /**
     * Like {@link #isIdle}, but false while the client is still receiving a response, however slowly. Called on the
     * event loop only.
     */
    boolean isAtRest(long now, long nanos) {
        return outstandingCalls == 0 && isIdle(now, nanos);
    }

    /** Called on the event loop only. */
    void closeIdle() {
        LOG.debug("closing the idle connection {} from {}", id, clientAddress); // at debug level, since this is routine
        closed = true;
        context.close();
    }

    /** When bytes were last received or sent, as of {@link System#nanoTime}. May be called on any thread. */
    long usedNanos() {
        return usedNanos;
    }

    private boolean full() {
        return outstandingCalls >= settings.maxOutstandingCalls() || outstandingBytes >= settings.maxOutstandingBytes();
    }

    /** May be called on any thread. */
    ByteBufAllocator allocator() {
        return context.alloc();
    }

    RequestWorkers workers() {
        return workers;
    }

    LoopHost host() {
        return host;
    }

    String listenerName() {
        return listenerName;
    }

    Identity identity() {
        return gate == null ? Identity.PLAIN : gate.identity();
    }

    InetAddress clientAddress() {
        return clientAddress;
    }

    /** Creates them at the first call: a broker without an authorizer needs none. */
    Decisions decisions() {
        if (decisions == null) {
            decisions = new Decisions();
        }
        return decisions;
    }

    long id() {
        return id;
    }

    boolean open() {
        return !closed;
    }

    void whenDisconnected(Runnable action) {
        whenDisconnected = action;
    }

    static void release(List<Object> parts) {
        parts.forEach(ReferenceCountUtil::release);
    }
}
