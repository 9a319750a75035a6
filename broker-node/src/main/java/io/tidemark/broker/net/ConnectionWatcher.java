package io.tidemark.broker.net;

/**
 * Is notified of each new request on one connection, and of its end. Share sessions use it, because they are tied to
 * their connection. Called on the connection's event loop only.
 */
public interface ConnectionWatcher {
    /** Another request has been read, and is not handed over yet. Its response will wait for all earlier ones. */
    void requestArrived();

    void disconnected();
}
