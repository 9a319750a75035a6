package io.tidemark.drill.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Draws the number of event loops of each broker from a seed. By default that number follows the machine's cores, so a
 * test on one machine would try only one. Any four brokers with consecutive ids get four different numbers.
 */
public record Loops(long seed) {
    public static final String KEY = "num.network.threads";
    public static final String LEAST_THREADS = "num.network.threads.min";

    private static final List<Integer> CHOICES = List.of(1, 2, 3, 8);

    public int of(int broker) {
        List<Integer> order = new ArrayList<>(CHOICES);
        // The first draws of Random are alike for neighbouring seeds.
        Collections.shuffle(order, new Random(new SplittableRandom(seed).nextLong()));
        return order.get(Math.floorMod(broker, order.size()));
    }

    /**
     * Draws the threads that a broker's loops have at least: one, two or one each. A test's load is too low to make a
     * broker start more by itself.
     */
    public int leastThreadsOf(int broker) {
        List<Integer> choices = List.of(1, 2, Collections.max(CHOICES));
        return choices.get(new SplittableRandom(31 * seed + broker).nextInt(choices.size()));
    }

    /** Returns the setting for a broker's line in an inventory, with a blank before it. */
    public String settingOf(int broker) {
        return " " + KEY + "=" + of(broker);
    }

    /** Like {@link #settingOf}, with the drawn least number of threads. */
    public String settingsWithThreadsOf(int broker) {
        return settingOf(broker) + " " + LEAST_THREADS + "=" + leastThreadsOf(broker);
    }

    /** Returns words such as "event loops: broker 1 has 8, broker 2 has 1". */
    public String describe(Collection<Integer> brokers) {
        return brokers.stream()
                .map(broker -> "broker " + broker + " has " + of(broker))
                .collect(Collectors.joining(", ", "event loops: ", ""));
    }
}
