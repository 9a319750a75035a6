package io.tidemark.broker.net.mirror;

import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.model.metadata.Endpoint;
import java.io.IOException;
import java.util.List;

/**
 * Connects one partition loop to the source of each mirror, and hides the files, sockets and logins from it. Never
 * blocks.
 */
public interface SourceLinks {
    /**
     * Returns the addresses at which to ask for the source's brokers; none while they are still being read. Throws
     * IOException with a sentence for the user if this broker has no usable file for the mirror.
     */
    List<Endpoint> bootstrap(String mirror) throws IOException;

    /** Opens a connection that logs in by itself. Throws like {@link #bootstrap}. */
    PeerLink open(String mirror, Endpoint endpoint) throws IOException;

    /** Returns the quota that all loops of this broker share for the mirror. The fetchers set its rate. */
    ReplicationQuota quota(String mirror);
}
