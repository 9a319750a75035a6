package io.tidemark.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * A complete HTTP response of the console: JSON, a static file or a download. {@link Site} writes it.
 *
 * @param type the Content-Type
 * @param headers add to or replace those that every response has
 */
public record Response(int status, String type, byte[] body, Map<String, String> headers) {
    static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private record Failure(String error) {}

    public static Response json(int status, Object value) {
        try {
            // The writer of bytes would fail on half a surrogate pair in a user's text.
            return new Response(
                    status, "application/json", JSON.writeValueAsString(value).getBytes(UTF_8), Map.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Response of(Refusal refusal) {
        return json(refusal.status(), new Failure(refusal.getMessage()));
    }

    /** @param name has only the characters of a topic's name */
    public static Response download(String name, byte[] content) {
        return new Response(
                200,
                "application/octet-stream",
                content,
                Map.of("Content-Disposition", "attachment; filename=\"" + name + "\""));
    }
}
