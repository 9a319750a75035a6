package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Passes the requests of one {@link Connection} to the handler, in order, on the event loop or on one of the {@link
 * RequestWorkers}. Later requests stay behind the newest one while
 *
 * <ul>
 *   <li>it is postponed, until an earlier request that it depends on is answered (R4.60);
 *   <li>a worker has it, until its handler has returned (X22);
 *   <li>its handler goes on with it in later turns ({@link Call#continueLater}).
 * </ul>
 *
 * All state except {@link #unparsed} is confined to the event loop.
 */
final class Handover {
    private final Connection connection;
    private final CallHandler handler;
    private final RequestWorkers workers;
    /** A large request that waits for the answers to all earlier ones, and then until a worker takes it from here. */
    private final AtomicReference<ByteBuf> unparsed = new AtomicReference<>();

    /** The newest call, while it has not been handed over; else null. */
    private ConnectionCall postponed;
    /** The call whose answer the postponed one waits for; null if none is postponed. */
    private ConnectionCall awaited;
    /** True while the newest request is with a worker, or waits for one. */
    private boolean withWorker;
    /** The number of later turns for which the handler of the newest request waits. */
    private int sliced;

    /** Null unless the connection has had a share session. */
    private ConnectionWatcher watcher;

    Handover(Connection connection, CallHandler handler, RequestWorkers workers) {
        this.connection = connection;
        this.handler = handler;
        this.workers = workers;
    }

    void watch(ConnectionWatcher only) {
        watcher = only;
    }

    /** True if state on this loop belongs to the connection. */
    boolean watched() {
        return watcher != null;
    }

    /** True if later requests must stay behind the newest one. */
    boolean busy() {
        return withWorker || sliced > 0 || postponed != null;
    }

    /** True if a request waits for the answer to an earlier one. Another thread may see an older state. */
    boolean postpones() {
        return postponed != null;
    }

    /** True if a large request has not been parsed yet. */
    boolean hasUnparsed() {
        return unparsed.get() != null;
    }

    /**
     * Takes over the frame of the next request. Must not be called while {@link #busy}.
     *
     * @param parsed null if the request is too large to be parsed on the event loop
     */
    void accept(ByteBuf frame, RequestParser.Parsed parsed, Responses.Progress progress) {
        if (watcher != null) {
            watcher.requestArrived();
        }
        if (parsed == null) {
            // A parsed request may take much heap, so it must not have to wait for its turn afterwards.
            unparsed.set(frame);
            awaitWorker();
            connection.responses().afterAll(() -> parseOnWorker(progress));
            return;
        }
        boolean onLoop = RequestWorkers.staysOnLoop(parsed.header().apiKey());
        ConnectionCall call =
                new ConnectionCall(connection, frame, parsed, progress, onLoop ? null : workersFor(frame));
        connection.responses().add(call);
        handOverInTurn(call);
    }

    /** Hands over the postponed call, if there is one and its turn has come. */
    void retryPostponed() {
        if (postponed != null && awaited.ready()) {
            postponed.stamps().handedOver(System.nanoTime());
            handOverInTurn(postponed);
        }
    }

    /** Hands over the newest call, or postpones it. */
    private void handOverInTurn(ConnectionCall call) {
        awaited = connection.responses().neededBy(call);
        postponed = awaited == null ? null : call;
        if (postponed != null) {
            connection.holdBack();
            return;
        }
        if (call.needsWorker()) {
            awaitWorker();
        }
        call.passTo(handler);
    }

    /** Called when a call has its response. */
    void answered(ConnectionCall call) {
        if (call == awaited) {
            // Not at once: the caller may be in the middle of a partition's work.
            connection.host().execute(connection::resume);
        }
    }

    void slicesBegin() {
        sliced++;
        connection.holdBack();
    }

    void slicesDone() {
        sliced--;
        connection.resume();
    }

    // ---- workers ----

    private Executor workersFor(ByteBuf frame) {
        return workers.of(
                frame.getShort(frame.readerIndex()),
                frame.readableBytes(),
                connection.listenerName(),
                connection.identity().principal());
    }

    private void parseOnWorker(Responses.Progress progress) {
        Executor threads = workersFor(unparsed.get());
        threads.execute(() -> {
            ByteBuf frame = unparsed.getAndSet(null);
            if (frame != null) {
                ConnectionCall.parseAndHandle(connection, frame, progress, threads, handler);
            }
        });
    }

    private void awaitWorker() {
        withWorker = true;
        connection.holdBack();
    }

    /** Called when the handler of a request has returned on a worker. */
    void workerDone() {
        withWorker = false;
        connection.resume();
    }

    /** Drops the requests that a connection has not handed over when it ends. */
    void close() {
        if (watcher != null) {
            watcher.disconnected();
        }
        if (postponed != null) {
            postponed.handled();
            postponed.stamps().handedOver(System.nanoTime());
            postponed.stamps().finish();
            postponed = null;
        }
        ReferenceCountUtil.release(unparsed.getAndSet(null));
    }
}
