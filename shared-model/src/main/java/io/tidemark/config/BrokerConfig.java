package io.tidemark.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The complete configuration of a broker. Times are in milliseconds, sizes in bytes.
 *
 * @param nodeId 0 or more
 * @param roles contains BROKER
 * @param mirrorSources the directory with the client properties for the source of each mirror
 * @param voters the known controllers, at least one
 * @param rpc transport to the controllers; must be the same as theirs
 * @param rack {@code broker.rack}
 * @param replicaSelector chooses the replica from which consumers should read
 * @param groups the given keys of consumer groups, which Kafka's coordinator reads
 * @param controlledShutdownMaxWaitMs longest time that a shutdown waits for leaders to move to other brokers
 * @param audited true if the broker writes an audit log
 * @param forControllers the values in this file that only controllers act on
 * @param shown the whole configuration as text, for administrators
 */
public record BrokerConfig(
        int nodeId,
        Set<NodeRole> roles,
        DiskConfig disks,
        Path mirrorSources,
        Listeners listeners,
        List<QuorumVoter> voters,
        QuorumRpc rpc,
        Optional<String> rack,
        ReplicaSelector replicaSelector,
        AutoTopicCreation autoTopicCreation,
        TopicDefaults topicDefaults,
        SessionConfig session,
        NetworkConfig network,
        ReplicationConfig replication,
        LogConfig log,
        TierConfig tier,
        Map<String, String> groups,
        TransactionConfig transactions,
        TelemetryConfig telemetry,
        long controlledShutdownMaxWaitMs,
        HealthConfig health,
        ConsoleConfig console,
        SchemaRegistryConfig schemaRegistry,
        PolicyConfig policies,
        boolean audited,
        SecurityConfig security,
        ProtectionConfig protections,
        ClusterValues forControllers,
        KeyValues shown) {

    /** The first of the data directories. */
    public Path directory() {
        return disks.directories().get(0);
    }

    /** Reads a file and logs its warnings. Throws ConfigException with all problems. */
    public static BrokerConfig load(Path file) {
        ConfigReader reader = ConfigReader.load(file);
        BrokerConfig config = from(reader);
        ConfigWarnings.log(file, reader);
        return config;
    }

    /** Reads and checks all properties. Throws ConfigException with all problems. */
    public static BrokerConfig from(ConfigReader reader) {
        BrokerConfig config = read(reader);
        reader.finish(config.roles);
        return config;
    }

    static BrokerConfig read(ConfigReader reader) {
        int nodeId = NodeId.read(reader);
        Set<NodeRole> roles = NodeRole.read(reader, NodeRole.BROKER);
        List<QuorumVoter> voters = Controllers.ofBroker(reader);
        if (!roles.contains(NodeRole.CONTROLLER) && voters.stream().anyMatch(voter -> voter.id() == nodeId)) {
            reader.problem("node.id = " + nodeId + " is also the id of a controller in controller.quorum.voters");
        }
        Promises.refuse(reader);
        TopicDefaults topicDefaults = TopicDefaults.read(reader);
        Listeners listeners = Listeners.read(reader);
        reader.oneOf("ssl.engine");
        SecurityConfig security = SecurityConfig.read(reader, listeners.bound());
        IgnoredSecurity.refuse(reader, listeners.bound());
        DiskConfig disks = DiskConfig.read(reader);
        return new BrokerConfig(
                nodeId,
                roles,
                disks,
                DataPaths.mirrorSources(reader, disks.directories()),
                listeners,
                voters,
                QuorumRpc.read(reader, voters),
                Optional.of(reader.text("broker.rack")).filter(rack -> !rack.isEmpty()),
                ReplicaSelector.read(reader),
                AutoTopicCreation.read(reader, topicDefaults),
                topicDefaults,
                SessionConfig.read(reader),
                NetworkConfig.read(reader, listeners),
                ReplicationConfig.read(reader),
                LogConfig.read(reader),
                TierConfig.read(reader),
                GroupKeys.read(reader),
                TransactionConfig.read(reader),
                TelemetryConfig.read(reader),
                reader.number("controlled.shutdown.max.wait.ms"),
                health(reader, listeners, security, voters.stream().filter(voter -> voter.id() == nodeId)),
                ConsoleConfig.read(reader, listeners, security),
                SchemaRegistryConfig.read(reader),
                PolicyConfig.read(reader),
                audited(reader, listeners, security),
                security,
                ProtectionConfig.read(reader, security, listeners.bound()),
                ClusterValues.inBrokersFile(reader.all()),
                reader.shown(roles));
    }

    private static boolean audited(ConfigReader reader, Listeners listeners, SecurityConfig security) {
        String key = "audit.log.enable";
        boolean secured = security.authorizer().isPresent()
                || listeners.bound().stream().anyMatch(listener -> listener.protocol() != SecurityProtocol.PLAINTEXT);
        reader.computed(key, secured);
        return reader.has(key) ? reader.flag(key) : secured;
    }

    /** An inter-broker listener that does not exist has already been reported as a problem. */
    private static HealthConfig health(
            ConfigReader reader, Listeners listeners, SecurityConfig security, Stream<QuorumVoter> ownController) {
        Listener near = listeners.bound().stream()
                .filter(listener -> listener.name().equals(listeners.interBrokerName()))
                .findFirst()
                .orElse(listeners.bound().get(0));
        Optional<String> encrypted = near.protocol().encrypted() ? Optional.of(near.name()) : Optional.empty();
        Stream<String> names = Stream.concat(
                Stream.concat(listeners.bound().stream(), listeners.advertised().stream())
                        .map(Listener::host),
                ownController.map(QuorumVoter::host));
        return HealthConfig.read(reader, near.host(), near.port(), names)
                .secured(reader, security, encrypted, listeners.bound());
    }
}
