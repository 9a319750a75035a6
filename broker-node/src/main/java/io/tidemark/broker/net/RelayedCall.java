package io.tidemark.broker.net;

import io.tidemark.broker.security.access.Decisions;
import io.tidemark.broker.security.access.Rights;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * A request without a client connection, which a broker makes for a {@link Caller} such as a user of the console. It
 * passes through the usual handlers on one of the {@link RequestWorkers}, and its response completes a future.
 */
final class RelayedCall implements Call {
    /** Records are copied to the heap several times on their way, so a larger batch is refused. */
    private static final int MOST_RECORD_BYTES = 16 << 20;

    private final Caller caller;
    private final RequestParser.Parsed request;
    private final int bytes;
    private final Executor workers;
    private final CompletableFuture<ByteBuffer> outcome = new CompletableFuture<>();
    private final AtomicBoolean answered = new AtomicBoolean();
    /** The thread that is in the handler; null once the handler has returned. */
    private volatile Thread worker;

    private Allowance allowance = Allowance.UNLIMITED;
    private Rights rights = Rights.NONE;
    private Consumer<AbstractResponse> observer = response -> {};

    private RelayedCall(Caller caller, ByteBuffer frame, Executor workers) throws InvalidFrameException {
        this.caller = caller;
        this.bytes = frame.remaining();
        this.request = RequestParser.parse(frame);
        this.workers = workers;
    }

    /** See {@link NetServer#relay}. Called on one of the workers. */
    static CompletableFuture<ByteBuffer> handle(
            Caller caller, ByteBuffer frame, Executor workers, CallHandler handler) {
        RelayedCall call;
        try {
            call = new RelayedCall(caller, frame, workers);
        } catch (InvalidFrameException e) {
            return CompletableFuture.failedFuture(Errors.INVALID_REQUEST.exception(e.getMessage()));
        }
        call.worker = Thread.currentThread();
        try {
            handler.handle(call);
        } finally {
            call.worker = null;
        }
        return call.outcome;
    }

    @Override
    public boolean respond(AbstractResponse response) {
        if (!answered.compareAndSet(false, true)) {
            MessageEncoder.releaseRegions(response);
            return false;
        }
        outcome.completeAsync(() -> encode(response), workers);
        return true;
    }

    private ByteBuffer encode(AbstractResponse response) {
        observer.accept(response);
        try {
            if (response instanceof FetchResponse fetch) {
                fetch.data().responses().forEach(topic -> topic.partitions().forEach(RelayedCall::load));
            }
            ResponseHeader header = header().toResponseHeader();
            return RequestUtils.serialize(
                    header.data(),
                    header.headerVersion(),
                    allowance.settle(response).data(),
                    body().version());
        } finally {
            MessageEncoder.releaseRegions(response);
        }
    }

    private static void load(FetchResponseData.PartitionData row) {
        if (!(row.records() instanceof RegionRecords regions)) {
            return;
        }
        row.setRecords(MemoryRecords.EMPTY);
        try {
            if (regions.sizeInBytes() > MOST_RECORD_BYTES) {
                row.setErrorCode(Errors.MESSAGE_TOO_LARGE.code());
            } else {
                row.setRecords(regions.copy());
            }
        } catch (IOException truncated) {
            row.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        } finally {
            regions.release();
        }
    }

    @Override
    public boolean respondEmpty() {
        return outcome.completeExceptionally(Errors.INVALID_REQUIRED_ACKS.exception());
    }

    @Override
    public void closeConnection(String reason) {
        answered.set(true);
        outcome.completeExceptionally(Errors.NETWORK_EXCEPTION.exception(reason));
    }

    @Override
    public RequestHeader header() {
        return request.header();
    }

    @Override
    public AbstractRequest body() {
        return request.body();
    }

    @Override
    public String listenerName() {
        return caller.listener();
    }

    @Override
    public InetAddress clientAddress() {
        return caller.address();
    }

    @Override
    public KafkaPrincipal principal() {
        return caller.principal();
    }

    @Override
    public SecurityProtocol protocol() {
        return caller.protocol();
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
        return new Decisions();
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
    public int bytes() {
        return bytes;
    }

    @Override
    public int heldBytes() {
        return bytes;
    }

    @Override
    public long connectionId() {
        return 0;
    }

    @Override
    public int loopIndex() {
        return 0;
    }

    @Override
    public boolean onWorker() {
        return worker == Thread.currentThread();
    }

    @Override
    public Executor slowValidation() {
        return workers;
    }

    @Override
    public boolean connectionOpen() {
        return true;
    }

    @Override
    public void whenDisconnected(Runnable action) {
        // There is no connection that could end.
    }

    @Override
    public void retainFrame() {
        // The frame is on the heap, and nobody reuses it.
    }

    @Override
    public void releaseFrame() {
        // See retainFrame.
    }
}
