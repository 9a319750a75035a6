package io.tidemark.tool.cli.hold;

import io.tidemark.model.Quantities;
import io.tidemark.tool.cli.common.Failure;
import java.io.IOException;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Restarts nodes one at a time, and ends at the first one that is not safe to stop or leaves the cluster unhealthy.
 *
 * @param seconds a monotonic clock
 */
record Roll(Cluster cluster, PrintStream out, LongSupplier seconds) {
    /** The questions and steps of a roll. Each explains itself to the user, and returns false if it has failed. */
    interface Cluster {
        boolean safeToStop(int node);

        boolean stillHeld();

        boolean stop(int node) throws IOException;

        boolean start(int node) throws IOException;

        boolean becomesHealthy();

        String roleOf(int node);
    }

    /** Prints what has become of each node, and then throws a {@link Failure} unless all were restarted. */
    void run(List<Integer> order) throws IOException {
        long begun = seconds.getAsLong();
        out.println("restarting, in this order: "
                + String.join(" ", order.stream().map(String::valueOf).toList()));
        Map<Integer, String> outcomes = new HashMap<>();
        Optional<String> problem = Optional.empty();
        for (int i = 0; i < order.size() && problem.isEmpty(); i++) {
            problem = restart(order.get(i), outcomes);
        }
        out.println();
        order.forEach(node -> out.printf(
                "%-6d %-11s %s%n", node, cluster.roleOf(node), outcomes.getOrDefault(node, "not restarted")));
        if (problem.isPresent()) {
            throw new Failure(problem.get());
        }
        out.println("rolled " + Quantities.count(order.size(), "node") + " in " + (seconds.getAsLong() - begun) + " s");
    }

    /** Returns the problem that ends the roll. */
    private Optional<String> restart(int node, Map<Integer, String> outcomes) throws IOException {
        long begun = seconds.getAsLong();
        if (!cluster.safeToStop(node)) {
            return Optional.of("refused: node " + node + " is not safe to stop");
        } else if (!cluster.stillHeld()) {
            return Optional.of(
                    "node " + node + " was not stopped: this command has lost its hold on the cluster; repeat it");
        } else if (!cluster.stop(node)) {
            return Optional.of("node " + node + " was not stopped in order, and not started again");
        } else if (!cluster.start(node)) {
            return Optional.of("node " + node + " is stopped and did not start");
        }
        boolean healthy = cluster.becomesHealthy();
        long took = seconds.getAsLong() - begun;
        outcomes.put(
                node, healthy ? "restarted, healthy after " + took + " s" : "restarted in " + took + " s, not healthy");
        return healthy
                ? Optional.empty()
                : Optional.of("the cluster was not healthy within --timeout after the restart of node " + node);
    }
}
