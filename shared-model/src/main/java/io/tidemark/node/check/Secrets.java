package io.tidemark.node.check;

import com.google.common.base.Ascii;
import io.tidemark.config.ConfigReader;
import io.tidemark.config.NodeConfig;
import io.tidemark.config.SavedText;
import io.tidemark.config.SecretKeys;
import io.tidemark.model.metadata.Secret;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes secrets from a text: the values that a node knows as secrets, and whatever looks like one. Tidemark logs no secret (U4.9),
 * but Java, a library or a plug-in may.
 */
public final class Secrets {
    /** Knows no value, and so removes only what looks like a secret. */
    public static final Secrets UNKNOWN = new Secrets();

    /** A shorter value would match too much other text. */
    private static final int SHORTEST = 4;

    private static final String QUOTED = "\"(?:[^\"\\\\\\n]|\\\\.)*+\"|'[^'\\n]*+'";
    private static final String VALUE = "(" + QUOTED + "|[^\\s;,\"']++)";

    /** An option of a login module that holds a password. */
    private static final Pattern OPTION =
            Pattern.compile("(?i)(?:password|secret|token|user_[^\\s=]*)\\s*=\\s*" + VALUE);

    /**
     * A form of secrets. Searching for a regular expression in megabytes of metrics would take seconds, so it is tried only
     * where its first characters stand.
     *
     * @param begin these characters in lower case
     * @param pattern has the secret as its only group, and is possessive, because clients choose parts of a log's text
     */
    private record Shape(String begin, Pattern pattern) {
        Shape(String begin, String pattern) {
            this(begin, Pattern.compile(pattern));
        }

        void mark(String text, String lowerCase, BitSet secret) {
            Matcher matcher = pattern.matcher(text).useTransparentBounds(true);
            for (int at = lowerCase.indexOf(begin); at >= 0; at = lowerCase.indexOf(begin, at + 1)) {
                if (matcher.region(at, text.length()).lookingAt()) {
                    secret.set(matcher.start(1), matcher.end(1));
                    at = matcher.end() - 1;
                }
            }
        }
    }

    private static final List<Shape> SHAPES = List.of(
            new Shape("://", SecretKeys.LOGIN_IN_URL),
            new Shape("passw", "(?i)(?:password|passwd)\"? ?[=:] ?" + VALUE),
            new Shape("secret", "(?i)(?:secret|secret[._]access[._]key)\"? ?[=:] ?" + VALUE),
            new Shape("token", "(?i)token(?:\" ?:| ?=) ?" + VALUE),
            new Shape("user_", "(?<=\\s)user_[^\\s=]++=(" + QUOTED + ")"),
            new Shape("authorization:", "(?i)authorization: ?(?:bearer|basic) (\\S++)"),
            new Shape("eyj", "(?<![\\w-])(eyJ[\\w-]{8,}+\\.[\\w-]++\\.[\\w-]*+)"),
            new Shape("private key", "(?s)PRIVATE KEY-----((?:(?!-----).){1,20000}+)-----END"),
            new Shape("private key", "PRIVATE KEY-----((?:\\s++[A-Za-z0-9+/=]{40,}+)++)"));

    private final Set<String> values = new HashSet<>();

    private Secrets() {}

    /** Collects the secrets of a node's file, of the files that it names, and of this process's variables and properties. */
    static Secrets ofNode(Path file) throws IOException {
        Secrets secrets = new Secrets();
        ConfigReader reader = ConfigReader.load(file);
        secrets.addSecretsOf(reader.all());
        // A plug-in's key may hold a secret under any name, but a short value or a number is none.
        reader.all().forEach((key, value) -> {
            if (SecretKeys.isOfPlugIn(key) && !value.matches(".{0,7}|\\d+")) {
                secrets.add(value);
            }
        });
        secrets.addSecretsOf(System.getenv());
        System.getProperties()
                .stringPropertyNames()
                .forEach(key -> secrets.addSecretsOf(Map.of(key, System.getProperty(key, ""))));
        NodeConfig node = NodeConfig.unchecked(reader);
        node.health().tokenFile().ifPresent(token -> secrets.add(textOf(token)));
        secrets.addOptionsOf(textOf(Path.of(System.getProperty("java.security.auth.login.config", ""))));
        File[] sources = node.broker()
                .map(broker ->
                        broker.mirrorSources().toFile().listFiles((folder, name) -> name.endsWith(".properties")))
                .orElse(new File[0]);
        for (File source : sources) {
            secrets.addSecretsOf(propertiesOf(source.toPath()));
        }
        return secrets;
    }

    /** A file that the node cannot read has given it no secret. */
    private static String textOf(Path file) {
        try {
            return new String(SavedText.bytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    private static Map<String, String> propertiesOf(Path file) {
        try {
            return SavedText.properties(file);
        } catch (IOException | IllegalArgumentException e) {
            return Map.of();
        }
    }

    private void addSecretsOf(Map<String, String> settings) {
        settings.forEach((key, value) -> {
            if (SecretKeys.holdsSecret(key)) {
                value.lines().forEach(this::add);
                addOptionsOf(value);
            }
            SecretKeys.LOGIN_IN_URL
                    .matcher(value)
                    .results()
                    .forEach(login -> add(login.group(1).replaceFirst("^[^:]*:", "")));
        });
    }

    private void addOptionsOf(String login) {
        OPTION.matcher(login).results().forEach(option -> {
            String value = option.group(1).replaceFirst("^([\"'])(.*)\\1$", "$2");
            add(value);
            add(value.replaceAll("\\\\(.)", "$1"));
        });
    }

    private void add(String value) {
        if (value.strip().length() >= SHORTEST) {
            values.add(value.strip());
        }
    }

    /** Finds all secrets before it replaces any, because a replacement could cut another secret in two. */
    public String removeFrom(String text) {
        BitSet secret = new BitSet();
        String lowerCase = Ascii.toLowerCase(text);
        SHAPES.forEach(shape -> shape.mark(text, lowerCase, secret));
        for (String value : values) {
            for (int at = text.indexOf(value); at >= 0; at = text.indexOf(value, at + 1)) {
                secret.set(at, at + value.length());
            }
        }
        StringBuilder clean = new StringBuilder();
        int copied = 0;
        for (int start = secret.nextSetBit(0); start >= 0; start = secret.nextSetBit(copied)) {
            clean.append(text, copied, start).append(Secret.HIDDEN);
            copied = secret.nextClearBit(start);
        }
        return clean.append(text, copied, text.length()).toString();
    }
}
