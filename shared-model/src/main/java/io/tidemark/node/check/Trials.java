package io.tidemark.node.check;

import io.tidemark.node.Page;
import io.tidemark.node.Threads;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * A page whose answer can take longer than the health port allows a request. It runs its work on a thread of its own, and answers
 * with {@link #RUNNING} until the work has ended; the caller repeats the same request. The parameter {@code run} tells one
 * caller's request from an earlier one. Only one trial runs at a time, which bounds the load.
 */
public final class Trials implements Page {
    public static final int RUNNING = 202;
    public static final int BUSY = 409;

    private static final Answer BUSY_ANSWER = Answer.text(BUSY, "an earlier check is still running on this node\n");
    private static final long WAIT_MS = 2_000;

    private final Function<Map<String, String>, Object> work;
    private Run last = new Run(Map.of(), CompletableFuture.completedFuture(null));

    private record Run(Map<String, String> query, CompletableFuture<Object> result) {}

    /** @param work returns the answer as JSON; it throws IllegalArgumentException to refuse the parameters */
    public Trials(Function<Map<String, String>, Object> work) {
        this.work = work;
    }

    @Override
    public Answer answer(Map<String, String> query) {
        if (!query.containsKey("run")) {
            return Answer.text(400, "this page serves the command tidemark cluster check\n");
        }
        Run run = runFor(query);
        try {
            if (!run.query.equals(query)) {
                // The wait keeps the caller from asking again at once.
                run.result.exceptionally(failure -> null).get(WAIT_MS, TimeUnit.MILLISECONDS);
                return BUSY_ANSWER;
            }
            return Answer.json(200, run.result.get(WAIT_MS, TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            return run.query.equals(query) ? Answer.text(RUNNING, "") : BUSY_ANSWER;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Answer.text(RUNNING, "");
        } catch (ExecutionException e) {
            return e.getCause() instanceof IllegalArgumentException refusal
                    ? Answer.text(400, refusal.getMessage() + "\n")
                    : Answer.text(500, e.getCause() + "\n");
        }
    }

    /** Starts the caller's trial, unless it has begun or another caller's is still running. */
    private synchronized Run runFor(Map<String, String> query) {
        if (!query.equals(last.query) && last.result.isDone()) {
            last = new Run(
                    Map.copyOf(query),
                    CompletableFuture.supplyAsync(
                            () -> work.apply(query),
                            task -> Threads.daemon("check").newThread(task).start()));
        }
        return last;
    }
}
