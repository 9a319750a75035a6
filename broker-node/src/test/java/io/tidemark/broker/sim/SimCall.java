package io.tidemark.broker.sim;

import io.tidemark.broker.api.LocalCall;
import io.tidemark.broker.net.ConnectionWatcher;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** A request from the simulated network. It passes its one response to the sender. */
final class SimCall extends LocalCall {
    static final String LISTENER = "SIM";

    /** Receives the response; null stands for no response or a closed connection. */
    private final Consumer<AbstractResponse> answer;

    private final int loop;
    private final long connection;
    private boolean answered;

    /** Receives the watcher of the connection. Only share sessions set one. */
    Consumer<ConnectionWatcher> watched;

    SimCall(AbstractRequest body, int loop, long connection, Consumer<AbstractResponse> answer) {
        super(body, "sim", 1, LISTENER);
        this.loop = loop;
        this.connection = connection;
        this.answer = answer;
    }

    @Override
    public long connectionId() {
        return connection;
    }

    @Override
    public int loopIndex() {
        return loop;
    }

    @Override
    public void watchConnection(ConnectionWatcher watcher) {
        watched.accept(watcher);
    }

    @Override
    public boolean respond(AbstractResponse response) {
        if (answered) {
            return false;
        }
        answered = true;
        answer.accept(response);
        return true;
    }

    @Override
    public boolean respondEmpty() {
        return respond(null);
    }

    @Override
    public void closeConnection(String reason) {
        respond(null);
    }
}
