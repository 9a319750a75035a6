package io.tidemark.broker.app;

import io.tidemark.config.QuorumVoter;
import io.tidemark.node.HttpProbe;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the pages of health ports for tests. */
public final class Scrape {
    private Scrape() {}

    public static HttpProbe.Reply get(int port, String path) {
        try {
            return HttpProbe.ask(List.of(new QuorumVoter(0, "127.0.0.1", port)), path)
                    .get(0);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the values by name and labels, as written in the text. */
    public static Map<String, Double> metrics(int port) {
        Map<String, Double> values = new TreeMap<>();
        get(port, "/metrics")
                .body()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> {
                    int space = line.lastIndexOf(' ');
                    values.put(line.substring(0, space), Double.valueOf(line.substring(space + 1)));
                });
        return values;
    }

    /**
     * Returns the sum of a metric over all ports. A port that does not respond adds nothing, as with any monitoring
     * system.
     */
    static double sum(List<Integer> ports, String name) {
        return ports.stream()
                .mapToDouble(port -> metrics(port).getOrDefault(name, 0.0))
                .sum();
    }
}
