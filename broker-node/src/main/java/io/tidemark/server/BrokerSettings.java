package io.tidemark.server;

import io.tidemark.broker.controllers.link.LinkSettings;
import io.tidemark.broker.core.replica.LeaderLease;
import io.tidemark.broker.core.replica.ReplicaSettings;
import io.tidemark.broker.net.ConnectionSettings;
import io.tidemark.broker.net.NetSettings;
import io.tidemark.broker.net.peer.FollowerFetchers;
import io.tidemark.broker.net.peer.PeerSecurity;
import io.tidemark.broker.net.peer.PeerSettings;
import io.tidemark.broker.storage.log.LogSettings;
import io.tidemark.broker.storage.log.TierSettings;
import io.tidemark.broker.storage.log.TopicSettings;
import io.tidemark.common.defaults.TopicTerms;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.LogConfig;
import io.tidemark.config.QuorumRpc;
import io.tidemark.config.RecordConfig;
import io.tidemark.config.TierConfig;
import io.tidemark.model.metadata.UnsetTimes;
import io.tidemark.tls.NodeIdentity;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Derives the settings of each part of a broker from the broker's configuration. */
final class BrokerSettings {
    private BrokerSettings() {}

    /** Settings of topics without a configuration of their own. */
    static TopicSettings topicDefaults(BrokerConfig config) {
        RecordConfig records = config.log().records();
        TierConfig tier = config.tier();
        return new TopicSettings(
                        logs(config.log()),
                        records.compression(),
                        records.levels(),
                        records.timestampType().equals("LogAppendTime"),
                        records.timestampBeforeMaxMs(),
                        records.timestampAfterMaxMs(),
                        records.maxUnpackedBytes(),
                        records.cleanupPolicy())
                .withTier(new TierSettings(
                        false,
                        false,
                        tier.localRetentionMs(),
                        tier.localRetentionBytes(),
                        tier.copyLagMs(),
                        tier.copyLagBytes()))
                .withUnset(UnsetTimes.in(TopicTerms.of(config.shown().given())));
    }

    private static LogSettings logs(LogConfig log) {
        return new LogSettings(
                new LogSettings.Segments(log.segmentBytes(), log.rollMs(), Math.min(log.rollJitterMs(), log.rollMs())),
                new LogSettings.Retention(log.retentionMs(), log.retentionBytes()),
                new LogSettings.Compaction(
                        log.cleaner().dirtyRatio(),
                        log.cleaner().minLagMs(),
                        log.cleaner().maxLagMs(),
                        log.cleaner().deleteRetentionMs(),
                        true),
                log.messageMaxBytes(),
                new LogSettings.IndexSpacing(
                        log.indexIntervalBytes(), LogSettings.DEFAULTS.index().storedBytes()),
                new LogSettings.Disk(
                        new LogSettings.Flush(
                                log.flushIntervalBytes(), log.flushIntervalMessages(), log.flushIntervalMs()),
                        LogSettings.DEFAULTS.disk().hotBytes(),
                        log.durability() == LogConfig.Durability.FSYNC || log.flushIntervalMessages() == 1),
                log.producerIdExpirationMs());
    }

    static LinkSettings link(BrokerConfig config, String clusterId, QuorumRpc rpc, Optional<NodeIdentity> identity) {
        int heartbeatMs = (int) config.session().heartbeatIntervalMs();
        return new LinkSettings("broker-" + config.nodeId(), config.voters(), clusterId, rpc, heartbeatMs, identity);
    }

    /** The limits of the configuration file, which the metadata can override ({@link ConnectionLimits}). */
    static ConnectionSettings connections(BrokerConfig config) {
        return new ConnectionSettings(
                config.network().maxConnections(),
                config.network().maxConnectionsPerIp(),
                config.network().maxConnectionsPerIpOverrides(),
                config.network().connectionCreationRate(),
                config.network().maxConnectionsByListener(),
                config.network().connectionCreationRateByListener(),
                config.network().maxIdleMs(),
                config.listeners().interBrokerName());
    }

    static NetSettings net(BrokerConfig config) {
        return new NetSettings(
                config.network().loops(),
                config.network().leastThreads(),
                config.network().requestMaxBytes(),
                config.network().maxInFlightRequests(),
                config.network().maxInFlightBytes());
    }

    static ReplicaSettings replicas(BrokerConfig config, LeaderLease lease) {
        return ReplicaSettings.of(
                config.nodeId(),
                config.replication().lagTimeMaxMs(),
                config.replication().slowTimeMinMs(),
                config.replication().fetchBackoffMs(),
                lease);
    }

    static FollowerFetchers.Settings fetchers(BrokerConfig config, LongSupplier brokerEpoch) {
        return new FollowerFetchers.Settings(
                config.nodeId(),
                brokerEpoch,
                config.listeners().interBrokerName(),
                config.replication().fetchWaitMaxMs(),
                config.replication().fetchMinBytes(),
                config.replication().fetchMaxBytes(),
                config.replication().fetchResponseMaxBytes());
    }

    /** Settings of the connections to the leaders that this broker follows. */
    static PeerSettings peers(BrokerConfig config, PeerSecurity security) {
        return new PeerSettings(
                "broker-" + config.nodeId() + "-fetcher",
                1_000,
                config.replication().fetchWaitMaxMs() + 10_000,
                config.network().requestMaxBytes(),
                security);
    }
}
