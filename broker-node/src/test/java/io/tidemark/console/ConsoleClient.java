package io.tidemark.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.server.BrokerCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;

/** An HTTP client with which tests call the API of one broker's console, with or without a session token. */
public record ConsoleClient(HttpClient http, String address, String token) {
    private static final ObjectMapper JSON = new ObjectMapper();

    public record Answer(int status, HttpResponse<byte[]> raw) {
        String text() {
            return new String(raw.body(), UTF_8);
        }

        public JsonNode ok() throws IOException {
            assertThat(status).as("%s: %s", raw.uri(), text()).isEqualTo(200);
            return JSON.readTree(raw.body());
        }
    }

    public ConsoleClient(String address) {
        this(HttpClient.newHttpClient(), address, "");
    }

    /** @param body JSON with single quotes */
    public Answer call(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + "api/v1/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("X-Tidemark-Console", "1")
                .header("Authorization", "Bearer " + token)
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .timeout(BrokerCluster.PATIENCE)
                .build();
        HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
        return new Answer(response.statusCode(), response);
    }

    public JsonNode get(String path) throws IOException, InterruptedException {
        return call("GET", path, "").ok();
    }

    public int status(String path) throws IOException, InterruptedException {
        return call("GET", path, "").status();
    }

    /** Waits for figures that brokers measure now and then. */
    public void await(String path, ThrowingConsumer<JsonNode> expectation) {
        Awaitility.await(path).atMost(BrokerCluster.PATIENCE).untilAsserted(() -> expectation.accept(get(path)));
    }

    public ConsoleClient logIn(String credential) throws IOException, InterruptedException {
        return new ConsoleClient(
                http,
                address,
                call("POST", "login", credential).ok().path("token").asText());
    }

    /** Follows the cursor of a search to the end of the topic. */
    public List<JsonNode> records(String topic, String query) throws IOException, InterruptedException {
        List<JsonNode> records = new ArrayList<>();
        for (String cursor = ""; ; ) {
            JsonNode page = get("topics/" + topic + "/records?" + query + "&cursor=" + cursor);
            assertThat(page.path("problems")).isEmpty();
            page.path("records").forEach(records::add);
            if (page.path("left").asLong() == 0) {
                return records;
            }
            cursor = page.path("cursor").asText();
        }
    }
}
