package io.tidemark.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.HealthConfig;
import io.tidemark.console.ConsoleClient;
import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Runs a file of steps with one build, checks their statuses and collects what they answer. session.txt explains steps. */
final class Steps implements AutoCloseable {
    /** A client for each request would leave its connection open, and a health port accepts only 64. */
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** A node publishes its MBeans and its figures every five seconds. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final int AT_A_TIME = 2;

    private record Step(int status, String command) {}

    private final Build build;
    private final Path work;
    private final Map<Integer, Integer> ports = new TreeMap<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME);
    private final Clients clients;

    /** The console of broker 1; null before the first call. */
    private ConsoleClient console;

    Steps(Build build, Path work) throws IOException {
        this.build = build;
        this.work = Files.createDirectories(work);
        List.of(1, 2, 3, 101, 102, 103).forEach(id -> ports.put(id, FreePorts.next()));
        writeInventory("cluster.conf", 101, 1, 2, 3);
        writeInventory("idle.conf", 101, 102, 103, 1, 2, 3);
        clients = new Clients("127.0.0.1:" + ports.get(1));
    }

    private void writeInventory(String name, int... ids) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int id : ids) {
            String role = id > 100 ? "controller" : "broker";
            lines.add("%d %s 127.0.0.1 %d %s-%d".formatted(id, role, ports.get(id), role, id));
        }
        lines.addAll(List.of("set all default.replication.factor=3", "set all min.insync.replicas=2"));
        // The metric of slow requests appears with the first one, and a fast machine may have none by the default.
        lines.add("set all request.slow.ms=1");
        Files.write(work.resolve(name), lines);
    }

    /** @param expected the answers of the release; a step waits for the MBeans and the console's fields among them */
    Offer run(String file, Offer expected) throws Exception {
        Offer answers = new Offer();
        for (List<Step> paragraph : paragraphs(file)) {
            List<Callable<Offer>> steps = new ArrayList<>();
            paragraph.forEach(step -> steps.add(() -> run(step, expected.below(step.command()))));
            for (Future<Offer> answer : threads.invokeAll(steps)) {
                answers.addAll(answer.get());
            }
        }
        return answers;
    }

    private List<List<Step>> paragraphs(String file) throws IOException {
        List<List<Step>> paragraphs = new ArrayList<>(List.of(new ArrayList<>()));
        for (String line : Build.linesOf(Build.RELEASED.resolve(file))) {
            String[] words = line.split(" ", 2);
            if (line.isBlank()) {
                paragraphs.add(new ArrayList<>());
            } else {
                paragraphs.getLast().add(new Step(Integer.parseInt(words[0]), words[1]));
            }
        }
        return paragraphs;
    }

    private Offer run(Step step, Offer expected) throws Exception {
        if (!namesSlowRequests(expected)) {
            return answer(step, expected);
        }
        // That field needs a slow request within the last minute, and the earlier steps can take longer.
        return Awaitility.await("the field slowRequests of " + step.command())
                .atMost(PATIENCE.multipliedBy(2))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(
                        () -> {
                            clients.produce();
                            return answer(step, expected);
                        },
                        Steps::namesSlowRequests);
    }

    private static boolean namesSlowRequests(Offer offer) {
        return offer.lines().stream().anyMatch(line -> line.contains("slowRequests=string"));
    }

    private Offer answer(Step step, Offer expected) throws Exception {
        String[] words = step.command().split(" ", 3);
        return switch (words[0]) {
            case "GET" -> get(step, Integer.parseInt(words[1]), words[2]);
            case "API" -> api(step, words[1], words[2].split(" ", 2), expected);
            case "BEANS" -> beans(step.command(), words[1], expected);
            case "KEYS" -> clients.keys(step.command(), words[1]);
            case "CLIENTS" -> clients.produceAndConsume();
            case "TRANSACTION" -> clients.transact();
            // A group's progress has words only after the coordinator has watched it for some seconds.
            default ->
                step.command().startsWith("tidemark group lag ") ? awaitNames(expected, () -> bash(step)) : bash(step);
        };
    }

    private Offer bash(Step step) throws IOException, InterruptedException {
        Build.Result result = build.bash(step.command(), work);
        assertThat(result.status())
                .as("exit status of %s%n%s%s", step.command(), result.out(), result.err())
                .isEqualTo(step.status());
        return Answers.of(step.command(), result.out());
    }

    private Offer get(Step step, int node, String path) throws IOException, InterruptedException {
        URI page = URI.create("http://127.0.0.1:" + (ports.get(node) + HealthConfig.DISTANCE) + path);
        HttpResponse<String> response =
                HTTP.send(HttpRequest.newBuilder(page).timeout(PATIENCE).build(), HttpResponse.BodyHandlers.ofString());
        return offerOf(step, response, response.body());
    }

    private Offer api(Step step, String method, String[] pathAndBody, Offer expected) throws Exception {
        String path = pathAndBody[0].contains("$") ? outputOf("echo " + pathAndBody[0]) : pathAndBody[0];
        Callable<Offer> call = () -> {
            HttpResponse<byte[]> response = console()
                    .call(method, path, pathAndBody.length > 1 ? pathAndBody[1] : "")
                    .raw();
            return offerOf(step, response, new String(response.body(), UTF_8));
        };
        return method.equals("GET") ? awaitNames(expected, call) : call.call();
    }

    private synchronized ConsoleClient console() throws IOException, InterruptedException {
        if (console == null) {
            console = new ConsoleClient(HTTP, outputOf("cluster console 1"), "");
        }
        return console;
    }

    private String outputOf(String command) throws IOException, InterruptedException {
        Build.Result result = build.bash(command, work);
        assertThat(result.status()).as("%s%n%s", command, result.err()).isZero();
        return result.out().strip();
    }

    private static Offer offerOf(Step step, HttpResponse<?> response, String body) throws IOException {
        assertThat(response.statusCode())
                .as("status of %s%n%s", step.command(), body)
                .isEqualTo(step.status());
        Offer offer = Answers.of(step.command(), body);
        String type = response.headers().firstValue("Content-Type").orElse("none");
        offer.add(step.command(), "Content-Type", List.of(type.split(";", 2)[0]));
        return offer;
    }

    private Offer beans(String heading, String node, Offer expected) throws IOException {
        String process =
                Files.readString(work.resolve("data/run/node-" + node + ".pid")).strip();
        return awaitNames(expected, () -> Beans.of(heading, process));
    }

    /** Asks until the answer has the expected names, some of which appear only after a node has measured them. */
    private static Offer awaitNames(Offer expected, Callable<Offer> question) {
        AtomicReference<Offer> seen = new AtomicReference<>(new Offer());
        try {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .pollInSameThread()
                    .until(() -> {
                        seen.set(question.call());
                        return !seen.get().isEmpty()
                                && expected.without(seen.get()).isEmpty();
                    });
        } catch (ConditionTimeoutException e) {
            assertThat(expected.without(seen.get()).lines()).as("lost names").isEmpty();
            throw e;
        }
        return seen.get();
    }

    /** Kills the nodes: their data is thrown away. */
    @Override
    public void close() throws IOException, InterruptedException {
        threads.shutdownNow();
        clients.close();
        if (Files.exists(work.resolve("twin/run"))) {
            build.bash("for node in 2 102; do twin-cluster kill $node; done", work);
        }
        if (Files.exists(work.resolve("data/run"))) {
            build.bash("for node in 1 2 3 101; do cluster kill $node; done", work);
        }
    }
}
