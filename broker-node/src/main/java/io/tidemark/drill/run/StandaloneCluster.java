package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.Layout;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Runs the node of {@code tidemark standalone} for a drill: one process with both roles, which no inventory describes. */
final class StandaloneCluster extends DrillCluster {
    private static final int NODE = 1;
    private static final int START_S = 120;

    private final Path data;
    private final List<String> command;

    /** @param settings lines that follow those of the shipped file */
    StandaloneCluster(
            Path scripts, Path data, int port, List<String> settings, Layout layout, Surroundings surroundings) {
        super(
                List.of(
                        tidemark(scripts),
                        "cluster",
                        "--node-file",
                        data.resolve("node.properties").toString()),
                List.of(
                        scripts.resolve("metadata-log.sh").toString(),
                        "--dir",
                        data.resolve("node").toString()),
                data,
                "127.0.0.1:" + port,
                layout,
                surroundings);
        this.data = data;
        // Servers knows a node's process by this file on its command line.
        Path config = data.resolve("config/node-" + NODE + ".properties");
        this.command = List.of(
                tidemark(scripts),
                "standalone",
                "--data",
                data.toString(),
                "--port",
                Integer.toString(port),
                "--config",
                config.toString());
        try {
            List<String> lines =
                    new ArrayList<>(Files.readAllLines(scripts.resolveSibling("config/standalone.properties")));
            lines.addAll(settings);
            for (String folder : List.of("config", "run", "logs")) {
                Files.createDirectories(data.resolve(folder));
            }
            Files.write(config, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String tidemark(Path scripts) {
        return scripts.resolve("tidemark").toString();
    }

    @Override
    List<Path> directories(int node) {
        return List.of(data.resolve("node"));
    }

    /** The node formats its directory at its first start. */
    @Override
    void formatAndStart() {
        start(List.of(NODE));
    }

    @Override
    void start(Collection<Integer> nodes) {
        if (running().contains(NODE)) {
            return;
        }
        Path output = data.resolve("logs/standalone.out");
        try {
            Process process = new ProcessBuilder(Tool.apart(command))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .redirectInput(new File("/dev/null"))
                    .start();
            Files.writeString(data.resolve("run/node-" + NODE + ".pid"), process.pid() + "\n");
            Waiting.atMost(START_S, () -> !process.isAlive() || isReady(output));
            if (!isReady(output)) {
                throw new DrillException("the standalone node did not start: "
                        + Files.readString(output).strip());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isReady(Path output) {
        try {
            return Files.readString(output).contains("TIDEMARK READY");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    void down() {
        running().forEach(node -> end(node, "TERM"));
    }
}
