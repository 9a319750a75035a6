package io.tidemark.server;

import io.tidemark.broker.controllers.InternalTopic;
import io.tidemark.broker.controllers.link.QuorumLink;
import io.tidemark.broker.coordinator.group.Groups;
import io.tidemark.broker.coordinator.transaction.ProducerIdSource;
import io.tidemark.broker.coordinator.transaction.TransactionContext;
import io.tidemark.broker.core.transaction.TransactionSettings;
import io.tidemark.broker.net.NetServer;
import io.tidemark.broker.net.peer.PeerConnection;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerSettings;
import io.tidemark.broker.partition.loop.PartitionLoop;
import io.tidemark.broker.partition.loop.Partitions;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ClientLimit;
import io.tidemark.config.TransactionConfig;
import io.tidemark.model.metadata.DefaultReplicas;
import io.tidemark.model.metadata.Endpoint;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.kafka.common.config.TopicConfig;

/** Connects transactions with the other parts of a broker. */
final class TransactionWiring {
    private static final int CONNECT_TIMEOUT_MS = 1_000;

    /** Longer than the other broker waits for the replication of a marker, also in the group coordinator. */
    private static final int REQUEST_TIMEOUT_MS = 10_000;

    private TransactionWiring() {}

    static TransactionContext context(
            BrokerContext broker, Partitions partitions, QuorumLink quorum, Groups groups, NetworkWiring network) {
        BrokerConfig config = broker.config();
        NetServer server = network.server();
        TransactionConfig own = config.transactions();
        InternalTopic topic =
                new InternalTopic(quorum, config.nodeId(), usual -> stateTopic(own.log(), usual), "transactions");
        return new TransactionContext(
                config.nodeId(),
                config.listeners().interBrokerName(),
                new TransactionSettings(
                        own.maxTimeoutMs(),
                        own.idExpirationMs(),
                        own.idExpirationCheckMs(),
                        own.retryMs(),
                        own.maxRetryMs(),
                        ClientLimit.TRANSACTIONAL_IDS.forHeap(ClientLimit.heapMegabytes())),
                own.log().loadBytes(),
                broker.image(),
                partitions,
                new ProducerIdSource(quorum, config.nodeId(), broker.epoch()),
                topic::create,
                groups::endTransaction,
                peers(config, "transactions", network),
                broker.clock()::wallMs,
                broker.clock()::trusted,
                server::newestConnection);
    }

    /** Returns a function that opens connections from loops to other brokers. {@code purpose} ends their client id. */
    static BiFunction<PartitionLoop, Endpoint, PeerLink> peers(
            BrokerConfig config, String purpose, NetworkWiring network) {
        PeerSettings settings = new PeerSettings(
                "broker-" + config.nodeId() + "-" + purpose,
                CONNECT_TIMEOUT_MS,
                REQUEST_TIMEOUT_MS,
                config.network().requestMaxBytes(),
                network.peers());
        return (loop, endpoint) -> PeerConnection.open(network.server().loops().get(loop.index()), endpoint, settings);
    }

    /** T2.1. */
    private static QuorumCommand.NewTopic stateTopic(TransactionConfig.StateLog log, int usualReplicas) {
        int replicas = log.replicationFactor().orElse(usualReplicas);
        Map<String, String> configs = new HashMap<>(Map.of(
                TopicConfig.CLEANUP_POLICY_CONFIG,
                TopicConfig.CLEANUP_POLICY_COMPACT,
                TopicConfig.COMPRESSION_TYPE_CONFIG,
                "uncompressed",
                TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG,
                "false",
                TopicConfig.SEGMENT_BYTES_CONFIG,
                String.valueOf(log.segmentBytes())));
        // With fewer replicas the topic has the cluster's min ISR, which rises when the topic grows.
        if (log.minIsrIsSet() || log.replicationFactor().isPresent() || replicas >= DefaultReplicas.FULL) {
            configs.put(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, String.valueOf(log.minIsr()));
        }
        return new QuorumCommand.NewTopic(TransactionContext.TOPIC, log.partitions(), replicas, List.of(), configs);
    }
}
