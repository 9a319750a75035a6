package io.tidemark.tls;

import io.tidemark.config.ConfigException;
import io.tidemark.config.References;
import io.tidemark.config.SavedText;
import io.tidemark.config.SecurityConfig;
import io.tidemark.config.SecurityKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds the secrets of a node or a tool that other users can read (U4.10). */
public final class SecretProperties {
    /** Kafka hides these values too, but certificates are public. */
    private static final Pattern PUBLIC =
            Pattern.compile(".*ssl\\.(keystore\\.certificate\\.chain|truststore\\.certificates)");

    /** An option of a login module that has a password as its value. */
    private static final Pattern JAAS_SECRET =
            Pattern.compile("(?i)(password|secret|user_[^\\s=]*)\\s*=\\s*[\"']?[^\"'\\s;]");

    private SecretProperties() {}

    /**
     * Returns the values of a tool's file as they are written, with their references. Throws ConfigException with the cure
     * if the file is strict and exposes a secret.
     */
    public static Map<String, String> check(Path file) {
        try {
            Map<String, String> values = SavedText.withHome(SavedText.properties(file));
            Optional<String> open = inClear(file, values);
            if (open.isPresent() && SecurityConfig.isStrict(values)) {
                throw new ConfigException(file.toString(), List.of(open.get()));
            }
            return values;
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(file.toString(), List.of("cannot be read: " + e));
        }
    }

    /** Returns a warning for each file of a node that exposes a secret now: its own, a key store, or its JAAS file. */
    public static List<String> exposed(Path file, SecurityConfig security) {
        List<String> warnings = new ArrayList<>();
        if (security.equals(SecurityConfig.NONE)) {
            return warnings;
        }
        addFinding(warnings, () -> inClear(file, SavedText.properties(file)));
        new TreeMap<>(security.values()).forEach((key, value) -> {
            if (key.endsWith(KeyMaterial.KEY_STORE) && !value.isEmpty()) {
                addFinding(
                        warnings,
                        () -> SecretFile.problem(MountedSecret.keyFile(value)).map(open -> key + ": " + open));
            }
        });
        String jaas = System.getProperty("java.security.auth.login.config");
        if (jaas != null) {
            addFinding(
                    warnings,
                    () -> JAAS_SECRET.matcher(SavedText.ascii(Path.of(jaas))).find()
                            ? SecretFile.problem(Path.of(jaas))
                            : Optional.empty());
        }
        return warnings;
    }

    private interface Look {
        Optional<String> problem() throws IOException;
    }

    private static void addFinding(List<String> warnings, Look look) {
        try {
            look.problem().ifPresent(warnings::add);
        } catch (IOException | IllegalArgumentException unreadable) {
            // The part of the node that needs the file reports that.
        }
    }

    private static Optional<String> inClear(Path file, Map<String, String> values) throws IOException {
        List<String> secrets = values.keySet().stream()
                .filter(key -> isSecret(key, values.get(key)))
                .toList();
        return secrets.isEmpty()
                ? Optional.empty()
                : SecretFile.problem(file).map(open -> String.join(", ", secrets) + ": " + open);
    }

    private static boolean isSecret(String key, String value) {
        if (!SecurityKeys.isSecret(key) || PUBLIC.matcher(key).matches()) {
            return false;
        }
        String clear = References.REFERENCE.matcher(value).replaceAll("");
        return key.endsWith("sasl.jaas.config") ? JAAS_SECRET.matcher(clear).find() : !clear.isEmpty();
    }
}
