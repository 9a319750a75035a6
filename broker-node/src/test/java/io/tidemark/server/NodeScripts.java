package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.quorum.FreePorts;
import io.tidemark.server.ProcessCluster.Run;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;

/** Runs nodes from the files in the resources of this package, with the command tidemark. */
final class NodeScripts implements AutoCloseable {
    private static final String SCRIPT =
            Path.of("..", "scripts", "tidemark").toAbsolutePath().normalize().toString();

    private final Path folder;
    private final List<Integer> ports;
    private final List<Process> nodes = new ArrayList<>();

    NodeScripts(Path folder) throws IOException {
        this.folder = folder;
        this.ports = FreePorts.next(7);
    }

    /** The port that the files call {@code PORT-place}. */
    int port(int place) {
        return ports.get(place);
    }

    /** Writes the file with these ports and a directory of its own. */
    Path file(String name) throws IOException {
        String text;
        try (InputStream in = Objects.requireNonNull(getClass().getResourceAsStream(name + ".properties"), name)) {
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        return file(name, text);
    }

    Path file(String name, String template) throws IOException {
        String text = template;
        for (int i = 0; i < ports.size(); i++) {
            text = text.replace("PORT-" + i, ports.get(i).toString());
        }
        return Files.writeString(
                folder.resolve(name + ".properties"),
                text.replace("DIRECTORY", folder.resolve(name).toString()));
    }

    /** Runs the command until it ends. */
    Run run(Map<String, String> environment, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(SCRIPT));
        command.addAll(List.of(arguments));
        return ProcessCluster.run(command, environment(environment), folder, 60);
    }

    /** Starts the node of a {@link #file} and returns once it is ready. */
    Process start(String name, Map<String, String> environment, String... more) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(SCRIPT, "start", folder.resolve(name + ".properties").toString()));
        command.addAll(List.of(more));
        Path output = folder.resolve(name + ".out");
        Files.deleteIfExists(output);
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().putAll(environment(environment));
        builder.environment().put("LOG_DIR", folder.resolve(name + "-logs").toString());
        Process node = builder.start();
        nodes.add(node);
        Awaitility.await(name).atMost(ProcessCluster.PATIENCE).until(() -> {
            assertThat(node.isAlive()).as(Files.readString(output)).isTrue();
            return Files.readString(output).contains("TIDEMARK READY");
        });
        return node;
    }

    String log(String name) throws IOException {
        return Files.readString(folder.resolve(name + "-logs/node.log"));
    }

    private static Map<String, String> environment(Map<String, String> more) {
        Map<String, String> environment = new HashMap<>(NodeClasses.environment());
        more.forEach((key, value) ->
                environment.merge(key, value, (own, added) -> key.endsWith("_OPTS") ? own + " " + added : added));
        return environment;
    }

    @Override
    public void close() throws InterruptedException {
        for (Process node : nodes) {
            node.destroyForcibly().waitFor();
        }
    }
}
