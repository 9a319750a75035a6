package io.tidemark.drill.run;

import io.tidemark.drill.judge.Attempt;
import io.tidemark.drill.judge.Attempt.Input;
import io.tidemark.drill.judge.Attempt.Outcome;
import io.tidemark.drill.judge.Attempt.Result;
import java.util.ArrayList;
import java.util.List;

/** Records the transactions and errors of all incarnations of one processor. Thread-safe. */
final class AttemptLog {
    private final List<Attempt> attempts = new ArrayList<>();
    private final List<Long> beginMs = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private long nextNumber;
    private long commits;

    /** @param firstNumber key of the first result */
    AttemptLog(long firstNumber) {
        this.nextNumber = firstNumber;
    }

    /** Records a transaction before its first result is sent. It counts as aborted until a commit is requested. */
    synchronized Attempt begin(List<Input> inputs, List<String> topics) {
        List<Result> results = new ArrayList<>();
        for (Input input : inputs) {
            topics.forEach(topic -> results.add(new Result(nextNumber++, input, topic)));
        }
        Attempt attempt = new Attempt(attempts.size() + 1, Outcome.ABORTED, results);
        attempts.add(attempt);
        beginMs.add(System.currentTimeMillis());
        return attempt;
    }

    synchronized void commitRequested(Attempt attempt) {
        attempts.set(attempt.serial() - 1, attempt.with(Outcome.UNKNOWN));
    }

    synchronized void committed(Attempt attempt) {
        attempts.set(attempt.serial() - 1, attempt.with(Outcome.COMMITTED));
        commits++;
    }

    synchronized void failed(String error) {
        errors.add(error);
    }

    synchronized long commits() {
        return commits;
    }

    synchronized List<Attempt> attempts() {
        return List.copyOf(attempts);
    }

    /** Returns when each of the attempts began, by the wall clock. */
    synchronized List<Long> beginMs() {
        return List.copyOf(beginMs);
    }

    synchronized List<String> errors() {
        return List.copyOf(errors);
    }
}
