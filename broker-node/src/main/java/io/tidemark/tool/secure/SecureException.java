package io.tidemark.tool.secure;

/** Ends a command with one sentence for the operator. */
final class SecureException extends RuntimeException {
    SecureException(String message) {
        super(message);
    }

    SecureException(String message, Throwable cause) {
        super(message, cause);
    }
}
