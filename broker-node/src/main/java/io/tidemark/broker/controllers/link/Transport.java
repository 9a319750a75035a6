package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumVoter;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;

/**
 * Opens connections to controllers. It has no timeouts and no retries. All calls, also those of a {@link Listener}, run
 * on the thread of its {@link QuorumCaller}, and none waits for a controller.
 */
interface Transport {
    Wire connect(QuorumVoter to, Listener listener);

    /** True if a connection can die without an error, because its other end may be on another machine. */
    boolean canFallSilent();

    /** True while a connection uses the caller's thread. A closed one does until the controller has ended it too. */
    boolean needsThread();

    void close();

    /** One connection. */
    interface Wire {
        void send(RaftClientRequest request);

        void close();
    }

    interface Listener {
        /** Receives each answer, also that of a controller that is not the active one. */
        void answered(RaftClientReply reply);

        /** Called when the connection cannot be used any more. */
        void failed(Throwable cause);
    }
}
