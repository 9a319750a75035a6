package io.tidemark.quorum.ratis;

import io.tidemark.config.HistoryConfig;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.config.SecurityProtocol;
import io.tidemark.tls.NodeIdentity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of one server of the quorum; times in milliseconds, sizes in bytes.
 *
 * @param nodeId one of the voters
 * @param bindHost host to listen on; empty for every interface
 * @param directory the node's data directory, formatted and locked
 * @param electionTimeoutMinMs a follower stands for election after a time between this and the maximum
 * @param snapshotIntervalMs a snapshot is written after this time if anything was logged since the last one; 0 for
 *     never
 * @param snapshotBytes a snapshot is also written after this many bytes of log
 * @param segmentBytes size of one log file
 * @param keptEntries log entries kept behind a snapshot, so that a short absence needs no snapshot; twice
 *     as many stay in memory for the brokers
 * @param noOpIntervalMs an idle leader writes an empty entry after this time
 * @param history how much of the log is kept for the metadata log tool
 * @param security how the controller secures its port and meets the brokers' listeners
 * @param rack what this controller reports as its rack; empty for none
 */
public record QuorumSettings(
        int nodeId,
        List<QuorumVoter> voters,
        String bindHost,
        String clusterId,
        Path directory,
        QuorumRpc rpc,
        int electionTimeoutMinMs,
        int electionTimeoutMaxMs,
        long snapshotIntervalMs,
        long snapshotBytes,
        int segmentBytes,
        long keptEntries,
        long noOpIntervalMs,
        HistoryConfig history,
        Security security,
        String rack) {

    /**
     * The security of a controller.
     *
     * @param identity empty for a plain port; the creator closes it
     * @param listeners the protocols of the brokers' listeners by name; a listener that is missing counts as plain
     */
    public record Security(Optional<NodeIdentity> identity, Map<String, SecurityProtocol> listeners) {
        public static final Security NONE = new Security(Optional.empty(), Map.of());
    }

    public static final int SEGMENT_BYTES = 8 * 1024 * 1024;

    /**
     * A follower that returns to an idle quorum with an empty disk is only found by the next entry, so this bounds how
     * long it lags. The empty entries have about 200 bytes each, which makes 4 MB a day.
     */
    public static final long NO_OP_INTERVAL_MS = 5_000;

    public QuorumSettings {
        voters = List.copyOf(voters);
    }

    /** A controller that listens at the address of its own entry, without TLS. */
    public QuorumSettings(
            int nodeId,
            List<QuorumVoter> voters,
            String clusterId,
            Path directory,
            QuorumRpc rpc,
            int electionTimeoutMinMs,
            int electionTimeoutMaxMs,
            long snapshotIntervalMs,
            long snapshotBytes,
            int segmentBytes,
            long keptEntries,
            long noOpIntervalMs,
            HistoryConfig history) {
        this(
                nodeId,
                voters,
                self(voters, nodeId).host(),
                clusterId,
                directory,
                rpc,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                snapshotIntervalMs,
                snapshotBytes,
                segmentBytes,
                keptEntries,
                noOpIntervalMs,
                history,
                Security.NONE,
                "");
    }

    private static QuorumVoter self(List<QuorumVoter> voters, int nodeId) {
        return voters.stream().filter(voter -> voter.id() == nodeId).findFirst().orElseThrow();
    }

    QuorumSettings withVoters(List<QuorumVoter> controllers) {
        return new QuorumSettings(
                nodeId,
                controllers,
                bindHost,
                clusterId,
                directory,
                rpc,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                snapshotIntervalMs,
                snapshotBytes,
                segmentBytes,
                keptEntries,
                noOpIntervalMs,
                history,
                security,
                rack);
    }

    /** Returns a client that asks these controllers under this controller's identity. */
    QuorumAdmin admin(List<QuorumVoter> known, long patienceMs) {
        return new QuorumAdmin(known, clusterId, rpc, security.identity(), patienceMs, false);
    }

    /** The other controllers that this one is configured with. */
    List<QuorumVoter> others() {
        return voters.stream().filter(voter -> voter.id() != nodeId).toList();
    }

    QuorumVoter self() {
        return self(voters, nodeId);
    }
}
