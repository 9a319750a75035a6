package io.tidemark.broker.net;

/** State that lives as long as one connection. Called on its event loop only. */
public interface ConnectionWatcher {
    /** Another request has been read, and is not handed over yet. Its response will wait for all earlier ones. */
    void requestArrived();

    void disconnected();
}
