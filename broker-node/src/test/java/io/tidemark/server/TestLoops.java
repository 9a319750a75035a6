package io.tidemark.server;

import io.tidemark.drill.plan.Loops;
import io.tidemark.model.fuzz.TestSeed;

/**
 * Draws the event loops of the brokers of one test's cluster, as drills do. The draw follows the seed of the build and
 * the name of the test class, so one build tries many combinations, and each can be repeated.
 */
public final class TestLoops {
    private final String test = callingTest();
    private final Loops loops = new Loops(TestSeed.of(test) + test.hashCode());

    /** Returns the value of {@link Loops#KEY} for a broker, and prints it. */
    public String of(int broker) {
        System.out.println(test + " gives broker " + broker + " " + Loops.KEY + "=" + loops.of(broker));
        return String.valueOf(loops.of(broker));
    }

    /** Returns the value of {@link Loops#LEAST_THREADS} for a broker, and prints it. */
    public String leastThreadsOf(int broker) {
        System.out.println(
                test + " gives broker " + broker + " " + Loops.LEAST_THREADS + "=" + loops.leastThreadsOf(broker));
        return String.valueOf(loops.leastThreadsOf(broker));
    }

    private static String callingTest() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(frame -> frame.getClassName().replaceAll(".*\\.|\\$.*", ""))
                        .filter(name -> name.endsWith("Test"))
                        .findFirst())
                .orElse("a test");
    }
}
