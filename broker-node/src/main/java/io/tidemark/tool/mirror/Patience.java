package io.tidemark.tool.mirror;

import io.tidemark.common.client.Environment;
import io.tidemark.common.client.Retry;
import java.io.IOException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sets how the mirror tool retries its calls while brokers or controllers fail over: each for at most {@code limitMs},
 * with growing pauses. It turns a final failure into a {@link MirrorException}.
 */
public record Patience(Environment environment, long limitMs) {
    private static final long PAUSE_MS = 25;
    private static final long LONGEST_PAUSE_MS = 500;

    /** Repeats the attempt while it throws RetriableException, and returns its result. */
    public <T> T get(Retry.Attempt<T> attempt) throws IOException {
        try {
            return Retry.within(environment::nowMs, limitMs, this::pause).get(RetriableException.class, attempt);
        } catch (AuthorizationException e) {
            // Kafka's own message can quote the whole request.
            throw new MirrorException(Errors.forException(e).message()
                    + " The user needs the rights that docs/reference/mirror-commands.md lists");
        } catch (KafkaException e) {
            throw new MirrorException(e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    public void until(Retry.Step step) throws IOException {
        get(() -> {
            step.run();
            return step;
        });
    }

    /** Returns the patience that remains for work that began at that time. */
    public Patience since(long beganMs) {
        return new Patience(environment, limitMs - (environment.nowMs() - beganMs));
    }

    private void pause(long waitedMs) throws IOException {
        environment.sleep(Math.min(LONGEST_PAUSE_MS, PAUSE_MS + waitedMs / 10));
    }
}
