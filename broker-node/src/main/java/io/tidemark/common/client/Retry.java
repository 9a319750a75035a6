package io.tidemark.common.client;

import io.tidemark.node.MonoClock;
import java.io.IOException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;

/**
 * Repeats a call until it succeeds or its time is over. The caller supplies the clock and the pause, so the simulation
 * runs the same loop. Each call has the whole limit, and at least one attempt. The limit is checked after a failed
 * attempt, so it cuts no attempt short.
 */
public final class Retry {
    /** A call that can be repeated without harm. */
    public interface Attempt<T> {
        T run() throws IOException;
    }

    /** An {@link Attempt} without a result. */
    public interface Step {
        void run() throws IOException;
    }

    /** An attempt whose result tells whether it must be repeated. */
    public interface Question<T, E extends Exception> {
        T ask() throws IOException, E;
    }

    /** Waits between two attempts. It decides what an interrupt means, and ends the call if it throws. */
    public interface Pause {
        /** @param waitedMs the part of the limit that is used up */
        void take(long waitedMs) throws IOException;
    }

    private record Outcome<T>(T result, KafkaException failure) {}

    private final LongSupplier clockMs;
    private final long limitMs;
    private final boolean countsFirstAttempt;
    private final Pause pause;

    private Retry(LongSupplier clockMs, long limitMs, boolean countsFirstAttempt, Pause pause) {
        this.clockMs = clockMs;
        this.limitMs = limitMs;
        this.countsFirstAttempt = countsFirstAttempt;
        this.pause = pause;
    }

    /** The limit counts from the start of the call, on the clock of this process. */
    public static Retry within(long limitMs, Pause pause) {
        return within(() -> MonoClock.SYSTEM.now().ms(), limitMs, pause);
    }

    /** The limit counts from the start of the call. */
    public static Retry within(LongSupplier clockMs, long limitMs, Pause pause) {
        return new Retry(clockMs, limitMs, true, pause);
    }

    /** The limit counts from the first failure, for attempts that may take longer than the limit. */
    public static Retry afterFirstFailure(LongSupplier clockMs, long limitMs, Pause pause) {
        return new Retry(clockMs, limitMs, false, pause);
    }

    /** Returns the first answer that is accepted, or the last one when the time is over. An exception ends the call. */
    public <T, E extends Exception> T poll(Question<T, E> question, Predicate<T> accepted) throws IOException, E {
        long calledMs = clockMs.getAsLong();
        T answer = question.ask();
        long beganMs = countsFirstAttempt ? calledMs : clockMs.getAsLong();
        while (!accepted.test(answer)) {
            long waitedMs = clockMs.getAsLong() - beganMs;
            if (waitedMs >= limitMs) {
                break;
            }
            pause.take(waitedMs);
            answer = question.ask();
        }
        return answer;
    }

    /**
     * Repeats the attempt while it throws an exception of the {@code retried} type, and returns its result. Throws the
     * last such exception when the time is over, and any other one at once.
     */
    public <T> T get(Class<? extends KafkaException> retried, Attempt<T> attempt) throws IOException {
        Outcome<T> last = poll(() -> outcome(retried, attempt), outcome -> outcome.failure() == null);
        if (last.failure() != null) {
            throw last.failure();
        }
        return last.result();
    }

    /** Like {@link #get}, without a result. */
    public void run(Class<? extends KafkaException> retried, Step step) throws IOException {
        get(retried, () -> {
            step.run();
            return step;
        });
    }

    private static <T> Outcome<T> outcome(Class<? extends KafkaException> retried, Attempt<T> attempt)
            throws IOException {
        try {
            return new Outcome<>(attempt.run(), null);
        } catch (KafkaException e) {
            if (!retried.isInstance(e)) {
                throw e;
            }
            return new Outcome<>(null, e);
        }
    }
}
