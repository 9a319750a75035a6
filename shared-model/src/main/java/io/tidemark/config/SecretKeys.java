package io.tidemark.config;

import java.util.regex.Pattern;

/** Decides which settings may leave a cluster in a bundle of evidence. */
public final class SecretKeys {
    private static final String HIDDEN = "[hidden]";

    /** Also matches the names of variables, such as {@code AWS_SECRET_ACCESS_KEY}. */
    private static final Pattern SECRET_NAME = Pattern.compile(
            "(?i)(password|passwd|passphrase|secret|token|credentials?|jaas.config|user.info|[._]key|key.id)$");

    /** Has the user and the password of a URL as its group. */
    public static final Pattern LOGIN_IN_URL = Pattern.compile("://([^/\\s]*)@");

    /** A service may expect its key in the query of a URL. */
    private static final Pattern QUERY = Pattern.compile("(://[^?\\s]*\\?)\\S+");

    private SecretKeys() {}

    /** True if the value of this key, variable or system property is a secret, or may be one by its name. */
    public static boolean holdsSecret(String key) {
        return SecurityKeys.isSecret(key)
                || KafkaKeys.withoutEffect(key).filter(Key::sensitive).isPresent()
                || SECRET_NAME.matcher(key).find();
    }

    /** Returns the value of a node's key, or a mark in its place. A plug-in's key may hold a secret under any name. */
    public static String shown(String key, String value) {
        return isOfPlugIn(key) ? HIDDEN : shownOfResource(key, value);
    }

    /** True if neither Tidemark nor Kafka defines this key of a node. */
    public static boolean isOfPlugIn(String key) {
        return !KnownKeys.contains(key) || key.contains(".param.");
    }

    /** Like {@link #shown}, for the key of a topic, a group or a subscription to metrics. */
    public static String shownOfResource(String key, String value) {
        String withoutLogin = LOGIN_IN_URL.matcher(value).replaceAll("://" + HIDDEN + "@");
        return holdsSecret(key) ? HIDDEN : QUERY.matcher(withoutLogin).replaceAll("$1" + HIDDEN);
    }
}
