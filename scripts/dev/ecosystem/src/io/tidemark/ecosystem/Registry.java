package io.tidemark.ecosystem;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Runs Apicurio Registry with its data in the cluster. Schemas must keep their ids while a leader and the registry are
 * killed, and the console must decode the records of Confluent's serializers with them.
 */
final class Registry implements Program {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String url = System.getenv("REGISTRY_URL");

    /** Holds serialize.js, and in target the downloads. */
    private final Path home = Path.of(System.getenv("REGISTRY_HOME"));

    @Override
    public void run(Cluster cluster, Path work, Results results) throws Exception {
        finish(new ProcessBuilder("tar", "-xzf", home + "/target/lib/apicurio-registry-app-all.tar.gz", "-C", "" + work));
        Process registry = start(cluster, work);
        JsonNode recorded = serialize();

        FutureTask<Void> fault = new FutureTask<>(() -> {
            cluster.killLeader("kafkasql-journal");
            return null;
        });
        new Thread(fault).start();
        List<JsonNode> ids = new ArrayList<>();
        while (!fault.isDone()) {
            String schema = "{\"type\":\"fixed\",\"name\":\"F\",\"size\":" + (ids.size() + 1) + "}";
            String body = JSON.writeValueAsString(Map.of("schema", schema));
            ids.add(ask(url + "/subjects/s" + ids.size() + "/versions", body).required("id"));
        }
        fault.get();
        registry.destroyForcibly().waitFor();
        start(cluster, work);
        for (int i = 0; i < ids.size(); i++) {
            if (!ids.get(i).equals(ask(url + "/subjects/s" + i + "/versions/1", null).get("id"))) {
                throw new AssertionError("the subject s" + i + " has lost its id " + ids.get(i));
            }
        }
        results.held("schemas keep their ids while a leader and the registry are killed", ids.size() + " schemas");

        checkConsole(cluster, recorded);
        results.held("the console decodes the records of Confluent's serializers", "Avro, Protobuf and JSON");
    }

    private Process start(Cluster cluster, Path work) throws IOException {
        Process registry = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dapicurio.storage.kind=kafkasql",
                        "-Dapicurio.kafkasql.bootstrap.servers=" + cluster.bootstrap(),
                        "-Dquarkus.otel.sdk.disabled=true",
                        "-Dquarkus.http.host=127.0.0.1",
                        "-Dquarkus.http.port=" + URI.create(url).getPort(),
                        "-Dquarkus.management.host=127.0.0.1",
                        "-Dquarkus.management.port=0",
                        "-jar",
                        "quarkus-run.jar")
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(work.resolve("apicurio.log").toFile()))
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(registry::destroyForcibly));
        ask(url + "/subjects", null);
        return registry;
    }

    /** Writes target/recorded.json, of which the tests of io.tidemark.common.schema have a copy. */
    private JsonNode serialize() throws Exception {
        Path target = home.resolve("target");
        for (String file : List.of("package.json", "serialize.js")) {
            Files.copy(home.resolve(file), target.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
        finish(new ProcessBuilder("npm", "install", "--silent", "--no-audit", "--ignore-scripts", "--prefix", "" + target));
        Path recorded = target.resolve("recorded.json");
        finish(new ProcessBuilder("node", target + "/serialize.js", url).redirectOutput(recorded.toFile()));
        return JSON.readTree(recorded.toFile());
    }

    private void checkConsole(Cluster cluster, JsonNode recorded) throws Exception {
        cluster.create("orders", 1);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (JsonNode value : recorded.get("records")) {
                producer.send(new ProducerRecord<>("orders", value.binaryValue())).get();
            }
        }
        URI broker = URI.create("//" + cluster.bootstrap().split(",")[0]);
        String search = "http://%s:%d/api/v1/topics/orders/records?contains=4711"
                .formatted(broker.getHost(), broker.getPort() + 4_000);
        JsonNode order = recorded.get("json");
        // A registry that has just started may need more than the console's 2 s.
        await("the decoded orders")
                .atMost(Cluster.PATIENCE)
                .until(() -> ask(search, null), page -> page.findValues("json").equals(List.of(order, order, order)));
    }

    /** Repeats a GET, or a POST of the body, until it succeeds. */
    private JsonNode ask(String address, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address))
                .headers("Content-Type", "application/json", "X-Tidemark-Console", "1");
        if (body != null) {
            request.POST(HttpRequest.BodyPublishers.ofString(body));
        }
        return await(address).atMost(Cluster.PATIENCE).ignoreExceptions().until(
                () -> {
                    HttpResponse<String> answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
                    return answer.statusCode() == 200 ? JSON.readTree(answer.body()) : null;
                },
                Objects::nonNull);
    }

    private static void finish(ProcessBuilder command) throws IOException, InterruptedException {
        if (command.redirectError(ProcessBuilder.Redirect.INHERIT).start().waitFor() != 0) {
            throw new IOException(String.join(" ", command.command()) + " failed");
        }
    }
}
