package io.tidemark.junit;

import java.util.List;

/**
 * Watches the clients and groups of some topics from the side of the brokers, as a drill does. {@link TidemarkCluster#watch}
 * begins it. It ends with the first call of a method, or with the test.
 */
public final class Watch {
    /**
     * A mistake of the application.
     *
     * @param kind such as "acks" or "skipped", as in a drill's report
     * @param subject the client id or the group
     */
    public record Finding(String kind, String subject, String seen, String remedy) {
        @Override
        public String toString() {
            return seen + ": " + remedy;
        }
    }

    private final TidemarkCluster cluster;
    private final String id;

    Watch(TidemarkCluster cluster, String id) {
        this.cluster = cluster;
        this.id = id;
    }

    /** Each partition that was written to must have a leader, because its records are read back. */
    public List<Finding> findings() {
        return cluster.call("findings", id)
                .lines()
                .map(Wire::words)
                .map(words -> new Finding(words.get(0), words.get(1), words.get(2), words.get(3)))
                .toList();
    }

    /** Returns the figures of each client and group, the findings and the limits, as a drill's JSON has them. */
    public String json() {
        return cluster.call("watchJson", id);
    }

    /** Throws an AssertionError that names each finding with its remedy, unless its kind is among the allowed ones. */
    public void assertNoFindings(String... allowed) {
        List<String> failures = findings().stream()
                .filter(finding -> !List.of(allowed).contains(finding.kind()))
                .map(finding -> finding.kind() + ": " + finding)
                .toList();
        if (!failures.isEmpty()) {
            throw new AssertionError(String.join("\n", failures));
        }
    }
}
