package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.broker.TestSoftware;
import io.tidemark.quorum.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** A Prometheus that scrapes nodes on this machine and evaluates alerts, each second. */
public final class Prometheus implements AutoCloseable {
    private static final String FIRING = "ALERTS{alertstate=\"firing\"}";

    private final Process process;
    private final String address;
    private final HttpClient client = HttpClient.newHttpClient();

    private Prometheus(Process process, String address) {
        this.process = process;
        this.address = address;
    }

    /** @param targets ports of the nodes, which are the job "tidemark" */
    public static Prometheus start(Path folder, List<Integer> targets, List<Path> rules)
            throws IOException, InterruptedException {
        return start(folder, "/metrics", targets, rules);
    }

    /** @param page the path that is scraped */
    public static Prometheus start(Path folder, String page, List<Integer> targets, List<Path> rules)
            throws IOException, InterruptedException {
        String config = """
                global: {scrape_interval: 2s, scrape_timeout: 2s, evaluation_interval: 1s}
                rule_files: [%s]
                scrape_configs: [{job_name: tidemark, metrics_path: %s, static_configs: [{targets: [%s]}]}]
                """;
        Path file = Files.writeString(
                folder.resolve("prometheus.yml"),
                String.format(
                        config,
                        rules.stream().map(Path::toString).collect(Collectors.joining(", ")),
                        page,
                        targets.stream().map(port -> "'127.0.0.1:" + port + "'").collect(Collectors.joining(", "))));
        return start(file);
    }

    /** Starts with that configuration, and keeps its data beside it. */
    static Prometheus start(Path file) throws IOException, InterruptedException {
        String program = TestSoftware.PROMETHEUS.program("prometheus");
        Path folder = file.getParent();
        String address = "127.0.0.1:" + FreePorts.next();
        Path output = folder.resolve("prometheus.out");
        Process process = new ProcessBuilder(
                        program,
                        "--config.file=" + file,
                        "--storage.tsdb.path=" + folder.resolve("prometheus"),
                        "--web.listen-address=" + address)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        Prometheus prometheus = new Prometheus(process, address);
        Awaitility.await("Prometheus")
                .atMost(BrokerCluster.PATIENCE)
                .ignoreExceptions()
                .failFast(() -> assertThat(process.isAlive())
                        .as(Files.readString(output))
                        .isTrue())
                .until(() -> prometheus.get("/-/ready").statusCode() == 200);
        return prometheus;
    }

    /** Names of the alerts in the rule files. */
    Set<String> alerts() {
        Set<String> names = new TreeSet<>();
        json("/api/v1/rules")
                .findValues("rules")
                .forEach(rules ->
                        rules.forEach(rule -> names.add(rule.path("name").asText())));
        return names;
    }

    Set<String> firing() {
        return names(FIRING);
    }

    /** @param time how far back, such as 5s */
    Set<String> firedWithin(String time) {
        return names("max_over_time(" + FIRING + "[" + time + "])");
    }

    private Set<String> names(String query) {
        Set<String> names = new TreeSet<>();
        query(query)
                .forEach(series ->
                        names.add(series.path("metric").path("alertname").asText()));
        return names;
    }

    /** Waits until every target has answered that many scrapes. */
    void awaitScrapes(int count) {
        Awaitility.await("scrapes")
                .atMost(BrokerCluster.PATIENCE)
                .until(() -> query("min(sum_over_time(up[1h])) >= " + count).size() == 1);
    }

    public JsonNode query(String query) {
        return json("/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))
                .path("data")
                .path("result");
    }

    private JsonNode json(String path) {
        try {
            return new ObjectMapper().readTree(get(path).body());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                .timeout(Duration.ofSeconds(10))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
