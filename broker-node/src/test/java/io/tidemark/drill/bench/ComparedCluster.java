package io.tidemark.drill.bench;

import io.tidemark.drill.Servers;
import io.tidemark.drill.run.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster of {@link AgainstMain} or {@link InterfacesMain}: three controllers and three brokers on this machine. */
final class ComparedCluster {
    /**
     * Describes the jars, the Java and the settings of a cluster.
     *
     * @param settings KEY=VALUE for all brokers
     */
    record Build(String classPath, Path java, String jvmOptions, int loops, List<String> settings) {
        /** Leaves out the class path, which is long. */
        String inWords() {
            return ("loops: " + loops + ", " + java + " " + jvmOptions).strip()
                    + (settings.isEmpty() ? "" : ", " + String.join(" ", settings));
        }
    }

    private static final int NODES_OF_A_ROLE = 3;

    private final Path scripts;
    private final Path folder;
    private final int port;
    private final Build build;
    private final Servers servers;

    /**
     * @param port that of broker 1; the cluster uses twelve more
     * @param launcher that of a {@link DiskModel}; empty for none
     */
    ComparedCluster(Path scripts, Path folder, int port, Build build, String launcher) {
        this.scripts = scripts;
        this.folder = folder;
        this.port = port;
        this.build = build;
        this.servers = new Servers(
                folder,
                List.of(
                        "env",
                        "JAVA_HOME=" + build.java,
                        "TIDEMARK_CLASSPATH=" + build.classPath,
                        "TIDEMARK_JVM_OPTS=" + build.jvmOptions,
                        "TIDEMARK_LAUNCHER=" + launcher,
                        "TIDEMARK_HEAP_OPTS=",
                        "TIDEMARK_CONTROLLER_HEAP_OPTS=-Xmx512m",
                        "TIDEMARK_BROKER_HEAP_OPTS=-Xmx1g",
                        scripts.resolve("cluster.sh").toString(),
                        "--inventory",
                        folder.resolve("cluster.conf").toString(),
                        "--data",
                        folder.toString()));
    }

    Servers servers() {
        return servers;
    }

    /** @param settings those of all brokers, before those of the build */
    void start(List<String> settings) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int n = 1; n <= NODES_OF_A_ROLE; n++) {
            lines.add((100 + n) + " controller 127.0.0.1 " + (port + 9 + n) + " controller-" + (100 + n));
            lines.add(n + " broker 127.0.0.1 " + (port - 1 + n) + " broker-" + n);
        }
        lines.add("set all default.replication.factor=3");
        lines.add("set all min.insync.replicas=2");
        lines.add("set broker num.network.threads=" + build.loops);
        settings.forEach(setting -> lines.add("set broker " + setting));
        build.settings.forEach(setting -> lines.add("set broker " + setting));
        Files.write(Files.createDirectories(folder).resolve("cluster.conf"), lines);
        servers.script("format");
        servers.script("up");
    }

    String bootstrap() {
        return IntStream.range(0, NODES_OF_A_ROLE)
                .mapToObj(n -> "127.0.0.1:" + (port + n))
                .collect(Collectors.joining(","));
    }

    ThreadClocks clocks() {
        return new ThreadClocks(servers.running().stream().map(servers::pid).toList());
    }

    List<Shrinks.Shrink> shrinks() {
        return Shrinks.parse(Tool.output(List.of(
                "env",
                "TIDEMARK_CLASSPATH=" + build.classPath,
                scripts.resolve("metadata-log.sh").toString(),
                "dump",
                "--json",
                "--dir",
                folder.resolve("controller-101").toString())));
    }

    /** Kills the nodes and removes their data. May be called again, and on any thread. */
    synchronized void destroy(boolean keepLogs) {
        List<Integer> running = List.copyOf(servers.running());
        running.forEach(node -> ProcessHandle.of(servers.pid(node)).ifPresent(ProcessHandle::destroyForcibly));
        running.forEach(servers::awaitGone);
        List<String> remove = new ArrayList<>(List.of("rm", "-rf"));
        if (keepLogs) {
            IntStream.rangeClosed(1, NODES_OF_A_ROLE)
                    .forEach(n -> remove.add(folder.resolve("broker-" + n).toString()));
        } else {
            remove.add(folder.toString());
        }
        Tool.output(remove);
    }
}
