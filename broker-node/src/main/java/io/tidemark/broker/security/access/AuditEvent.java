package io.tidemark.broker.security.access;

import com.google.common.base.Ascii;
import io.tidemark.model.codec.Json;
import java.net.InetAddress;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * One line of the {@link AuditLog}, without its time. Clients choose most of the texts, so these are cut.
 *
 * @param action the name of an API, or "Login"
 * @param resource such as "topic:orders"
 * @param detail the operation, or what a change asks for; never a secret
 * @param outcome {@link #OK}, {@link #DENIED}, the names of Kafka's errors, or "none" if nothing was asked for
 */
public record AuditEvent(Kind kind, Who who, String action, String resource, String detail, String outcome) {
    public static final String OK = "ok";
    public static final String DENIED = "denied";

    private static final int LONGEST_NAME = 300;
    private static final int LONGEST_DETAIL = 2_000;

    /** Each kind has room of its own in the log, so that a flood of one hides no other. */
    public enum Kind {
        LOGIN,
        FAILED_LOGIN,
        REFUSAL,
        ACCESS,
        CHANGE,
        /** A commit without a member of the group. Tools move a group so, but some applications commit so all the time. */
        OFFSETS
    }

    /** The sender of a request; null stands for what is not known. */
    public record Who(String principal, String address, String client) {
        public Who {
            principal = cut(principal, LONGEST_NAME);
            client = cut(client, LONGEST_NAME);
        }

        /** The principal of a plug-in may print more than its name, such as a token, so only the name is taken. */
        public static Who of(KafkaPrincipal principal, InetAddress address, String client) {
            return new Who(
                    principal == null ? null : principal.getPrincipalType() + ":" + principal.getName(),
                    address.getHostAddress(),
                    client);
        }
    }

    public AuditEvent {
        resource = cut(resource, LONGEST_NAME);
        detail = cut(detail, LONGEST_DETAIL);
    }

    /** A change of which no part can have been made is a refusal. */
    public static AuditEvent ofChange(
            Kind kind, Who who, String action, String resource, String detail, Set<Errors> errors) {
        boolean made = errors.contains(Errors.NONE) || errors.contains(Errors.REQUEST_TIMED_OUT);
        String outcome = errors.stream()
                .sorted()
                .map(error -> error == Errors.NONE ? OK : error.name())
                .collect(Collectors.joining(","));
        return new AuditEvent(
                made ? kind : Kind.REFUSAL, who, action, resource, detail, errors.isEmpty() ? "none" : outcome);
    }

    private static String cut(String text, int longest) {
        return text == null ? null : Ascii.truncate(text, longest, "...");
    }

    /** Returns JSON in printable ASCII, so that no reader can take a part of it for another line. */
    String line(int broker) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("time", Instant.ofEpochMilli(System.currentTimeMillis()).toString());
        fields.put("broker", broker);
        fields.put("kind", Ascii.toLowerCase(kind.name()));
        fields.put("principal", who.principal);
        fields.put("address", who.address);
        fields.put("client", who.client);
        fields.put("action", action);
        fields.put("resource", resource);
        fields.put("detail", detail);
        fields.put("outcome", outcome);
        StringBuilder line = new StringBuilder();
        Json.of(fields).chars().forEach(c -> {
            if (c <= '~') {
                line.append((char) c);
            } else {
                line.append("\\u").append(HexFormat.of().toHexDigits((char) c));
            }
        });
        return line.toString();
    }
}
