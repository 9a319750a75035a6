package io.tidemark.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The complete configuration of a controller. Times are in milliseconds, sizes in bytes.
 *
 * @param nodeId 0 or more; one of the voters
 * @param roles contains CONTROLLER
 * @param voters the known controllers including this one, which listens at the address of its own entry
 * @param quorumNamed true if these are all members ({@code controller.quorum.voters}); otherwise they are this controller
 *     and addresses at which others may answer
 * @param rack {@code broker.rack}; empty if there is none
 * @param bindHost host on which this controller listens; empty for every interface
 * @param directory directory of the metadata log, absolute
 * @param electionTimeoutMinMs at least 50, and below the maximum
 * @param maxPartitionsPerRequest most partitions that one request may create or change
 * @param topicDeletion {@code delete.topic.enable}: true if clients may delete topics
 * @param listenerProtocols {@code listener.security.protocol.map}, which tells how to reach the brokers (U4.6)
 */
public record ControllerConfig(
        int nodeId,
        Set<NodeRole> roles,
        List<QuorumVoter> voters,
        boolean quorumNamed,
        String rack,
        String bindHost,
        Path directory,
        QuorumRpc rpc,
        int electionTimeoutMinMs,
        int electionTimeoutMaxMs,
        SessionConfig session,
        TopicDefaults topicDefaults,
        SnapshotConfig snapshots,
        HistoryConfig history,
        int maxPartitionsPerRequest,
        boolean topicDeletion,
        LeadershipConfig leadership,
        ClusterValues clusterValues,
        HealthConfig health,
        SecurityConfig security,
        ProtectionConfig protections,
        Map<String, SecurityProtocol> listenerProtocols) {

    /** Reads a file and logs its warnings. Throws ConfigException with all problems. */
    public static ControllerConfig load(Path file) {
        ConfigReader reader = ConfigReader.load(file);
        ControllerConfig config = from(reader);
        ConfigWarnings.log(file, reader);
        return config;
    }

    /** Reads and checks all properties. Throws ConfigException with all problems. */
    public static ControllerConfig from(ConfigReader reader) {
        ControllerConfig config = read(reader);
        reader.finish(config.roles);
        return config;
    }

    /** Returns this controller's own entry among the voters. */
    public QuorumVoter self() {
        return voters.stream().filter(voter -> voter.id() == nodeId).findFirst().orElseThrow();
    }

    static ControllerConfig read(ConfigReader reader) {
        int nodeId = NodeId.read(reader);
        List<QuorumVoter> voters = Controllers.ofController(reader, nodeId);
        boolean named = !reader.text("controller.quorum.voters").isEmpty();
        Promises.refuse(reader);
        PolicyConfig.refuseWithoutBroker(reader);
        int electionMin = reader.integer("quorum.election.timeout.min.ms");
        int electionMax = reader.integer("quorum.election.timeout.max.ms");
        if (electionMin >= electionMax) {
            reader.problem("quorum.election.timeout.min.ms = " + electionMin
                    + " must be below quorum.election.timeout.max.ms = " + electionMax);
        }
        Set<NodeRole> roles = NodeRole.read(reader, NodeRole.CONTROLLER);
        SecurityConfig security = SecurityConfig.read(reader, List.of());
        String bindHost = bindHost(reader, voters, nodeId, named);
        boolean alone = !roles.contains(NodeRole.BROKER);
        if (voters.stream().anyMatch(voter -> voter.id() == nodeId)) {
            IgnoredSecurity.refuseWiderQuorum(reader, bindHost, alone, security);
        }
        if (alone) {
            IgnoredSecurity.refuse(reader, List.of());
        }
        return new ControllerConfig(
                nodeId,
                roles,
                voters,
                named,
                reader.text("broker.rack"),
                bindHost,
                DataPaths.controller(reader),
                QuorumRpc.read(reader, voters),
                electionMin,
                electionMax,
                SessionConfig.read(reader),
                TopicDefaults.read(reader),
                SnapshotConfig.read(reader),
                HistoryConfig.read(reader),
                reader.integer("max.partitions.per.request"),
                reader.flag("delete.topic.enable"),
                LeadershipConfig.read(reader),
                ClusterValues.read(reader),
                health(reader, voters, nodeId, security, roles),
                security,
                ProtectionConfig.read(reader, security, List.of()),
                Listeners.protocols(reader));
    }

    private static String bindHost(ConfigReader reader, List<QuorumVoter> voters, int nodeId, boolean named) {
        return named
                ? voters.stream()
                        .filter(voter -> voter.id() == nodeId)
                        .map(QuorumVoter::host)
                        .findFirst()
                        .orElse("")
                : Listeners.controllerHost(reader);
    }

    private static HealthConfig health(
            ConfigReader reader, List<QuorumVoter> voters, int nodeId, SecurityConfig security, Set<NodeRole> roles) {
        // If this controller is not among the voters, that has already been reported as a problem.
        HealthConfig health = voters.stream()
                .filter(voter -> voter.id() == nodeId)
                .findFirst()
                .map(self -> HealthConfig.read(reader, self.host(), self.port(), Stream.empty()))
                .orElseGet(() -> HealthConfig.read(reader, "", 0, Stream.empty()));
        // In a node with both roles the broker owns the port, and may have a certificate that the controller lacks.
        return roles.contains(NodeRole.BROKER) && security.quorumListener().isEmpty()
                ? health
                : health.secured(reader, security, Optional.empty(), List.of());
    }
}
