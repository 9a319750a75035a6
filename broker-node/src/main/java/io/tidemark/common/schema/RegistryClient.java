package io.tidemark.common.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.common.json.Mappers;
import io.tidemark.config.SchemaRegistryConfig;
import io.tidemark.tls.Certificates;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends GET requests to the configured addresses of a schema registry, and to no other. Not thread-safe. */
final class RegistryClient {
    /** A schema of 1 MB grows when its quotes are escaped. */
    private static final int MOST_ANSWER_BYTES = 2 << 20;

    /** Loads with this class, so that the time for it does not count against the deadline of a lookup. */
    private static final ObjectMapper JSON = Mappers.strict();

    /** After these statuses the next address is asked, as by Confluent's clients. */
    private static final Set<Integer> PASSING = Set.of(408, 429, 500, 502, 503, 504);

    /** An address has answered with one of {@link #PASSING}. */
    private static final class Unavailable extends IOException {
        private static final long serialVersionUID = 1L;

        Unavailable(String message) {
            super(message);
        }
    }

    private final SchemaRegistryConfig config;
    private final HttpClient http;

    /** The addresses, beginning with the one that has answered last. */
    private final List<String> urls;

    RegistryClient(SchemaRegistryConfig config) {
        this.config = config;
        this.urls = new ArrayList<>(config.urls());
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).followRedirects(HttpClient.Redirect.NEVER);
        if (!config.tls().isEmpty()) {
            try (Certificates certificates = Certificates.open("the schema registry", config.tls())) {
                builder.sslContext(certificates.context());
            }
        }
        this.http = builder.build();
    }

    /**
     * Returns nothing if the registry does not have it. Throws IOException if no address answers before the deadline,
     * and Undecodable for any other answer without a schema.
     */
    Optional<JsonNode> get(String path, long deadlineNanos) throws IOException {
        Unavailable answered = null;
        for (int left = urls.size(); ; left--) {
            try {
                return ask(URI.create(urls.get(0) + path), (deadlineNanos - System.nanoTime()) / left);
            } catch (IOException e) {
                Collections.rotate(urls, -1);
                answered = e instanceof Unavailable status ? status : answered;
                if (left == 1 && answered != null) {
                    // Such a status may concern this schema alone, so the registry does not count as silent.
                    throw new Undecodable(answered.getMessage());
                } else if (left == 1) {
                    throw e;
                }
            }
        }
    }

    private Optional<JsonNode> ask(URI address, long nanos) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(address);
        if (!config.userInfo().isEmpty()) {
            request.header(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(config.userInfo().getBytes(StandardCharsets.UTF_8)));
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        CompletableFuture<Void> tooLarge = new CompletableFuture<>();
        CompletableFuture<HttpResponse<Void>> answer =
                http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> {
                    if (body.size() > MOST_ANSWER_BYTES) {
                        tooLarge.complete(null);
                    } else {
                        chunk.ifPresent(body::writeBytes);
                    }
                }));
        try {
            CompletableFuture.anyOf(answer, tooLarge).get(nanos, TimeUnit.NANOSECONDS);
            Undecodable.unless(!tooLarge.isDone(), SchemaRegistry.TOO_LARGE);
            int status = answer.get().statusCode();
            String unusual = "the registry answers with the status " + status;
            if (status == 404) {
                return Optional.empty();
            } else if (PASSING.contains(status)) {
                throw new Unavailable(unusual);
            }
            Undecodable.unless(
                    status != 401 && status != 403,
                    "the registry refuses access; check " + SchemaRegistryConfig.USER_INFO);
            Undecodable.unless(status == 200, unusual);
            return Optional.of(JSON.readTree(body.toByteArray()));
        } catch (JsonProcessingException e) {
            throw new IOException("its answer is no JSON", e);
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() instanceof ConnectException
                            ? "no connection"
                            : e.getCause().getMessage(),
                    e);
        } catch (TimeoutException e) {
            throw new IOException("timed out", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            answer.cancel(true);
        }
    }
}
