package io.tidemark.tool.check.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.tidemark.common.check.StoreCheck;
import io.tidemark.config.ConfigException;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.HostPort;
import io.tidemark.config.NodeConfig;
import io.tidemark.model.codec.Json;
import io.tidemark.node.HealthServer;
import io.tidemark.node.Page;
import io.tidemark.node.Readiness;
import io.tidemark.node.Threads;
import io.tidemark.node.check.CheckPages;
import io.tidemark.node.check.Evidence;
import io.tidemark.node.check.NodeProfile;
import io.tidemark.quorum.files.DirectorySource;
import io.tidemark.quorum.inspect.MetadataExcerpt;
import io.tidemark.tool.check.survey.StandIns;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Answers in place of a stopped node: {@code stand-in TASK NODE...}, with the node's properties on the standard input. {@link
 * StandIns} explains the tasks, and each node of the inventory has the form {@code NAME,LISTENER://HOST:PORT,...}. It changes nothing in the node's directories.
 */
public final class StandIn {
    private static final long LOOK_MS = 200;

    /** Frees the node's ports even if a broken connection never reports the end of the command. */
    private static final long LONGEST_MS = TimeUnit.MINUTES.toMillis(15);

    private StandIn() {}

    /** Returns the exit status. */
    public static int run(String... arguments) {
        int status = 0;
        try {
            answer(arguments[0], List.of(arguments).subList(1, arguments.length));
        } catch (ConfigException e) {
            System.err.println(StandIns.FAILED + "its settings are wrong: " + String.join("; ", e.problems()));
            status = 1;
        } catch (IOException | InterruptedException e) {
            System.err.println(StandIns.FAILED + e.getMessage());
            status = 1;
        }
        System.out.flush();
        return status;
    }

    private static void answer(String task, List<String> nodes) throws IOException, InterruptedException {
        // Only the owner can read a temporary file, as the passwords in it demand.
        Path file = Files.createTempFile("tidemark-stand-in", ".properties");
        NodeConfig node;
        try {
            Files.write(file, System.in.readAllBytes());
            // A bundle needs the logs of a node whose settings are wrong, too.
            boolean forCheck = task.equals(StandIns.SERVE) || task.equals(StandIns.PROFILE);
            node = forCheck ? NodeConfig.load(file) : NodeConfig.unchecked(ConfigReader.load(file));
            if (task.equals(StandIns.EVIDENCE)) {
                System.out.write(Json.of(evidence(node, file)).getBytes(UTF_8));
                return;
            }
        } finally {
            Files.delete(file);
        }
        if (task.equals(StandIns.SERVE)) {
            serve(node, addresses(nodes));
        } else if (task.equals(StandIns.PROFILE)) {
            System.out.write(Json.of(NodeProfile.read(node, true)).getBytes(UTF_8));
        } else if (task.matches(StandIns.METADATA + "\\d{1,18}")
                && node.controller().isPresent()) {
            System.out.write(MetadataExcerpt.of(
                    new DirectorySource(node.controller().get().directory(), finding -> {}),
                    Long.parseLong(task.substring(StandIns.METADATA.length()))));
        } else {
            throw new IOException(
                    "the task " + task + " is unknown; only the commands check and bundle need a stand-in");
        }
    }

    private static Bundle.OfSilentNode evidence(NodeConfig node, Path file) {
        Evidence evidence = new Evidence(Optional.of(file), Evidence.logsOfProcess());
        Map<String, String> files = new TreeMap<>();
        Map<String, String> problems = new TreeMap<>();
        List<String> names = new ArrayList<>(Evidence.LOGS);
        names.add(Evidence.SETTINGS);
        for (String name : names) {
            try {
                files.put(name, evidence.read(name));
            } catch (IOException e) {
                problems.put(name, e.getMessage());
            }
        }
        return new Bundle.OfSilentNode(NodeProfile.read(node, true), files, problems);
    }

    private static void serve(NodeConfig node, List<String> addresses) throws IOException, InterruptedException {
        for (HostPort address : ports(node)) {
            listen(address);
        }
        try (HealthServer server = HealthServer.start(node.health(), "stand-in")) {
            if (server != null) {
                server.add("/livez", query -> Page.Answer.json(503, Map.of("alive", false)));
                server.ready(() -> Readiness.of(false, "stopped", Map.of()));
                CheckPages.add(server, node, true, address -> addresses.contains(address.toString()));
                StoreCheck.addPage(server, node);
            }
            System.out.println(StandIns.READY);
            // Only a write shows that the command has closed this output.
            for (long waitedMs = 0; waitedMs < LONGEST_MS && !System.out.checkError(); waitedMs += LOOK_MS) {
                TimeUnit.MILLISECONDS.sleep(LOOK_MS);
                System.out.println();
            }
        }
    }

    private static List<String> addresses(List<String> nodes) {
        return Splitter.on(',')
                .splitToStream(String.join(",", nodes))
                .filter(listener -> listener.contains("://"))
                .map(listener -> listener.replaceFirst(".*://", "").strip())
                .toList();
    }

    private static List<HostPort> ports(NodeConfig node) {
        List<HostPort> ports = new ArrayList<>();
        node.controller()
                .ifPresent(
                        own -> ports.add(new HostPort(own.bindHost(), own.self().port())));
        node.broker()
                .ifPresent(own -> own.listeners()
                        .bound()
                        .forEach(listener -> ports.add(new HostPort(listener.host(), listener.port()))));
        return ports;
    }

    /** Accepts connections and closes them at once, until this process ends. */
    private static void listen(HostPort address) throws IOException {
        ServerSocket port = new ServerSocket();
        try {
            port.bind(
                    address.host().isEmpty()
                            ? new InetSocketAddress(address.port())
                            : new InetSocketAddress(address.host(), address.port()));
        } catch (IOException e) {
            port.close();
            throw new IOException("it cannot listen on " + address + ": " + e.getMessage(), e);
        }
        Threads.daemon("stand-in")
                .newThread(() -> {
                    try (port) {
                        while (!port.isClosed()) {
                            port.accept().close();
                        }
                    } catch (IOException e) {
                        // The other nodes report the port as unreachable then.
                    }
                })
                .start();
    }
}
