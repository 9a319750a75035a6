package io.tidemark.tool.secure;

import io.tidemark.common.client.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/** Waits for the answers of a cluster, and for changes to reach its nodes. */
final class Requests {
    private static final int TIMEOUT_MS = 20_000;
    private static final Duration PAUSE = Duration.ofMillis(250);

    private Requests() {}

    static Admin admin(Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("client.id", "cluster.sh");
        all.put("request.timeout.ms", TIMEOUT_MS / 2);
        all.put("default.api.timeout.ms", TIMEOUT_MS);
        return Admin.create(all);
    }

    /** Returns the answer, or throws the client's exception itself. */
    static <T> T answer(Future<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException refusal ? refusal : new KafkaException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SecureException("interrupted", e);
        }
    }

    /** Repeats a check until it finds no problem; throws SecureException with the last problem if time runs out. */
    static void await(Duration limit, Supplier<Optional<String>> check) throws IOException {
        Optional<String> problem =
                Retry.within(limit.toMillis(), waitedMs -> pause(PAUSE)).poll(check::get, Optional::isEmpty);
        if (problem.isPresent()) {
            throw new SecureException("after " + limit.toSeconds() + " s, " + problem.get());
        }
    }

    static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SecureException("interrupted", e);
        }
    }
}
