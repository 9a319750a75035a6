package io.tidemark.broker.controllers.link;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.tls.NodeIdentity;
import java.util.List;
import java.util.Optional;

/**
 * Addresses of the controllers, and timeouts in milliseconds.
 *
 * @param name used in thread names and log lines, such as "broker-1"
 * @param requestTimeoutMs a command without an answer fails after this time, with an unknown outcome
 * @param rpcTimeoutMs usual timeout of one attempt to send a command; see {@link AdaptiveTimeout}
 * @param heartbeatIntervalMs time between two heartbeats (B5)
 * @param pollMs how long a controller may hold a poll while it has no new metadata. If a controller has disappeared
 *     without closing its connection, the broker tries another one after about twice this time
 * @param identity this broker's certificate for the controllers' port, empty if that is plain; the link closes it
 */
public record LinkSettings(
        String name,
        List<QuorumVoter> voters,
        String clusterId,
        QuorumRpc rpc,
        int requestTimeoutMs,
        int rpcTimeoutMs,
        int heartbeatIntervalMs,
        int pollMs,
        Optional<NodeIdentity> identity) {
    public static final int REQUEST_TIMEOUT_MS = 30_000;
    public static final int RPC_TIMEOUT_MS = 1_000;
    public static final int POLL_MS = 1_000;

    public LinkSettings {
        voters = List.copyOf(voters);
    }

    /** Uses the default timeouts, without TLS. */
    public LinkSettings(
            String name, List<QuorumVoter> voters, String clusterId, QuorumRpc rpc, int heartbeatIntervalMs) {
        this(name, voters, clusterId, rpc, heartbeatIntervalMs, Optional.empty());
    }

    /** Uses the default timeouts. */
    public LinkSettings(
            String name,
            List<QuorumVoter> voters,
            String clusterId,
            QuorumRpc rpc,
            int heartbeatIntervalMs,
            Optional<NodeIdentity> identity) {
        this(name, voters, clusterId, rpc, REQUEST_TIMEOUT_MS, RPC_TIMEOUT_MS, heartbeatIntervalMs, POLL_MS, identity);
    }
}
