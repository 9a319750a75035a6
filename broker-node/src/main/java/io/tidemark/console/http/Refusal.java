package io.tidemark.console.http;

/** Ends a request with an HTTP status, and a sentence that names the cause and the remedy. */
public final class Refusal extends RuntimeException {
    private final int status;

    public Refusal(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    public static Refusal badInput(String message) {
        return new Refusal(400, message);
    }

    public static Refusal unavailable(String message) {
        return new Refusal(503, message);
    }

    public int status() {
        return status;
    }
}
