package io.tidemark.config;

import com.google.common.base.CharMatcher;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The keys that ask for a login, TLS, ACLs or a narrower address, and the values with which they do. A node does not
 * start if it would ignore such a request (U4.13).
 */
public final class Safeguards {
    static final String CLIENT_AUTH = "ssl.client.auth";
    static final String PROTOCOLS = "listener.security.protocol.map";
    static final String CONTROLLER_MECHANISM = "sasl.mechanism.controller.protocol";
    static final String TOKEN_SECRET = "delegation.token.secret.key";
    static final String PER_ADDRESS = "max.connections.per.ip";

    private static final Set<String> OFF =
            Set.of("", "false", "no", "off", "0", "none", "null", "disabled", "plaintext");
    private static final Set<String> EVERYWHERE = Set.of("", "0.0.0.0", "::", "[::]", "*");
    private static final Pattern SECURED = Pattern.compile("ssl|sasl|tls");
    private static final Pattern ONE_HOST = Pattern.compile("://(?!(0\\.0\\.0\\.0|\\[::])?:\\d)");
    private static final Pattern ONLY_LOOPBACK = Pattern.compile("([^,]+://(localhost|127[\\d.]+|\\[::1]):\\d+,?)+");
    /** An entry such as SSL:SSL only repeats the default. */
    private static final Pattern SECURED_NAME = Pattern.compile("(^|,)\\s*+(?!(\\w+):\\2\\b)[^,:]+:\\s*(ssl|sasl)");

    /** The tests receive the value in lower case and without quotes. */
    private static final Map<String, Predicate<String>> ASKS = new LinkedHashMap<>();

    static {
        add(SECURED.asPredicate().or(ONE_HOST.asPredicate()), "listeners");
        add(
                SECURED.asPredicate(),
                "advertised.listeners",
                "inter.broker.listener.name",
                "security.inter.broker.protocol");
        add(SECURED_NAME.asPredicate(), PROTOCOLS);
        add(value -> !EVERYWHERE.contains(value), ConsoleConfig.HOST, "health.host");
        add("-1"::equals, ConsoleConfig.PORT, "health.port");
        add("0"::equals, PER_ADDRESS);
        add(value -> value.matches(".*:\\s*0\\s*(,.*)?"), PER_ADDRESS + ".overrides");
        add(value -> !value.isEmpty() && !value.equals("true"), SecurityConfig.EVERYONE);
        // Lists of all keys with their defaults have GSSAPI.
        add(
                value -> isOn(value) && !value.equals("gssapi"),
                "sasl.enabled.mechanisms",
                "sasl.mechanism.inter.broker.protocol",
                CONTROLLER_MECHANISM);
        add(
                Safeguards::isOn,
                SecurityConfig.AUTHORIZER,
                SecurityConfig.SUPER_USERS,
                SecurityConfig.STRICT,
                CLIENT_AUTH,
                "ssl.keystore.location",
                "ssl.keystore.key",
                "ssl.keystore.certificate.chain",
                "ssl.truststore.location",
                "ssl.truststore.certificates",
                "ssl.engine.factory.class",
                "sasl.jaas.config",
                "sasl.kerberos.service.name",
                "sasl.oauthbearer.jwks.endpoint.url",
                "sasl.oauthbearer.expected.audience",
                "sasl.oauthbearer.expected.issuer",
                "sasl.server.callback.handler.class",
                TOKEN_SECRET,
                HealthConfig.SSL,
                HealthConfig.TOKEN_FILE,
                "console.listener",
                "console.read.only");
    }

    private Safeguards() {}

    private static void add(Predicate<String> asks, String... keys) {
        Stream.of(keys).forEach(key -> ASKS.put(key, asks));
    }

    /** True if the key asks for protection with this value. It may have a listener and a mechanism in front. */
    public static boolean asks(String key, String value) {
        return ASKS.getOrDefault(general(key), any -> false).test(bare(value));
    }

    /** True if a value from elsewhere asks for protection that the node's own value of the key may lack. */
    public static boolean isUnmet(String key, String asked, String own) {
        boolean onlyAnAddress =
                key.equals("listeners") && !SECURED.matcher(bare(asked)).find();
        return asks(key, asked)
                && !asked.equals(own)
                && !(onlyAnAddress && ONLY_LOOPBACK.matcher(own).matches());
    }

    /** True if only a server has this key. Stores and JAAS configurations also stand in the settings of clients. */
    public static boolean isOfServers(String key) {
        return ASKS.containsKey(general(key))
                && !key.matches("ssl\\.(key|trust)store\\..*|sasl\\.(jaas|kerberos)\\..*");
    }

    /** Returns the key without a listener and a mechanism in front. */
    static String general(String key) {
        return SecurityKeys.find(key).map(Key::name).orElseGet(() -> ListenerKeys.general(key));
    }

    static Set<String> names() {
        return ASKS.keySet();
    }

    /** Returns the key that another spelling, a prefix or a few slips have turned into these words. */
    static Optional<String> meant(String dotted) {
        Optional<String> atTheEnd = names().stream()
                .filter(key -> ("." + dotted).endsWith("." + key) || dotted.equals(key + ".file"))
                .max(Comparator.comparingInt(String::length));
        String general = ListenerKeys.general(dotted.replaceFirst("^kafka\\.(cfg\\.)?", ""));
        return atTheEnd.or(() -> names().stream()
                .filter(key -> Typos.distance(general, key) <= Math.min(4, key.length() / 4))
                .min(Comparator.comparingInt(key -> Typos.distance(general, key))));
    }

    /** Returns the words of a name in lower case and joined by dots, however the name separates them. */
    public static String dotted(String name) {
        return CharMatcher.is('.')
                .trimFrom(name.replaceAll("(?<=[a-z])(?=[A-Z])", ".")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9]+", "."));
    }

    /** Returns the value in lower case and without quotes. */
    static String bare(String value) {
        return CharMatcher.anyOf("\"' ").trimFrom(value).toLowerCase(Locale.ROOT);
    }

    /** False for an empty value, and for one such as "false" or "none". */
    public static boolean isOn(String value) {
        return !OFF.contains(bare(value));
    }

    /** True if the host stands for every interface. */
    public static boolean isEverywhere(String host) {
        return EVERYWHERE.contains(host);
    }
}
