package io.tidemark.tool.cli.common;

import io.tidemark.config.Typos;
import java.nio.file.FileSystemException;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * An expected failure of a command. {@code CliMain} prints its message, which names cause and remedy, as one line
 * without a stack trace.
 */
public final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The message of a failure that needs none, as when the reader of a pipe has ended. */
    public static final String SILENT = "";

    /** The exit status: 2 for wrong usage, that of a failed script, else 1. */
    public final int status;

    public Failure(String message) {
        this(message, 1);
    }

    private Failure(String message, int status) {
        super(message);
        this.status = status;
    }

    public static Failure ofUsage(String message) {
        return new Failure(message, 2);
    }

    /** Passes on the exit status of a script that has printed its own error. */
    static Failure ofScript(int status) {
        return new Failure(SILENT, status);
    }

    /** Reports a name that does not exist, with a similar one. {@code kind} is also the command that lists them. */
    public static Failure unknown(String kind, String name, Collection<String> existing) {
        Optional<String> similar = existing.stream()
                .filter(other -> Math.abs(other.length() - name.length()) <= 2
                        && Typos.distance(name, other) <= Math.min(2, name.length() / 2))
                .min(Comparator.comparingInt(other -> Typos.distance(name, other)));
        return new Failure("the " + kind + " " + name + " does not exist; "
                + similar.map(other -> "did you mean " + other + "?")
                        .orElse("'tidemark " + kind + " list' shows those that do"));
    }

    /** Puts a failure of Kafka's clients into words. */
    public static String describe(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof ApiException)) {
            cause = cause.getCause();
        }
        String message = String.valueOf(cause.getMessage() == null ? cause : cause.getMessage())
                .replaceFirst("\\.$", "");
        if (cause instanceof AuthenticationException) {
            String detail = cause.getCause() == null ? "" : ": " + describe(cause.getCause());
            return message + detail + "; check the login and the trust store in the file of --command-config";
        } else if (cause instanceof AuthorizationException) {
            return message + "; this user needs an ACL for that (docs/reference/access.md)";
        } else if (cause instanceof org.apache.kafka.common.errors.TimeoutException) {
            return "the cluster did not answer in time (--timeout): " + message;
        }
        return cause instanceof FileSystemException
                ? "cannot use the file " + message + " (" + cause.getClass().getSimpleName() + ")"
                : message;
    }
}
