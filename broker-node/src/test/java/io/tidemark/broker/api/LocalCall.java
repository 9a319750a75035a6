package io.tidemark.broker.api;

import io.tidemark.broker.latency.Stamps;
import io.tidemark.broker.net.Allowance;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.security.access.Decisions;
import io.tidemark.broker.security.access.Rights;
import java.net.InetAddress;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;

/** A request without a socket and a frame. Subclasses decide what happens to the response. */
public abstract class LocalCall implements Call {
    private final Stamps stamps = new Stamps();
    private final RequestHeader header;
    private final AbstractRequest body;
    private final String listener;
    private Allowance allowance = Allowance.UNLIMITED;
    private Rights rights = Rights.ALL;

    protected LocalCall(AbstractRequest body, String client, int correlationId, String listener) {
        this.header = new RequestHeader(body.apiKey(), body.version(), client, correlationId);
        this.body = body;
        this.listener = listener;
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
        return listener;
    }

    @Override
    public InetAddress clientAddress() {
        return InetAddress.getLoopbackAddress();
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
    public long connectionId() {
        return 1;
    }

    @Override
    public int loopIndex() {
        return 0;
    }

    @Override
    public boolean connectionOpen() {
        return true;
    }

    @Override
    public void whenDisconnected(Runnable action) {}

    @Override
    public Allowance allowance() {
        return allowance;
    }

    @Override
    public void chargeTo(Allowance charged) {
        allowance = charged;
    }

    @Override
    public void retainFrame() {}

    @Override
    public void releaseFrame() {}

    @Override
    public int heldBytes() {
        return 0;
    }

    @Override
    public Stamps stamps() {
        return stamps;
    }
}
