package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.tidemark.broker.security.access.Decisions;
import io.tidemark.node.Complaints;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.network.ClientInformation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one client connection: reads its requests, and closes it when it fails. The {@link Handover} passes
 * the requests on, and {@link Responses} sends the answers. Stops reading while either of them is not ready for another
 * request, while the client is muted, or while there is no memory for the next request. All state is confined to the
 * event loop.
 */
final class Connection extends ChannelDuplexHandler implements Guarded {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** Used by the handlers of this connection, which run one after the other, and read for the metrics. */
    volatile ClientInformation software = ClientInformation.EMPTY;

    private final List<LoopHost> loops;
    private volatile LoopHost host;
    private final NetSettings settings;
    private final Handover handover;
    private final RequestWorkers workers;
    private final Complaints complaints;
    private final String listenerName;
    private final long id;
    private final FrameReader reader;
    private final FrameBudget budget;
    private final RequestMemory memory;
    private final IdleWatch idleWatch;

    /** Null on a plain listener. */
    private Gate gate;
    /** True while the gate runs a step of a login. */
    private boolean held;

    private ChannelHandlerContext context;
    private Responses responses;
    private InetAddress clientAddress;
    private Decisions decisions;
    /** True while too many requests are outstanding, or the client is muted. */
    private boolean paused;

    private boolean delivering;
    /** Null if this connection has never been muted. */
    private Mute mute;
    /** True if the client has closed the connection while its last requests were held back. */
    private boolean inputEnded;

    private volatile boolean closed;

    private Runnable whenDisconnected = () -> {};

    Connection(
            List<LoopHost> loops,
            LoopHost host,
            NetSettings settings,
            CallHandler handler,
            RequestWorkers workers,
            Complaints complaints,
            String listenerName,
            long id,
            FrameBudget budget) {
        this.loops = loops;
        this.host = host;
        this.settings = settings;
        this.handover = new Handover(this, handler, workers);
        this.workers = workers;
        this.complaints = complaints;
        this.listenerName = listenerName;
        this.id = id;
        this.budget = budget;
        this.reader = new FrameReader(host.frames(), settings.maxRequestBytes(), budget);
        this.memory = new RequestMemory(this, reader, budget);
        this.idleWatch = new IdleWatch(this, reader, budget);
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
        responses = new Responses(this, ctx, settings);
        clientAddress = ctx.channel().remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        idleWatch.used(System.nanoTime());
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
        ended();
    }

    /** May be called twice. */
    private void ended() {
        closed = true;
        whenDisconnected.run();
        if (decisions != null) {
            decisions.close();
        }
        if (!delivering) {
            reader.close();
        }
        memory.close();
        if (mute != null) {
            mute.cancel();
        }
        handover.close();
        responses.close();
    }

    /** True if nothing but the newest request ties this connection to its loop. */
    boolean mayMove() {
        return responses.hasOnlyOne()
                && !stopped()
                && !muted()
                && !memory.awaited()
                && !inputEnded
                && !handover.watched();
    }

    /** Moves to that loop, and runs {@code then} there, also if the connection has ended meanwhile. */
    void moveTo(int loop, Runnable then) {
        // Not at once, because the channel may be in the middle of a read.
        later(() -> channel().deregister().addListener(left -> {
            if (!channel().isOpen()) {
                endedBetweenLoops();
                then.run();
                return;
            }
            LoopHost target = loops.get(loop);
            reader.pool(target.frames());
            host = target;
            target.eventLoop().register(channel()).addListener(arrived -> {
                if (!arrived.isSuccess()) {
                    endedBetweenLoops();
                }
                then.run();
                target.wake();
            });
        }));
    }

    /** Netty does not report the end of a channel that is between two loops, but its handlers hold memory. */
    private void endedBetweenLoops() {
        ended();
        channel().pipeline().fireChannelInactive().fireChannelUnregistered();
    }

    /** Netty may have queued this call on the loop that the connection has left. It looks the loop up again here. */
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        ctx.close(promise);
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

    /** Stops reading because the newest request cannot go on yet. {@link #resume} follows. */
    void holdBack() {
        outliveInput();
        readOrNot();
    }

    private boolean holdsRequestsBack() {
        return handover.busy() || reader.growing() || paused && reader.unfinished();
    }

    /** True if no further request may be taken from the reader now. */
    boolean stopped() {
        return paused || held || handover.busy() || reader.growing() || responses.closing();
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
        if (host.memory().shortage().explains(cause, "read a request")) {
            close("this broker is short of memory");
        } else if (cause instanceof IOException) {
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
        responses.afterAll(then);
    }

    @Override
    public void resumeRequests() {
        held = false;
        goOn();
    }

    /** Hands over the requests that have been read, and reads again if nothing else forbids it. */
    void goOn() {
        deliver();
        readOrNot();
        host.wake(); // No read may be in progress whose turn would write the batches of these requests.
    }

    private void deliver() {
        if (delivering) {
            return; // the handler responded at once, which resumed reading; the loop below continues anyway
        }
        delivering = true;
        try {
            if (!closed && !muted()) {
                handover.retryPostponed();
            }
            while (!closed && !stopped()) {
                ByteBuf frame = reader.next();
                if (frame == null) {
                    break;
                }
                accept(frame);
            }
        } catch (InvalidFrameException e) {
            if (reader.holdsProbe()) {
                closed = true;
                context.close();
            } else {
                close(e.getMessage());
            }
        } catch (OutOfMemoryError e) {
            exceptionCaught(context, e);
        } finally {
            delivering = false;
            if (closed) {
                reader.close();
            } else if (inputEnded && !holdsRequestsBack()) {
                context.close();
            } else if (reader.missing() > 0 && !stopped()) {
                memory.await();
            }
        }
    }

    /** Runs the task on the event loop, unless that has ended. May be called on any thread. */
    void later(Runnable task) {
        try {
            host.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("connection {} has ended with its event loop", id);
        }
    }

    void readOrNot() {
        if (!closed && !inputEnded) {
            context.channel().config().setAutoRead(!stopped() && !memory.awaited());
        }
    }

    private void accept(ByteBuf frame) throws InvalidFrameException {
        Responses.Progress progress = responses.received();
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
        handover.accept(frame, parsed, progress);
    }

    /** Called when too many requests are outstanding. */
    void pause() {
        if (!paused) {
            paused = true;
            readOrNot();
        }
    }

    /** Called when a mute has ended, or the {@link Handover} may be ready for the next request. */
    void resume() {
        if (!closed) {
            paused = responses.full() || muted();
            goOn();
        }
    }

    /** Called when a request is no longer outstanding. */
    void resumeIfPaused() {
        if (paused && !responses.full() && !muted()) {
            resume();
        }
    }

    /** Called on the event loop only. */
    void closeIdle() {
        LOG.debug("closing the idle connection {} from {}", id, clientAddress); // at debug level, since this is routine
        closed = true;
        context.close();
    }

    RequestMemory memory() {
        return memory;
    }

    IdleWatch idleWatch() {
        return idleWatch;
    }

    Channel channel() {
        return context.channel();
    }

    boolean inputEnded() {
        return inputEnded;
    }

    Handover handover() {
        return handover;
    }

    Responses responses() {
        return responses;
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
            decisions = Decisions.ofConnection();
            if (closed) {
                decisions.close();
            }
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
}
