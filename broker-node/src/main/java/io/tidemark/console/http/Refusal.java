package io.tidemark.console.http;

/**
 * An expected failure of a console request. Any handler may throw it; {@link Site} turns it into a response with this
 * HTTP status and the message, which names cause and remedy.
 */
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
