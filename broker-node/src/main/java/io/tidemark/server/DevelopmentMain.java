package io.tidemark.server;

import io.tidemark.broker.storage.disk.NativeLibraries;
import io.tidemark.config.CancelledSafeguards;
import io.tidemark.config.ConfigException;
import io.tidemark.config.Safeguards;
import io.tidemark.config.SavedText;
import io.tidemark.node.Beginning;
import io.tidemark.node.DirectoryException;
import io.tidemark.node.DirectoryIdentity;
import io.tidemark.node.Formatting;
import io.tidemark.node.ProcessStart;
import io.tidemark.node.Threads;
import io.tidemark.node.Uuids;
import io.tidemark.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * Prepares and runs the node of {@code tidemark standalone}:
 * {@code DevelopmentMain TEMPLATE PORT DATA/node.properties}. It writes that file from the template, and formats the
 * directory at the first start.
 */
public final class DevelopmentMain {
    private static final List<String> REPLACED = List.of(
            "log.dir",
            "cordoned.log.dirs",
            "metadata.log.dir",
            "advertised.listeners",
            "controller.quorum.bootstrap.servers");

    private DevelopmentMain() {}

    public static void main(String[] arguments) {
        ProcessStart.begin();
        // The log and the native libraries take long, and need nothing of the rest.
        CompletableFuture<Void> log = CompletableFuture.runAsync(() -> LogVariables.apply(System.getenv()));
        Path file = Path.of(arguments[2]);
        try {
            Map<String, String> template = SavedText.properties(Path.of(arguments[0]));
            Map<String, String> values =
                    settings(template, Integer.parseInt(arguments[1]), file.resolveSibling("node"));
            SecretFile.write(file, values);
            List<String> ofTemplate = new ArrayList<>(replacedSafeguards(template, values));
            ofTemplate.addAll(CancelledSafeguards.in(Path.of(arguments[0])));
            StartCheck.before(file, StraySecurity.ofProcess(Optional.empty()), ofTemplate);
            formatOnce(file);
        } catch (ConfigException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        } catch (IOException | IllegalArgumentException | DirectoryException e) {
            System.err.println("the node of " + arguments[0] + " cannot start: " + e.getMessage());
            System.exit(1);
        }
        log.join();
        LoggerFactory.getLogger(DevelopmentMain.class).info("starting the node of {}", file);
        Threads.daemon("native-libraries").newThread(NativeLibraries::loadEarly).start();
        CombinedMain.run(file, true);
        System.out.println("clients connect to 127.0.0.1:" + arguments[1] + "; data and logs are in " + file.getParent()
                + "; 'tidemark console' prints the console's address; Ctrl-C stops the node");
    }

    static List<String> replacedSafeguards(Map<String, String> template, Map<String, String> values) {
        return template.keySet().stream()
                .filter(key -> Safeguards.isUnmet(key, template.get(key), values.getOrDefault(key, "")))
                .map(key ->
                        key + ": 'standalone' opens only a plain listener, and would ignore this one's TLS or login;"
                                + " run the file with 'tidemark format' and 'tidemark start'")
                .toList();
    }

    static Map<String, String> settings(Map<String, String> template, int port, Path directory) {
        Map<String, String> values = new TreeMap<>(template);
        REPLACED.forEach(values::remove);
        values.putIfAbsent("process.roles", "broker,controller");
        values.putIfAbsent("node.id", values.getOrDefault("broker.id", "1"));
        values.put("log.dirs", directory.toString());
        values.put("listeners", "PLAINTEXT://127.0.0.1:" + port);
        values.put("controller.quorum.voters", values.get("node.id") + "@127.0.0.1:" + (port + 1));
        return values;
    }

    private static void formatOnce(Path file) throws IOException {
        Path directory = file.resolveSibling("node");
        Path formatted = file.resolveSibling("formatted");
        if (DirectoryIdentity.read(directory).isEmpty()) {
            // A directory that was there and is gone is lost data, not a new node.
            if (Files.exists(formatted)) {
                throw new DirectoryException(
                        directory + " has lost its meta.properties; to start with no data, remove " + file.getParent());
            }
            new Formatting(Uuids.random(), false, Beginning.CONFIGURED, List.of()).apply(file, System.out, System.err);
        }
        Files.write(formatted, new byte[0]);
    }
}
