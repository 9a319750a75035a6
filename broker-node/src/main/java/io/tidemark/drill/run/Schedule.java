package io.tidemark.drill.run;

import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Runs the steps of a drill at their times, and ends each fault with the argument {@code for} when its time is over. */
final class Schedule {
    private Schedule() {}

    /**
     * Returns when all steps are done and all timed faults are undone; throws DrillException if one fails.
     *
     * @param startMs wall clock, the start of the load
     * @param injector carries out a step, and returns the work that undoes it
     */
    static void run(List<Step> steps, long startMs, Function<Step, Runnable> injector) {
        // A thread of its own, because a later step may be waiting for the end of the fault.
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        List<Future<?>> remedies = new ArrayList<>();
        try {
            for (Step step : steps) {
                waitUntil(Math.max(startMs + step.atMs(), System.currentTimeMillis() + step.number("after")));
                Runnable remedy = injector.apply(step);
                if (step.arguments().containsKey("for")) {
                    remedies.add(timer.schedule(remedy, step.number("for"), TimeUnit.MILLISECONDS));
                }
            }
            for (Future<?> remedy : remedies) {
                remedy.get();
            }
        } catch (ExecutionException e) {
            throw new DrillException(e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DrillException("interrupted", e);
        } finally {
            remedies.forEach(remedy -> remedy.cancel(false));
            timer.shutdown();
        }
    }

    /** @param timeMs wall clock */
    static void waitUntil(long timeMs) {
        Waiting.seconds(Math.max(0, timeMs - System.currentTimeMillis()) / 1000.0);
    }
}
