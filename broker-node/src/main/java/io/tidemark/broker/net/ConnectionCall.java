package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.util.IllegalReferenceCountException;
import io.tidemark.broker.security.access.Decisions;
import io.tidemark.broker.security.access.Rights;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request of a {@link Connection}, and its place in the order of responses. Its handler runs, and its response is
 * encoded, either both on the event loop or both on one of the {@link RequestWorkers}.
 */
final class ConnectionCall implements Call {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionCall.class);

    private final Connection connection;
    private final ByteBuf frame;
    private final int bytes;
    private final RequestHeader header;
    private final AbstractRequest body;
    private final RequestOrder order;
    private final Responses.Progress progress;
    /** Null for a call that stays on the event loop. */
    private final Executor workers;
    /** The worker that runs the handler now, else null. Other threads only compare it with themselves. */
    private Thread worker;

    private final AtomicBoolean answered = new AtomicBoolean();
    /**
     * The encoded response. Null until the response is given, empty if nothing is to be sent. Used on the event loop
     * only.
     */
    private List<Object> answer;

    private int answerBytes;
    private Allowance allowance = Allowance.UNLIMITED;
    private Rights rights = Rights.NONE;
    private Consumer<AbstractResponse> observer = response -> {};

    /** Takes over the caller's reference to the frame. */
    ConnectionCall(
            Connection connection,
            ByteBuf frame,
            RequestParser.Parsed parsed,
            Responses.Progress progress,
            Executor workers) {
        this.workers = workers;
        this.connection = connection;
        this.frame = frame;
        this.bytes = frame.readableBytes();
        this.header = parsed.header();
        this.body = parsed.body();
        this.order = new RequestOrder(body);
        this.progress = progress;
        progress.parsed(header, body, bytes);
    }

    /** Called on a worker with a request that was too large for the event loop. Takes over the frame. */
    static void parseAndHandle(
            Connection connection, ByteBuf frame, Responses.Progress progress, Executor workers, CallHandler handler) {
        RequestParser.Parsed parsed = null;
        try {
            parsed = connection.open() ? RequestParser.parse(frame.nioBuffer()) : null;
        } catch (InvalidFrameException | Error e) {
            connection.later(() -> connection.close(e instanceof Error ? e.toString() : e.getMessage()));
        }
        if (parsed == null) {
            frame.release();
            return;
        }
        ConnectionCall call = new ConnectionCall(connection, frame, parsed, progress, workers);
        connection.later(() -> connection.responses().add(call));
        call.handleOnWorker(handler);
    }

    boolean needsWorker() {
        return workers != null;
    }

    /** Runs the handler. If that {@link #needsWorker}, {@link Handover#workerDone} follows. */
    void passTo(CallHandler handler) {
        if (workers == null) {
            handle(handler);
        } else {
            workers.execute(() -> handleOnWorker(handler));
        }
    }

    private void handle(CallHandler handler) {
        try {
            handler.handle(this);
            if (!progress.stampedByHandler()) {
                progress.handlerReturned(System.nanoTime());
            }
        } catch (Exception e) {
            LOG.error("cannot handle the request {}", header, e);
            respond(body.getErrorResponse(e));
        } finally {
            handled();
        }
    }

    private void handleOnWorker(CallHandler handler) {
        worker = Thread.currentThread();
        progress.handedOver(System.nanoTime());
        try {
            handle(handler);
        } catch (RuntimeException | Error e) {
            closeConnection(e.toString());
        } finally {
            worker = null;
            connection.later(connection.handover()::workerDone);
        }
    }

    @Override
    public boolean onWorker() {
        return worker == Thread.currentThread();
    }

    @Override
    public Runnable continueLater() {
        frame.retain();
        connection.handover().slicesBegin();
        return () -> {
            frame.release();
            connection.later(connection.handover()::slicesDone);
        };
    }

    @Override
    public boolean moveTo(int loop, Runnable then) {
        if (!connection.mayMove()) {
            return false;
        }
        Runnable whenHandled = continueLater();
        connection.moveTo(loop, () -> {
            try {
                if (connection.open()) {
                    then.run();
                }
            } catch (RuntimeException e) {
                closeConnection("a request could not be handled: " + e);
                throw e;
            } finally {
                whenHandled.run();
            }
        });
        return true;
    }

    @Override
    public Executor slowValidation() {
        return connection.workers().batches();
    }

    /** Returns the newest of the other calls that is unanswered and that this one depends on; null if there is none. */
    ConnectionCall newestNeededOf(Deque<ConnectionCall> calls) {
        for (Iterator<ConnectionCall> newestFirst = calls.descendingIterator(); newestFirst.hasNext(); ) {
            ConnectionCall earlier = newestFirst.next();
            if (earlier != this && !earlier.ready() && order.dependsOn(earlier.order)) {
                return earlier;
            }
        }
        return null;
    }

    /**
     * Called when the handler has returned. From here on only references that the handler has taken keep the frame.
     */
    void handled() {
        frame.release();
    }

    @Override
    public int bytes() {
        return bytes;
    }

    @Override
    public Allowance allowance() {
        return allowance;
    }

    @Override
    public void beforeResponse(Consumer<AbstractResponse> next) {
        observer = observer.andThen(next);
    }

    @Override
    public void chargeTo(Allowance charged) {
        allowance = charged;
    }

    @Override
    public void mute(int ms) {
        progress.throttled(ms, allowance.heldBy());
        onLoop(() -> connection.mute(ms));
    }

    @Override
    public Responses.Progress stamps() {
        return progress;
    }

    /** Memory of the encoded response without its records, in bytes. */
    int answerBytes() {
        return answerBytes;
    }

    boolean ready() {
        return answer != null;
    }

    /** Returns the parts to send; null if the connection is closed, or is closed for a failure of the encoding. */
    private List<Object> encode(AbstractResponse given) {
        observer.accept(given);
        if (!connection.open()) {
            MessageEncoder.releaseRegions(given);
            onLoop(progress::finish);
            return null;
        }
        try {
            return partsOf(allowance.settle(given));
        } catch (RuntimeException | OutOfMemoryError e) {
            MessageEncoder.releaseRegions(given);
            if (!connection.host().memory().shortage().explains(e, "encode a response")) {
                LOG.error("cannot encode the response to {}", header, e);
            }
            closeConnection("the response could not be encoded");
            return null;
        }
    }

    private List<Object> partsOf(AbstractResponse response) {
        if (response == null) {
            return List.of();
        }
        long began = allowance.workBegins();
        progress.outcome(response);
        ResponseHeader responseHeader = header.toResponseHeader();
        List<Object> parts = MessageEncoder.encode(
                connection.allocator(),
                responseHeader.data(),
                responseHeader.headerVersion(),
                response.data(),
                body.version(),
                copies());
        allowance.workEnds(began);
        return parts;
    }

    private MessageEncoder.Copies copies() {
        if (workers != null || !connection.responses().hasOnlyOne()) {
            return MessageEncoder.Copies.NONE;
        }
        return body instanceof FetchRequest fetch && fetch.isFromFollower()
                ? MessageEncoder.Copies.FOR_FOLLOWER
                : MessageEncoder.Copies.FOR_CLIENT;
    }

    void answer(List<Object> parts) {
        answer = parts;
        for (Object part : parts) {
            answerBytes += part instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        }
    }

    /** Takes the first parts of the response if it has more than that many; else returns null. */
    List<Object> takePortion(int parts) {
        if (answer.size() <= parts) {
            return null;
        }
        List<Object> first = answer.subList(0, parts);
        List<Object> portion = List.copyOf(first);
        first.clear();
        return portion;
    }

    List<Object> takeAnswer() {
        List<Object> parts = answer;
        answer = List.of();
        return parts;
    }

    void dropAnswer() {
        if (answer != null) {
            Responses.release(takeAnswer());
            progress.finish();
        }
    }

    @Override
    public boolean respond(AbstractResponse response) {
        if (!answered.compareAndSet(false, true)) {
            MessageEncoder.releaseRegions(response);
            return false;
        }
        send(response);
        return true;
    }

    @Override
    public void respondAndClose(AbstractResponse response) {
        onLoop(() -> connection.responses().closeAfter(this));
        respond(response);
    }

    @Override
    public boolean respondEmpty() {
        if (!answered.compareAndSet(false, true)) {
            return false;
        }
        send(null);
        return true;
    }

    @Override
    public void closeConnection(String reason) {
        answered.set(true);
        onLoop(() -> {
            progress.finish();
            connection.close(reason);
        });
    }

    /** @param response null if nothing is to be sent */
    private void send(AbstractResponse response) {
        progress.answered(System.nanoTime());
        Answered task = new Answered(this, response);
        if (workers == null) {
            onLoop(task);
        } else if (onWorker()) {
            task.run();
        } else {
            workers.execute(task);
        }
    }

    /** Encodes the response and passes it to the connection. */
    private record Answered(ConnectionCall call, AbstractResponse response) implements Runnable {
        @Override
        public void run() {
            List<Object> parts = call.encode(response);
            if (parts != null && call.workers == null) {
                call.connection.responses().answered(call, parts);
            } else if (parts != null) {
                call.connection.later(() -> call.connection.responses().answered(call, parts));
            }
        }
    }

    private void onLoop(Runnable task) {
        if (connection.host().inLoop()) {
            task.run();
        } else {
            connection.later(task);
        }
    }

    @Override
    public void retainFrame() {
        try {
            frame.retain();
        } catch (IllegalReferenceCountException e) {
            throw new IllegalStateException("the frame is gone", e);
        }
    }

    @Override
    public void releaseFrame() {
        try {
            frame.release();
        } catch (IllegalReferenceCountException e) {
            throw new IllegalStateException("the frame was released more often than retained", e);
        }
    }

    @Override
    public int heldBytes() {
        return frame.unwrap() == null ? frame.capacity() : frame.unwrap().capacity();
    }

    @Override
    public RequestHeader header() {
        return header;
    }

    @Override
    public AbstractRequest body() {
        return body;
    }

    @Override
    public String listenerName() {
        return connection.listenerName();
    }

    @Override
    public InetAddress clientAddress() {
        return connection.clientAddress();
    }

    @Override
    public Optional<Integer> clientPort() {
        return connection.channel().remoteAddress() instanceof InetSocketAddress address
                ? Optional.of(address.getPort())
                : Optional.empty();
    }

    @Override
    public ClientInformation software() {
        return connection.software;
    }

    @Override
    public void noteSoftware(ClientInformation software) {
        connection.software = software;
    }

    @Override
    public Rights rights() {
        return rights;
    }

    @Override
    public void grant(Rights granted) {
        rights = granted;
    }

    @Override
    public Decisions decisions() {
        return workers == null ? connection.decisions() : new Decisions();
    }

    @Override
    public KafkaPrincipal principal() {
        return connection.identity().principal();
    }

    @Override
    public SecurityProtocol protocol() {
        return connection.identity().protocol();
    }

    @Override
    public int peerBroker() {
        return connection.identity().peerBroker();
    }

    @Override
    public long connectionId() {
        return connection.id();
    }

    @Override
    public int loopIndex() {
        return connection.host().index();
    }

    @Override
    public boolean connectionOpen() {
        return connection.open();
    }

    @Override
    public void whenDisconnected(Runnable action) {
        connection.whenDisconnected(action);
    }

    @Override
    public void watchConnection(ConnectionWatcher watcher) {
        connection.handover().watch(watcher);
    }

    @Override
    public String toString() {
        return header.toString();
    }
}
