package io.tidemark.node;

import io.tidemark.model.codec.Json;
import java.util.HashMap;
import java.util.Map;

/** Responds to GET requests for one path. */
public interface Page {
    /** @param query the decoded parameters; a repeated parameter has its last value */
    Answer answer(Map<String, String> query);

    /** @param headers further headers besides the content type */
    record Answer(int status, String contentType, String body, Map<String, String> headers) {
        public static Answer text(int status, String body) {
            return new Answer(status, "text/plain; charset=utf-8", body, Map.of());
        }

        public static Answer json(int status, Object body) {
            return new Answer(status, "application/json", Json.of(body) + "\n", Map.of());
        }

        public Answer with(String header, String value) {
            Map<String, String> all = new HashMap<>(headers);
            all.put(header, value);
            return new Answer(status, contentType, body, all);
        }
    }
}
