package io.tidemark.tls;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * The role and the name that a certificate of the nodes' issuer gives its holder (U4.1).
 *
 * @param name the node id of a controller or a broker, an operator's name, or a principal
 */
public record NodeName(Role role, String name) {
    private static final Pattern FORM =
            Pattern.compile("(controller|broker)-(0|[1-9]\\d{0,9})|operator-(\\w[\\w.@-]{0,99})");
    private static final String COMMON_NAME = "CN=";

    /** The roles that a certificate can name. */
    public enum Role {
        CONTROLLER,
        BROKER,
        OPERATOR,
        /** No certificate names this role. A principal has it by its rights, and may act as every node (U4.12). */
        ANY_NODE
    }

    /** Parses controller-N, broker-N or operator-NAME; empty for any other text. */
    public static Optional<NodeName> parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return Optional.empty();
        }
        if (form.group(3) != null) {
            return Optional.of(new NodeName(Role.OPERATOR, form.group(3)));
        }
        return Long.parseLong(form.group(2)) > Integer.MAX_VALUE
                ? Optional.empty()
                : Optional.of(new NodeName(Role.valueOf(form.group(1).toUpperCase(Locale.ROOT)), form.group(2)));
    }

    /**
     * Returns the name in a certificate's subject; empty if the subject names no role. The caller must have verified
     * the certificate.
     *
     * @param mappingRules {@code ssl.principal.mapping.rules}, or null. A subject that is only a common name, such as
     *     CN=broker-3, needs no rule.
     */
    public static Optional<NodeName> of(X509Certificate certificate, String mappingRules) {
        String subject = certificate.getSubjectX500Principal().getName();
        try {
            String mapped = SslPrincipalMapper.fromRules(mappingRules).getName(subject);
            boolean bare = mapped.equals(subject) && subject.startsWith(COMMON_NAME);
            return parse(bare ? subject.substring(COMMON_NAME.length()) : mapped);
        } catch (IOException noRuleFits) {
            return Optional.empty();
        }
    }

    /** Returns the node id; -1 for an operator and for a principal. */
    public int id() {
        return role == Role.OPERATOR || role == Role.ANY_NODE ? -1 : Integer.parseInt(name);
    }

    @Override
    public String toString() {
        return role == Role.ANY_NODE ? name : role.name().toLowerCase(Locale.ROOT) + "-" + name;
    }
}
