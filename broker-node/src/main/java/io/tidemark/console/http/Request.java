package io.tidemark.console.http;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.tidemark.model.metadata.Requester;
import io.tidemark.node.Amounts;
import java.io.IOException;
import java.net.InetAddress;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSession;

/**
 * One call of the console's API, copied out of Netty's buffers so that a worker thread can read it. A method that reads
 * a malformed value throws a {@link Refusal}.
 *
 * @param path the decoded segments behind {@code /api/v1/}
 * @param token of the user's session, or null
 */
public record Request(
        String method,
        List<String> path,
        Map<String, List<String>> query,
        byte[] body,
        String token,
        InetAddress address,
        Optional<SSLSession> tls) {
    /** An empty value counts as a missing one. */
    public String text(String name, String otherwise) {
        String value = query.getOrDefault(name, List.of("")).get(0);
        return value.isEmpty() ? otherwise : value;
    }

    public long number(String name, long otherwise, long most) {
        String text = text(name, null);
        return text == null ? otherwise : parse(name, text, most);
    }

    /** Reads numbers with commas between them. */
    public List<Long> numbers(String name, long most) {
        return Splitter.on(',')
                .omitEmptyStrings()
                .splitToStream(text(name, ""))
                .map(text -> parse(name, text, most))
                .toList();
    }

    /** Reads a segment of the path. */
    public long numberAt(int segment, String name, long most) {
        return parse(name, path.get(segment), most);
    }

    private static long parse(String name, String text, long most) {
        Long number = Longs.tryParse(Amounts.withoutCommas(text));
        if (number == null || number < 0 || number > most) {
            throw Refusal.badInput(name + " must be a number from 0 to " + most + ", not '" + text + "'");
        }
        return number;
    }

    /** The first choice is the default. */
    public String oneOf(String name, String... choices) {
        String text = text(name, choices[0]);
        if (!List.of(choices).contains(text)) {
            throw Refusal.badInput(name + " must be one of " + String.join(", ", choices) + ", not '" + text + "'");
        }
        return text;
    }

    /** The time zone of the browser, for times in sentences and in input; else that of the broker. */
    public ZoneId zone() {
        try {
            return ZoneId.of(text("zone", ZoneId.systemDefault().getId()));
        } catch (DateTimeException e) {
            return ZoneId.systemDefault();
        }
    }

    public <T> T json(Class<T> type) {
        try {
            T value = Response.JSON.readValue(body, type);
            if (value != null) {
                return value;
            }
        } catch (IOException e) {
            // Jackson's message would repeat the body, which may hold a password.
        }
        throw Refusal.badInput("the body must be a JSON object with these fields: "
                + Arrays.stream(type.getRecordComponents())
                        .map(field -> field.getName() + " (" + field.getType().getSimpleName() + ")")
                        .collect(Collectors.joining(", ")));
    }

    /** Omits the token and the body. */
    @Override
    public String toString() {
        return method + " " + Requester.printable(String.join("/", path));
    }
}
