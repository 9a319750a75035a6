package io.tidemark.common.client;

import java.util.List;
import org.apache.kafka.common.errors.RetriableException;

/**
 * A condition does not hold yet, so a {@link Retry} repeats the call. The message says why, and reaches the user if the
 * condition never holds.
 */
public final class NotYet extends RetriableException {
    private static final long serialVersionUID = 1L;

    public NotYet(String reason) {
        super(reason);
    }

    /** Throws NotYet unless the condition holds. */
    public static void expect(boolean condition, String otherwise) {
        if (!condition) {
            throw new NotYet(otherwise);
        }
    }

    /** Throws NotYet if there is a reason to wait. */
    public static void expectNone(List<String> reasons) {
        expect(reasons.isEmpty(), Reasons.some(reasons));
    }
}
