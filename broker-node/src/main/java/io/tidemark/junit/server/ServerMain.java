package io.tidemark.junit.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;
import io.tidemark.broker.storage.disk.NativeLibraries;
import io.tidemark.config.ConfigException;
import io.tidemark.junit.Wire;
import io.tidemark.node.ProcessStart;
import io.tidemark.node.Threads;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The main class of the child JVM that runs the clusters of JUnit tests. Answers the requests of {@link Wire} until its
 * standard input closes: {@code ServerMain FOLDER}. The clusters have their files in that folder, which is removed in
 * the end.
 */
public final class ServerMain {
    private final Path folder;
    private final ExecutorService threads = Executors.newCachedThreadPool(Threads.numberedDaemons("request"));
    private final Map<String, TestCluster> clusters = new ConcurrentHashMap<>();

    private ServerMain(Path folder) {
        this.folder = folder;
    }

    public static void main(String[] arguments) {
        ProcessStart.begin();
        ServerMain server = new ServerMain(Path.of(arguments[0]));
        PrintStream answers = System.out;
        // A library's output must not land inside an answer.
        System.setErr(answers);
        Runtime.getRuntime().addShutdownHook(new Thread(server::end));
        server.threads.execute(NativeLibraries::loadEarly);
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(line -> server.threads.execute(
                        () -> answers.println("\n" + Wire.line(server.answer(Wire.words(line))))));
        System.exit(0);
    }

    private List<String> answer(List<String> request) {
        try {
            return List.of(
                    request.get(0),
                    Wire.OK,
                    String.valueOf(run(request.get(1), request.get(2), request.subList(3, request.size()))));
        } catch (Exception | Error e) {
            Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
            boolean explained = cause instanceof IllegalArgumentException || cause instanceof ConfigException;
            return List.of(
                    request.get(0),
                    "failed",
                    explained ? String.valueOf(cause.getMessage()) : Throwables.getStackTraceAsString(cause));
        }
    }

    private Object run(String id, String method, List<String> arguments) throws Exception {
        if (method.equals("open")) {
            Layout layout = new Layout(
                    folder.resolve(id),
                    Integer.parseInt(arguments.get(0)),
                    arguments.get(2).lines().toList());
            TestCluster cluster = new TestCluster(layout, threads);
            try {
                cluster.open(arguments.get(1).lines().toList());
            } catch (Exception e) {
                cluster.close();
                throw e;
            }
            clusters.put(id, cluster);
            return layout.bootstrap(Layout.CLIENTS);
        }
        TestCluster cluster = clusters.get(id);
        if (cluster == null) {
            throw new IllegalArgumentException("this cluster has ended with its test class");
        }
        if (method.equals("close")) {
            // The next class need not wait.
            threads.execute(() -> {
                cluster.close();
                clusters.remove(id);
            });
            return "";
        }
        return cluster.run(method, arguments);
    }

    private void end() {
        clusters.values().forEach(TestCluster::close);
        Layout.delete(folder);
    }
}
