package io.tidemark.drill.soak;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Counts the breaches of a soak, and keeps the first examples of each kind. Thread-safe. */
public final class Breaches {
    private static final int EXAMPLES = 10;

    private final Map<Breach, Long> counts = new EnumMap<>(Breach.class);
    private final Map<Breach, List<String>> examples = new EnumMap<>(Breach.class);
    private final Consumer<String> tell;

    /** @param tell receives each example at once, so that nobody waits two hours for a verdict that is settled */
    public Breaches(Consumer<String> tell) {
        this.tell = tell;
    }

    public void add(Breach breach, String words) {
        add(breach, 1, words);
    }

    public synchronized void add(Breach breach, long count, String words) {
        counts.merge(breach, count, Long::sum);
        List<String> known = examples.computeIfAbsent(breach, key -> new ArrayList<>());
        if (known.size() < EXAMPLES) {
            known.add(words);
            tell.accept(breach + ": " + words);
        }
    }

    public synchronized long count(Breach breach) {
        return counts.getOrDefault(breach, 0L);
    }

    public synchronized List<String> examples(Breach breach) {
        return List.copyOf(examples.getOrDefault(breach, List.of()));
    }

    public synchronized boolean isEmpty() {
        return counts.isEmpty();
    }
}
