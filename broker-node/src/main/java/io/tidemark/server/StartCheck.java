package io.tidemark.server;

import io.tidemark.broker.net.ListenerSecurity;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.config.BrokerConfig;
import io.tidemark.config.ConfigException;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.ControllerConfig;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.SecurityConfig;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.SecretProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Collects all reasons why a node does not start, so that one start names them all. Stores and logins are opened here
 * only if the start fails anyway, because they may ask a Kerberos server or an issuer of tokens.
 */
final class StartCheck {
    private final Path file;
    private final ConfigReader reader;
    private final NodeConfig node;
    private final Set<String> problems = new LinkedHashSet<>();

    private StartCheck(Path file) {
        this.file = file;
        this.reader = ConfigReader.load(file);
        this.node = NodeConfig.unchecked(reader);
    }

    /**
     * Throws ConfigException with all problems of the file and its surroundings.
     *
     * @param found the problems that the caller had when it wrote the file
     */
    static void before(Path file, StraySecurity stray, List<String> found) {
        StartCheck check = new StartCheck(file);
        check.problems.addAll(found);
        check.settings();
        boolean logsIn = check.node
                .broker()
                .map(broker -> broker.listeners().bound().stream()
                        .anyMatch(listener -> listener.protocol().logsIn()))
                .orElse(true);
        check.problems.addAll(stray.problems(check.reader, logsIn || check.reader.isInvalid("listeners")));
        if (!check.problems.isEmpty()) {
            check.storesAndLogins();
            throw check.refusal();
        }
    }

    /** Returns the message of a start that has failed at its first problem, with the other problems of the file. */
    static String explain(Path file, ConfigException first) {
        try {
            StartCheck check = new StartCheck(file);
            check.settings();
            check.storesAndLogins();
            return check.problems.size() > first.problems().size()
                    ? check.refusal().getMessage()
                    : first.getMessage();
        } catch (ConfigException unreadable) {
            return first.getMessage();
        }
    }

    private ConfigException refusal() {
        return new ConfigException(file.toString(), List.copyOf(problems));
    }

    private void settings() {
        collect("", () -> NodeConfig.load(file));
        if (!node.security().equals(SecurityConfig.NONE)
                && SecurityConfig.isStrict(node.security().values())) {
            collect("", () -> SecretProperties.check(file));
        }
        try {
            Optional<String> authorizer =
                    node.broker().flatMap(broker -> broker.security().authorizer());
            if (authorizer.isPresent()) {
                AccessWiring.find(authorizer.get());
            }
        } catch (IOException e) {
            problems.add(e.getMessage());
        }
    }

    private void storesAndLogins() {
        collect(
                "the controllers' port: ",
                () -> NodeIdentity.ofNode(
                                node.security(),
                                node.nodeId(),
                                node.broker()
                                        .map(BrokerConfig::roles)
                                        .or(() -> node.controller().map(ControllerConfig::roles))
                                        .orElseThrow())
                        .ifPresent(NodeIdentity::close));
        node.broker()
                .ifPresent(broker -> collect(
                        "",
                        () -> new SecuredListeners(
                                        broker.listeners(),
                                        broker.security(),
                                        Optional.empty(),
                                        () -> ClusterImage.EMPTY,
                                        ListenerSecurity.Deadlines.USUAL,
                                        AuditLog.OFF)
                                .close()));
    }

    private void collect(String prefix, Runnable step) {
        try {
            step.run();
        } catch (ConfigException e) {
            e.problems().forEach(problem -> problems.add(prefix + problem));
        }
    }
}
