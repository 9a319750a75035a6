package io.tidemark.console.cluster;

import com.google.common.base.Strings;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.tidemark.console.http.Refusal;
import io.tidemark.model.MonoTime;
import io.tidemark.node.MonoClock;
import java.io.IOException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Sends Kafka requests to any broker under the principal of a console user, so that ACLs and quotas apply as to a
 * client. A failure becomes a {@link Refusal} with an HTTP status. Calls block the console's worker. Thread-safe.
 */
public final class KafkaCalls {
    /** The time that a request gives a broker for a change. */
    public static final int CHANGE_MS = 8_000;

    private static final long READ_MS = 2_000;

    private record Client(KafkaPrincipal principal, int broker) {}

    private final Backend backend;

    /** A broker cannot mute a user without a connection, so the console keeps the pause that a quota asks for. */
    private final Cache<Client, MonoTime> mutedUntil =
            CacheBuilder.newBuilder().maximumSize(10_000).build();

    public KafkaCalls(Backend backend) {
        this.backend = backend;
    }

    /** The broker for requests that any broker serves. */
    public int here() {
        return backend.brokerId();
    }

    /** Throws a Refusal if there is no response. */
    public <R> R read(User user, int broker, AbstractRequest request, Class<R> type) {
        try {
            return type.cast(call(user, broker, request, READ_MS).data());
        } catch (IOException e) {
            throw Refusal.unavailable(e.getMessage());
        }
    }

    /** Like {@link #read}, with a longer timeout. */
    public <R> R change(User user, int broker, AbstractRequest request, Class<R> type) {
        return change(user, broker, request, type, "; the change may still take effect");
    }

    /** @param doubt ends the message if there is no response */
    public <R> R change(User user, int broker, AbstractRequest request, Class<R> type, String doubt) {
        try {
            return type.cast(call(user, broker, request, CHANGE_MS + READ_MS).data());
        } catch (IOException e) {
            throw Refusal.unavailable(e.getMessage() + doubt);
        }
    }

    private AbstractResponse call(User user, int broker, AbstractRequest request, long patienceMs) throws IOException {
        Client client = new Client(user.caller().principal(), broker);
        MonoTime until = mutedUntil.getIfPresent(client);
        long leftMs = until == null ? 0 : until.since(MonoClock.SYSTEM.now());
        if (leftMs > 0) {
            user.pauses(leftMs);
            throw new Refusal(
                    429,
                    client.principal() + " has used up a quota on broker " + broker + "; try again in "
                            + (leftMs / 1_000 + 1) + " s");
        }
        AbstractResponse response =
                backend.requests().send(broker, user.caller(), request).await(patienceMs);
        if (response.throttleTimeMs() > 0) {
            mutedUntil.put(client, MonoClock.SYSTEM.now().plus(response.throttleTimeMs()));
        }
        return response;
    }

    /**
     * Throws a Refusal unless the code is 0.
     *
     * @param deed the attempted action, as it follows the word cannot in the message
     * @param message the response's error message; may be null
     */
    public static void check(String deed, short code, String message) {
        check(deed, "an ACL for that", code, message);
    }

    /** @param right that the request needs, as it follows the word needs in the message */
    public static void check(String deed, String right, short code, String message) {
        Errors error = Errors.forCode(code);
        if (error.exception() instanceof AuthorizationException) {
            throw new Refusal(403, "cannot " + deed + ": this user needs " + right);
        }
        int status = switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, GROUP_ID_NOT_FOUND -> 404;
            case TOPIC_ALREADY_EXISTS -> 409;
            case THROTTLING_QUOTA_EXCEEDED -> 429;
            default -> error.exception() instanceof RetriableException ? 503 : 400;
        };
        if (error != Errors.NONE) {
            throw new Refusal(
                    status, "cannot " + deed + ": " + (Strings.isNullOrEmpty(message) ? words(error) : message));
        }
    }

    /** Kafka's own sentences for the errors of an outage do not name its cause. */
    public static String words(Errors error) {
        return switch (error) {
            case OFFSET_NOT_AVAILABLE -> "the new leader tells no end offset until enough replicas are in sync";
            case NOT_LEADER_OR_FOLLOWER -> "the leader has changed, or cannot confirm that it still leads";
            case COORDINATOR_NOT_AVAILABLE ->
                "the coordinator cannot store offsets until enough of its replicas are in sync";
            default -> error.message();
        };
    }
}
