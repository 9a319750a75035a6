package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.Uuids;
import io.tidemark.quorum.ratis.guard.GuardSettings;
import io.tidemark.quorum.ratis.guard.GuardedRpc;
import io.tidemark.tls.Certificates;
import io.tidemark.tls.FullHandshakes;
import io.tidemark.tls.NodeIdentity;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.util.internal.logging.InternalLoggerFactory;
import org.apache.ratis.thirdparty.io.netty.util.internal.logging.Slf4JLoggerFactory;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Configures Ratis; gives the reason for each departure from its defaults. */
public final class RatisProperties {
    private static final SizeInBytes MAX_APPEND = SizeInBytes.valueOf(2L * Proposals.MAX_ENTRY_BYTES);
    private static final SizeInBytes MAX_MESSAGE = SizeInBytes.valueOf("64MB");
    private static final long FIRST_ELECTION_MS = 500;
    private static final long ALONE_MS = 20;
    private static final long TURN_MS = 1_000;

    /** Referenced here because a logger without a reference is collected and loses its level. */
    private static final Logger TRANSPORT_LOG = Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

    static {
        // It writes noise to standard error, bypassing the log.
        TRANSPORT_LOG.setLevel(Level.WARNING);
        // A command has no log. Netty would start Log4j in its place, which takes longer than the command's own work.
        InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);
    }

    private RatisProperties() {}

    /** Returns the only Raft group of the cluster; the same on every node that knows the cluster id and the voters. */
    public static RaftGroup group(String clusterId, List<QuorumVoter> voters) {
        List<RaftPeer> peers = voters.stream().map(RatisProperties::peer).toList();
        return RaftGroup.valueOf(RaftGroupId.valueOf(Uuids.quorumGroup(clusterId)), peers);
    }

    static RaftPeer peer(QuorumVoter voter) {
        return RaftPeer.newBuilder()
                .setId(peerId(voter.id()))
                .setAddress(voter.address())
                .build();
    }

    static RaftPeerId peerId(int nodeId) {
        return RaftPeerId.valueOf(Integer.toString(nodeId));
    }

    /** Returns the properties that servers and clients share. */
    public static RaftProperties common(QuorumRpc rpc) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, rpc == QuorumRpc.NETTY ? SupportedRpcType.NETTY : SupportedRpcType.GRPC);
        // Far above the longest answer, because longer ones are read in parts (LargeAnswers).
        GrpcConfigKeys.setMessageSizeMax(properties, MAX_MESSAGE);
        return properties;
    }

    /**
     * Returns the parameters that servers and clients share. Ratis takes TLS only from these, not from properties.
     *
     * @param identity empty for a plain port
     */
    public static Parameters parameters(Optional<NodeIdentity> identity) {
        Parameters parameters = new Parameters();
        identity.ifPresent(own -> GrpcConfigKeys.TLS.setConf(parameters, tls(own)));
        return parameters;
    }

    /** Configures mutual TLS (U4.2). The transport always asks for a check of the server's host name. */
    static GrpcTlsConfig tls(NodeIdentity identity) {
        Certificates certificates = identity.certificates();
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(certificates.keyManager())
                .setTrustManager(identity.trust())
                .setMutualTls(true)
                // The native library that Ratis bundles has faults that a peer can trigger (U1.3).
                .setSslProvider(SslProvider.JDK)
                .setJsseProviderName(FullHandshakes.register())
                .setProtocols(certificates.policy().protocols())
                .setCipherSuites(certificates.policy().suites())
                .build();
    }

    /**
     * @param turn number of controllers that stand for the first election before this one. If all controllers of a new
     *     cluster started an election at the same moment, there would be several.
     */
    static RaftProperties server(QuorumSettings settings, int turn) {
        RaftProperties properties = common(settings.rpc());
        RaftConfigKeys.Rpc.setType(properties, new GuardedRpc());
        QuorumVoter self = settings.self();
        if (!settings.bindHost().isEmpty()) {
            GrpcConfigKeys.Server.setHost(properties, settings.bindHost());
            NettyConfigKeys.Server.setHost(properties, settings.bindHost());
        }
        GrpcConfigKeys.Server.setPort(properties, self.port());
        NettyConfigKeys.Server.setPort(properties, self.port());
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(QuorumStorage.root(settings.directory()).toFile()));
        GuardSettings.ofServer(properties);
        timing(properties, settings);
        firstElection(properties, settings, turn);
        log(properties, settings);
        return properties;
    }

    private static void timing(RaftProperties properties, QuorumSettings settings) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(settings.electionTimeoutMinMs()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(settings.electionTimeoutMaxMs()));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, millis(1_000));
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.valueOf(5, TimeUnit.MINUTES));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        // By default Ratis waits up to 5 s before it retries a follower that was away.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,10, 100ms,50, 500ms,1000000");
    }

    /**
     * A controller that was just started need not wait long for a leader that it never received anything from: while
     * there is a leader, the other controllers refuse to vote.
     */
    private static void firstElection(RaftProperties properties, QuorumSettings settings, int turn) {
        long wait = settings.others().isEmpty() ? ALONE_MS : FIRST_ELECTION_MS;
        long min = Math.min(settings.electionTimeoutMinMs(), wait);
        long max = Math.min(settings.electionTimeoutMaxMs(), 2 * wait);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(min + turn * TURN_MS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(max + turn * TURN_MS));
    }

    private static void log(RaftProperties properties, QuorumSettings settings) {
        // Twice the limit of a decision, so that Ratis never refuses an entry after it was decided.
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, MAX_APPEND);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(MAX_APPEND.getSize() + 1024));
        RaftServerConfigKeys.Log.setSegmentSizeMax(
                properties, SizeInBytes.valueOf(Math.max(settings.segmentBytes(), 1024)));
        RaftServerConfigKeys.Log.setPreallocatedSize(
                properties, SizeInBytes.valueOf(Math.min(settings.segmentBytes(), 1024 * 1024)));
        // Snapshotter triggers by size and time, also on an idle log. Ratis' own trigger can do neither, and runs on
        // the applying thread.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
        // Otherwise one dead peer would keep the log from ever being purged.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, settings.keptEntries());
        RaftServerConfigKeys.Log.setPurgeGap(properties, (int) Math.max(1, Math.min(1024, settings.keptEntries())));
    }

    private static TimeDuration millis(long value) {
        return TimeDuration.valueOf(value, TimeUnit.MILLISECONDS);
    }
}
