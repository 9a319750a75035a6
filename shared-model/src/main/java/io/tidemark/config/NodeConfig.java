package io.tidemark.config;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The configuration of all roles in a node's file. At least one is present. */
public record NodeConfig(Optional<ControllerConfig> controller, Optional<BrokerConfig> broker) {
    public static NodeConfig of(BrokerConfig broker) {
        return new NodeConfig(Optional.empty(), Optional.of(broker));
    }

    /** Throws ConfigException with the problems of both roles. */
    public static NodeConfig load(Path file) {
        // Each role's own reading reports an invalid process.roles.
        Set<NodeRole> roles =
                ConfigReader.load(file).value("process.roles", Set.of(NodeRole.BROKER), NodeRole::parseList);
        Set<String> problems = new LinkedHashSet<>();
        NodeConfig config = new NodeConfig(
                roles.contains(NodeRole.CONTROLLER) ? read(file, ControllerConfig::from, problems) : Optional.empty(),
                roles.contains(NodeRole.BROKER) ? read(file, BrokerConfig::from, problems) : Optional.empty());
        if (!problems.isEmpty()) {
            throw new ConfigException(file.toString(), List.copyOf(problems));
        }
        return config;
    }

    /** Reads a file that has problems, for a tool that mends them. Invalid values are replaced by placeholders. */
    public static NodeConfig unchecked(ConfigReader reader) {
        Set<NodeRole> roles = reader.value("process.roles", Set.of(NodeRole.BROKER), NodeRole::parseList);
        return new NodeConfig(
                roles.contains(NodeRole.CONTROLLER) ? Optional.of(ControllerConfig.read(reader)) : Optional.empty(),
                roles.contains(NodeRole.BROKER) ? Optional.of(BrokerConfig.read(reader)) : Optional.empty());
    }

    private static <T> Optional<T> read(Path file, Function<ConfigReader, T> role, Set<String> problems) {
        try {
            return Optional.of(role.apply(ConfigReader.load(file)));
        } catch (ConfigException e) {
            problems.addAll(e.problems());
            return Optional.empty();
        }
    }

    public int nodeId() {
        return either(BrokerConfig::nodeId, ControllerConfig::nodeId);
    }

    public List<QuorumVoter> voters() {
        return controller
                .map(ControllerConfig::voters)
                .orElseGet(() -> broker.orElseThrow().voters());
    }

    public QuorumRpc rpc() {
        return either(BrokerConfig::rpc, ControllerConfig::rpc);
    }

    public SecurityConfig security() {
        return either(BrokerConfig::security, ControllerConfig::security);
    }

    /** A node with both roles has only the broker's health port. */
    public HealthConfig health() {
        return either(BrokerConfig::health, ControllerConfig::health);
    }

    /** Returns all directories, the controller's first. */
    public List<Path> directories() {
        return Stream.concat(
                        controller.map(ControllerConfig::directory).stream(),
                        broker.stream().flatMap(config -> config.disks().directories().stream()))
                .distinct()
                .toList();
    }

    private <T> T either(Function<BrokerConfig, T> ofBroker, Function<ControllerConfig, T> otherwise) {
        return broker.map(ofBroker).orElseGet(() -> otherwise.apply(controller.orElseThrow()));
    }
}
