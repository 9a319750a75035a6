package io.tidemark.broker.net.peer;

/** Receives the outcome of a request, exactly once. Called on the event loop only. Must not block. */
public interface PeerCallback {
    /** The response arrived. Its frame is valid during this call, and for as long as it is retained. */
    void answered(PeerResponse response);

    /** The connection closed without a response. The other broker may still have acted on the request. */
    void failed(Throwable cause);
}
