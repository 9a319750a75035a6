package io.tidemark.mirror;

import com.google.common.collect.Iterables;
import io.tidemark.backup.upkeep.Host;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/** Repeats the tool's questions and orders while brokers or controllers fail over, each for at most {@code limitMs}. */
public record Patience(Host host, long limitMs) {
    private static final long PAUSE_MS = 25;
    private static final long LONGEST_PAUSE_MS = 500;
    private static final int NAMED = 5;

    /** A call that can be repeated without harm. It throws RetriableException to be repeated. */
    public interface Attempt<T> {
        T run() throws IOException;
    }

    /** An {@link Attempt} without a result. */
    public interface Step {
        void run() throws IOException;
    }

    /** A condition does not hold yet. The message says why, and reaches the user if it never does. */
    public static final class NotYet extends RetriableException {
        private static final long serialVersionUID = 1L;

        public NotYet(String reason) {
            super(reason);
        }
    }

    /** Throws {@link NotYet} unless the condition holds. */
    public static void expect(boolean condition, String otherwise) {
        if (!condition) {
            throw new NotYet(otherwise);
        }
    }

    /** Throws {@link NotYet} if there is a reason to wait. */
    public static void expectNone(List<String> reasons) {
        expect(reasons.isEmpty(), some(reasons));
    }

    /** Joins the first few of possibly thousands of texts. */
    public static String some(List<String> texts) {
        return String.join("; ", Iterables.limit(texts, NAMED))
                + (texts.size() > NAMED ? "; and " + (texts.size() - NAMED) + " more" : "");
    }

    /** Returns the first result. Throws MirrorException after a final refusal, and when the time is over. */
    public <T> T get(Attempt<T> attempt) throws IOException {
        long beganMs = host.nowMs();
        while (true) {
            try {
                return attempt.run();
            } catch (AuthorizationException e) {
                // Kafka's own message can quote the whole request.
                throw new MirrorException(Errors.forException(e).message()
                        + " The user needs the rights that docs/reference/mirror-commands.md lists");
            } catch (KafkaException e) {
                long waitedMs = host.nowMs() - beganMs;
                if (!(e instanceof RetriableException) || waitedMs >= limitMs) {
                    throw new MirrorException(e.getMessage() == null ? e.toString() : e.getMessage());
                }
                host.sleep(Math.min(LONGEST_PAUSE_MS, PAUSE_MS + waitedMs / 10));
            }
        }
    }

    public void until(Step step) throws IOException {
        get(() -> {
            step.run();
            return step;
        });
    }

    /** Returns the patience that remains for work that began at that time. */
    public Patience since(long beganMs) {
        return new Patience(host, limitMs - (host.nowMs() - beganMs));
    }
}
