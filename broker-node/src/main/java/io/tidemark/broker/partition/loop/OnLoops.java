package io.tidemark.broker.partition.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Runs a question on every loop and collects the answers. The loops work on it at the same time. The caller waits, so
 * these methods must not be called on a loop.
 */
public final class OnLoops {
    private OnLoops() {}

    /** Returns the answer of each loop, in order. Waits without a limit. */
    public static <T> List<T> ask(List<PartitionLoop> loops, Function<PartitionLoop, T> question) {
        return post(loops, question).stream().map(CompletableFuture::join).toList();
    }

    /** Waits for at most {@code patienceMs}; the answer of a loop that takes longer is null. */
    public static <T> List<T> askThoseThatTurn(
            List<PartitionLoop> loops, Function<PartitionLoop, T> question, long patienceMs) {
        return ask(loops, question, patienceMs, silent -> null);
    }

    /** Waits for at most {@code patienceMs}, and throws IllegalStateException if a loop takes longer. */
    public static <T> List<T> ask(List<PartitionLoop> loops, Function<PartitionLoop, T> question, long patienceMs) {
        return ask(loops, question, patienceMs, silent -> {
            throw new IllegalStateException("an event loop has been blocked for " + patienceMs + " ms", silent);
        });
    }

    private static <T> List<T> ask(
            List<PartitionLoop> loops,
            Function<PartitionLoop, T> question,
            long patienceMs,
            Function<TimeoutException, T> ifSilent) {
        List<CompletableFuture<T>> asked = post(loops, question);
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMs);
        List<T> answers = new ArrayList<>();
        for (CompletableFuture<T> answer : asked) {
            answers.add(await(answer, deadlineNs, ifSilent));
        }
        return answers;
    }

    private static <T> List<CompletableFuture<T>> post(List<PartitionLoop> loops, Function<PartitionLoop, T> question) {
        List<CompletableFuture<T>> asked = new ArrayList<>();
        for (PartitionLoop loop : loops) {
            CompletableFuture<T> answer = new CompletableFuture<>();
            asked.add(answer);
            loop.post(() -> {
                try {
                    answer.complete(question.apply(loop));
                } catch (RuntimeException e) {
                    answer.completeExceptionally(e);
                }
            });
        }
        return asked;
    }

    private static <T> T await(CompletableFuture<T> answer, long deadlineNs, Function<TimeoutException, T> ifSilent) {
        try {
            return answer.get(Math.max(0, deadlineNs - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("an event loop did not answer: " + e.getCause(), e);
        } catch (TimeoutException e) {
            return ifSilent.apply(e);
        }
    }
}
