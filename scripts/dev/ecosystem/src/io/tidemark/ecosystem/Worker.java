package io.tidemark.ecosystem;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process that is configured by one file, as an operator starts it. */
final class Worker implements AutoCloseable {
    /** A request that a suspended process has sent has taken effect after this time. */
    private static final Duration SETTLED = Duration.ofMillis(500);

    private final Process process;
    private final File log;

    /** @param main the class whose only argument is the file */
    Worker(Class<?> main, Path file, List<String> settings) throws IOException {
        Files.write(file, settings);
        log = new File(file + ".log");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dlog4j2.configurationFile=" + System.getProperty("log4j2.configurationFile"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        main.getName(),
                        file.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .start();
        // Also where this program is killed: the worker would go on, and meddle with the next cluster on these ports.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    }

    /** Returns an address for a worker's REST interface. */
    static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }

    /** Returns the output of all processes that were started with this file. */
    List<String> log() throws IOException {
        return Files.readAllLines(log.toPath());
    }

    /** Kills it (SIGKILL) while its transaction has records in the topic. It must be the topic's only producer. */
    void killInTransaction(Cluster cluster, String topic) throws InterruptedException {
        await("an open transaction in " + topic).atMost(Cluster.PATIENCE).until(() -> {
            signal("STOP");
            if (staysOpen(cluster, topic)) {
                return true;
            }
            signal("CONT");
            return false;
        });
        process.destroyForcibly().waitFor();
    }

    /** True if a transaction is open, and no EndTxn request or marker is on its way. */
    private static boolean staysOpen(Cluster cluster, String topic) throws Exception {
        var open = cluster.openTransactions(topic).entrySet();
        if (open.isEmpty()) {
            return false;
        }
        var later = await().pollDelay(SETTLED)
                .atMost(Cluster.PATIENCE)
                .until(() -> cluster.openTransactions(topic).entrySet(), any -> true);
        return later.containsAll(open) && cluster.hasOngoingTransaction(topic);
    }

    private void signal(String name) throws IOException, InterruptedException {
        if (new ProcessBuilder("bash", "-c", "kill -" + name + " " + process.pid()).start().waitFor() != 0) {
            throw new IllegalStateException("the worker has ended by itself; see " + log.getName());
        }
    }

    /** Stops it as an operator would (SIGTERM). */
    void stop() throws InterruptedException {
        if (!process.isAlive()) {
            throw new IllegalStateException("the worker has ended by itself; see " + log.getName());
        }
        process.destroy();
        if (!process.waitFor(Cluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("the worker does not stop");
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
