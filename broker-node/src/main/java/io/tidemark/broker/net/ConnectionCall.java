package io.tidemark.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.IllegalReferenceCountException;
import io.tidemark.broker.access.Decisions;
import io.tidemark.broker.access.Rights;
import java.net.InetAddress;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** A request of a {@link Connection}, and its place in the order of responses. */
final class ConnectionCall implements Call {
    private final Connection connection;
    private final ByteBuf frame;
    private final int bytes;
    private final RequestHeader header;
    private final AbstractRequest body;
    private final RequestOrder order;
    private final AtomicBoolean answered = new AtomicBoolean();
    /**
     * The encoded response. Null until the response is given, empty if nothing is to be sent. Used on the event loop
     * only.
     */
    private List<Object> answer;

    private int answerBytes;
    private Allowance allowance = Allowance.UNLIMITED;
    private Rights rights = Rights.NONE;

    /** Takes over the caller's reference to the frame. */
    ConnectionCall(Connection connection, ByteBuf frame, RequestParser.Parsed parsed) {
        this.connection = connection;
        this.frame = frame;
        this.bytes = frame.readableBytes();
        this.header = parsed.header();
        this.body = parsed.body();
        this.order = new RequestOrder(body);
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
    public void chargeTo(Allowance charged) {
        allowance = charged;
    }

    @Override
    public void mute(int ms) {
        connection.mute(ms);
    }

    /** Memory of the encoded response without its records, in bytes. */
    int answerBytes() {
        return answerBytes;
    }

    boolean ready() {
        return answer != null;
    }

    void encode(ByteBufAllocator allocator, AbstractResponse given) {
        AbstractResponse response = allowance.settle(given);
        if (response == null) {
            answer = List.of();
            return;
        }
        long began = allowance.workBegins();
        ResponseHeader responseHeader = header.toResponseHeader();
        answer = MessageEncoder.encode(
                allocator, responseHeader.data(), responseHeader.headerVersion(), response.data(), body.version());
        for (Object part : answer) {
            answerBytes += part instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        }
        allowance.workEnds(began);
    }

    List<Object> takeAnswer() {
        List<Object> parts = answer;
        answer = List.of();
        return parts;
    }

    void dropAnswer() {
        if (answer != null) {
            Connection.release(takeAnswer());
        }
    }

    @Override
    public boolean respond(AbstractResponse response) {
        if (!answered.compareAndSet(false, true)) {
            MessageEncoder.releaseRegions(response);
            return false;
        }
        onLoop(new Answered(this, response));
        return true;
    }

    @Override
    public void respondAndClose(AbstractResponse response) {
        connection.closeAfter(this);
        respond(response);
    }

    @Override
    public boolean respondEmpty() {
        if (!answered.compareAndSet(false, true)) {
            return false;
        }
        onLoop(new Answered(this, null));
        return true;
    }

    @Override
    public void closeConnection(String reason) {
        answered.set(true);
        onLoop(() -> connection.close(reason));
    }

    /** Passes the response to the connection; null if nothing is to be sent. */
    private record Answered(ConnectionCall call, AbstractResponse response) implements Runnable {
        @Override
        public void run() {
            call.connection.answered(call, response);
        }
    }

    private void onLoop(Runnable task) {
        if (connection.host().inLoop()) {
            task.run();
        } else {
            connection.host().eventLoop().execute(task);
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
    public Rights rights() {
        return rights;
    }

    @Override
    public void grant(Rights granted) {
        rights = granted;
    }

    @Override
    public Decisions decisions() {
        return connection.decisions();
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
    public String toString() {
        return header.toString();
    }
}
