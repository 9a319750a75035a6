package io.tidemark.model.metadata;

/**
 * Tells whether one broker can log in at the source of a mirror, and where it expects the file for that (M3).
 *
 * @param host where the broker runs, as other brokers reach it
 * @param file the absolute path of the client properties on that host; null if the broker has not answered
 * @param clusterId of the source; null if there is a problem
 * @param problem a sentence for the user; null if the broker has logged in
 */
public record SourceCheck(int broker, String host, String file, String clusterId, String problem) {
    /** With the parameter {@code name}, describes as the checks of all brokers. The mirror need not exist. */
    public static final String RESOURCE = "~mirror-source";
}
