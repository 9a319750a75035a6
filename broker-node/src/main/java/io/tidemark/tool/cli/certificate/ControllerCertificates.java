package io.tidemark.tool.cli.certificate;

import io.tidemark.config.ConfigReader;
import io.tidemark.config.HealthConfig;
import io.tidemark.config.Listener;
import io.tidemark.config.Listeners;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.SavedText;
import io.tidemark.config.SecurityConfig;
import io.tidemark.config.Variables;
import io.tidemark.node.Uuids;
import io.tidemark.tls.Issued;
import io.tidemark.tls.Issuer;
import io.tidemark.tls.SecretFile;
import io.tidemark.tool.cli.common.Failure;
import io.tidemark.tool.cli.common.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs {@code tidemark certificates}: issues a node's certificate for mutual TLS on the controller listener, and prints
 * the settings that use it. The first run also creates the issuer (CA). The command works on local files only.
 */
@Command(
        name = "certificates",
        description = {
            "Makes a node's certificate for the controllers' port, and prints the lines to change in the node's file.",
            "All nodes need one issuer: run this for each node's file with the same DIR. Run it again to renew a certificate."
        },
        footer = "%nExample: tidemark certificates server.properties >> server.properties")
public final class ControllerCertificates implements Callable<Integer> {
    private static final Duration OF_A_NODE = Duration.ofDays(365);
    private static final Duration OF_THE_ISSUER = Duration.ofDays(3_650);
    /** These general keys would also apply to the new files, whose keys are not RSA and have no password. */
    private static final List<String> CANCELLED = List.of(
            "ssl.keystore.password",
            "ssl.key.password",
            "ssl.keystore.key",
            "ssl.keystore.certificate.chain",
            "ssl.truststore.password",
            "ssl.truststore.certificates",
            "ssl.cipher.suites");

    @Parameters(paramLabel = "FILE", description = "the node's file, which is not changed")
    private Path file;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "where issuer and certificates are kept (controller-certificates beside FILE)")
    private Path directory;

    @Option(names = "--host", paramLabel = "NAME", description = "a name or address of the node that the file lacks")
    private List<String> moreHosts = new ArrayList<>();

    @Option(names = "--variables", description = "prints variables for a container in place of keys")
    private boolean variables;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Terminal terminal = Terminal.of(spec);
        ConfigReader reader = ConfigReader.load(file);
        if (!reader.text(reader.has("node.id") ? "node.id" : "broker.id").matches("\\d+")) {
            throw new Failure(file + " has no node.id, which the certificate must name");
        }
        NodeConfig node = NodeConfig.unchecked(reader);
        directory = (directory == null ? file.resolveSibling("controller-certificates") : directory)
                .toAbsolutePath()
                .normalize();
        Issuer issuer = issuer(terminal);
        String name = (node.controller().isPresent() ? "controller-" : "broker-") + node.nodeId();
        Path key = issuer.issue(name, Instant.now().plus(OF_A_NODE), hosts(node))
                .writePem(directory.resolve(name + ".pem"));
        Path trust = directory.resolve("nodes-ca.pem");
        SecretFile.write(trust, Issued.pem(issuer.own().certificate()));
        terminal.note(
                "# Made " + key + ", valid for " + OF_A_NODE.toDays() + " days. The node needs it and nodes-ca.pem.");
        Map<String, String> changes = changes(reader, node, key, trust);
        if (changes.containsKey(HealthConfig.SSL)) {
            terminal.note("# The health port gets TLS, so that 'tidemark cluster health' can read it. Monitoring needs "
                    + HealthConfig.TOKEN_FILE + ".");
        }
        terminal.note(
                variables
                        ? "# Set these variables:"
                        : "# Add these lines at the end of " + file + ", or in place of those with the same keys:");
        // The file may lack a line break at its end.
        terminal.out().println();
        changes.forEach((setting, value) -> terminal.out()
                .println(variables ? Variables.nameOf(setting) + "=" + value : SavedText.line(setting, value)));
        return 0;
    }

    private Issuer issuer(Terminal terminal) throws IOException {
        Path kept = directory.resolve("issuer.pem");
        if (Files.exists(kept)) {
            return new Issuer(Issued.read(kept));
        }
        if (Files.exists(directory.resolve("nodes-ca.pem"))) {
            throw new Failure(
                    directory + " has certificates, but not their issuer.pem; run the command where that file is");
        }
        Issuer issuer =
                Issuer.create("Tidemark nodes " + Uuids.random(), Instant.now().plus(OF_THE_ISSUER));
        issuer.own().writePem(kept);
        terminal.note("# Made the issuer " + kept + ". Keep it safe, and use this folder (--dir) for all other nodes.");
        return issuer;
    }

    /** The health port uses this certificate too. */
    private List<String> hosts(NodeConfig node) {
        List<String> hosts = new ArrayList<>(moreHosts);
        node.voters().stream().filter(voter -> voter.id() == node.nodeId()).forEach(self -> hosts.add(self.host()));
        node.broker()
                .ifPresent(broker -> broker.listeners().advertised().stream()
                        .map(Listener::host)
                        .forEach(hosts::add));
        hosts.addAll(List.of(node.health().host(), "localhost"));
        hosts.removeAll(List.of("", "0.0.0.0", "::"));
        return hosts;
    }

    private static Map<String, String> changes(ConfigReader reader, NodeConfig node, Path key, Path trust) {
        Map<String, String> lines = new LinkedHashMap<>();
        SortedSet<String> listeners = new TreeSet<>(Listeners.controllers(reader));
        if (listeners.isEmpty()) {
            listeners.add("CONTROLLER");
            lines.put("controller.listener.names", listeners.first());
        }
        Map<String, Object> protocols = new LinkedHashMap<>(Listeners.protocols(reader));
        listeners.forEach(listener -> protocols.put(listener, "SSL"));
        lines.put(
                "listener.security.protocol.map",
                protocols.entrySet().stream()
                        .map(entry -> entry.getKey() + ":" + entry.getValue())
                        .collect(Collectors.joining(",")));
        String prefix = SecurityConfig.prefix(listeners.first());
        lines.put(prefix + "ssl.keystore.type", "PEM");
        lines.put(prefix + "ssl.keystore.location", key.toString());
        lines.put(prefix + "ssl.truststore.type", "PEM");
        lines.put(prefix + "ssl.truststore.location", trust.toString());
        lines.put(prefix + "ssl.client.auth", "required");
        lines.put(prefix + "ssl.principal.mapping.rules", "DEFAULT");
        CANCELLED.stream()
                .filter(other -> reader.has(other) || reader.has(prefix + other))
                .forEach(other -> lines.put(prefix + other, ""));
        if (!reader.has(HealthConfig.TOKEN_FILE)) {
            lines.put(HealthConfig.SSL, "true");
        }
        return lines;
    }
}
