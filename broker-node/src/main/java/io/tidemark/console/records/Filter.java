package io.tidemark.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.model.codec.Json;
import java.util.Arrays;

/**
 * The criteria of a record search in the console, which {@link RecordStream} applies. A record must meet all that are
 * not null.
 *
 * @param key equals the whole key, or its JSON
 * @param contains is found in the key, the value, their JSON or a header
 */
public record Filter(byte[] key, byte[] headerName, byte[] headerValue, byte[] contains) {
    public static final Filter NONE = new Filter(null, null, null, null);

    /** @param header NAME or NAME=VALUE */
    public static Filter of(String key, String header, String contains) {
        String[] parts = header == null ? new String[2] : Arrays.copyOf(header.split("=", 2), 2);
        return new Filter(bytes(key), bytes(parts[0]), bytes(parts[1]), bytes(contains));
    }

    /** True if this JSON of a decoded key is the wanted key. A string needs no quotes. */
    boolean isKey(String json) {
        String wanted = new String(key, UTF_8);
        return json != null && (json.equals(wanted) || json.equals(Json.of(wanted)));
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }
}
