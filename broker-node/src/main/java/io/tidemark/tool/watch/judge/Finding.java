package io.tidemark.tool.watch.judge;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A mistake of an application.
 *
 * @param subject the client, group, topic or program
 * @param seen what was seen, as a sentence without a full stop that names the subject
 */
public record Finding(Kind kind, String subject, String seen, String remedy) {
    /** docs/reference/drill-applications.md explains each. */
    public enum Kind {
        ACKS,
        IDEMPOTENCE,
        RESENT,
        REFUSED,
        LOST,
        WAITED,
        SKIPPED,
        BEHIND,
        OPEN_TRANSACTION,
        PROGRAM,
        CHECK,
        UNSEEN;

        @JsonValue
        public String key() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Returns a kind that a user may accept. Throws IllegalArgumentException for any other text. */
        public static Kind allowable(String key) {
            List<Kind> allowable = List.copyOf(EnumSet.range(ACKS, PROGRAM));
            return allowable.stream()
                    .filter(kind -> kind.key().equals(key))
                    .findFirst()
                    .orElseThrow(() ->
                            new IllegalArgumentException("the finding '" + key + "' cannot be allowed; choose from "
                                    + allowable.stream().map(Kind::key).collect(Collectors.joining(", "))));
        }
    }

    public String words() {
        return seen + ": " + remedy;
    }
}
