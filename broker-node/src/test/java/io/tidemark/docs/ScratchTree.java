package io.tidemark.docs;

import io.tidemark.server.NodeClasses;
import io.tidemark.server.ProcessCluster;
import io.tidemark.server.ProcessCluster.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A copy of the scripts and the configuration, in which a test runs commands of the manual as they are printed. These
 * use the default cluster, so the copy gives it a folder of its own and free ports.
 */
public final class ScratchTree {
    /** The real source tree. */
    public static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** The folder of the default cluster, relative to the copy, which is also the user's home. */
    public static final String DATA = ".local/state/tidemark/data/local-3x3";

    private final Path tree;
    private final Map<String, String> environment = new HashMap<>(NodeClasses.environment());

    public ScratchTree(Path tree) throws IOException {
        this.tree = tree;
        environment.put("HOME", tree.toString());
        environment.put("XDG_STATE_HOME", "");
        Path scripts = Files.createDirectory(tree.resolve("scripts"));
        try (Stream<Path> files = Files.list(ROOT.resolve("scripts"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, scripts.resolve(file.getFileName()));
            }
        }
        Files.createSymbolicLink(scripts.resolve("kafka-tools"), ROOT.resolve("scripts/kafka-tools"));
        Path config = Files.createDirectory(tree.resolve("config"));
        Files.copy(ROOT.resolve("config/log4j2.xml"), config.resolve("log4j2.xml"));
        Files.copy(ROOT.resolve("config/log4j2-tools.xml"), config.resolve("log4j2-tools.xml"));
        Files.copy(ROOT.resolve("config/standalone.properties"), config.resolve("standalone.properties"));
        Files.write(config.resolve("local-3x3.conf"), ProcessCluster.onFreePorts());
    }

    /** Sets a variable for all later commands. */
    public void export(String name, String value) {
        environment.put(name, value);
    }

    public Run run(String command) throws IOException, InterruptedException {
        return ProcessCluster.run(List.of("bash", "-c", "cd '" + tree + "' && " + command), environment, tree, 240);
    }

    /** Starts a command that runs until the caller ends it. */
    Process start(String command, Path output) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", "exec " + command)
                .directory(tree.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        return builder.start();
    }

    public void stopCluster() throws IOException, InterruptedException {
        run("! test -e " + DATA + " || scripts/tidemark cluster down");
    }
}
