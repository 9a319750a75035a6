package io.tidemark.tool.apply;

import com.google.common.base.CharMatcher;
import io.tidemark.config.SavedText;
import io.tidemark.tool.apply.Definitions.SecretKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Finds the passwords that the files name: in a Secret among the documents, else in a variable, else in a file. */
public final class Passwords {
    private final Map<String, String> byUser = new HashMap<>();
    private final Map<String, String> missing = new TreeMap<>();

    /** @param folder has a file NAME/KEY for each value, as Kubernetes mounts Secrets; null for none */
    public Passwords(Documents documents, UnaryOperator<String> variables, Path folder) throws IOException {
        for (Definitions.User user : documents.definitions().users().values()) {
            SecretKey key = user.password();
            if (key == null) {
                continue;
            }
            Optional<String> found =
                    documents.secret(key).or(() -> Optional.ofNullable(variables.apply(variable(key))));
            Path file = folder == null ? null : folder.resolve(key.name()).resolve(key.key());
            if (found.isEmpty()
                    && file != null
                    && file.normalize().startsWith(folder.normalize())
                    && Files.exists(file)) {
                found = Optional.of(SavedText.read(file));
            }
            if (found.isPresent()) {
                byUser.put(user.name(), checked(user, found.get()));
            } else if (!key.optional()) {
                missing.put(
                        user.name(), user.place() + ": the password of " + user.name() + " is missing; " + remedy(key));
            }
        }
    }

    private static String variable(SecretKey key) {
        return ("SECRET_" + key.name() + "_" + key.key())
                .toUpperCase(Locale.ROOT)
                .replaceAll("[^A-Z0-9]", "_");
    }

    /** Says how to give a password. */
    public static String remedy(SecretKey key) {
        return "set " + variable(key) + ", add the Secret " + key.name() + " with the key " + key.key()
                + " to the documents, or give --secrets DIR with a file DIR/" + key.name() + "/" + key.key();
    }

    /** Editors and {@code echo} end a value with a line end. The files of clients cannot hold a password with more of that. */
    private static String checked(Definitions.User user, String given) throws IOException {
        String password = CharMatcher.anyOf("\r\n").trimTrailingFrom(given);
        if (password.isEmpty()
                || !password.equals(password.strip())
                || password.chars().anyMatch(Character::isISOControl)) {
            throw new IOException(user.place() + ": the password of " + user.name()
                    + " is empty, has a control character, or has a blank at an end");
        }
        return password;
    }

    /** Returns the passwords that were found, by user. */
    public Map<String, String> byUser() {
        return byUser;
    }

    /** Returns a sentence for each user whose document names a password that was not found. */
    public Map<String, String> missing() {
        return missing;
    }
}
