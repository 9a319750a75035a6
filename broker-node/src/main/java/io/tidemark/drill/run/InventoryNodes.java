package io.tidemark.drill.run;

import io.tidemark.drill.NodeProcesses;
import io.tidemark.drill.plan.Layout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The nodes of a running cluster, reached with cluster.sh: on this machine, or on others over ssh. Thread-safe. */
final class InventoryNodes implements NodeProcesses {
    private final List<String> script;

    /** Nodes whose stop has not returned. If Ctrl-C has ended the script, such a node is still shutting down. */
    private final Set<Integer> stopping = ConcurrentHashMap.newKeySet();

    /** A line of {@code cluster.sh nodes}; the rack is "" if the node has none. */
    private record Row(int id, boolean broker, String host, String state, String rack) {}

    /** @param script cluster.sh and its options, to which a command is added */
    InventoryNodes(List<String> script) {
        this.script = List.copyOf(script);
    }

    private List<Row> rows() {
        return Tool.output(DrillCluster.with(script, "nodes"))
                .lines()
                .map(line -> line.split(" ", 5))
                .map(words ->
                        new Row(Integer.parseInt(words[0]), words[1].equals("broker"), words[2], words[3], words[4]))
                .toList();
    }

    /** Returns the nodes with their machines and racks. A node without a rack is in that of its machine. */
    Layout layout() {
        List<Row> rows = rows();
        List<Integer> brokers = new ArrayList<>();
        List<Integer> controllers = new ArrayList<>();
        Map<String, Set<Integer>> places = new HashMap<>();
        for (Row row : rows) {
            (row.broker ? brokers : controllers).add(row.id);
            places.computeIfAbsent(Layout.HOST + row.host, place -> new TreeSet<>())
                    .add(row.id);
            String rack = row.rack.isEmpty() ? rackOfMachine(rows, row.host) : row.rack;
            if (!rack.isEmpty()) {
                places.computeIfAbsent(Layout.RACK + rack, place -> new TreeSet<>())
                        .add(row.id);
            }
        }
        return new Layout(brokers, controllers, places);
    }

    /** Returns "" unless the nodes of the machine name exactly one rack. */
    private static String rackOfMachine(List<Row> rows, String host) {
        List<String> racks = rows.stream()
                .filter(row -> row.host.equals(host) && !row.rack.isEmpty())
                .map(Row::rack)
                .distinct()
                .toList();
        return racks.size() == 1 ? racks.get(0) : "";
    }

    /** A node on a machine that does not answer counts as running: its faults must still be undone. */
    @Override
    public Set<Integer> running() {
        return rows().stream()
                .filter(row -> !row.state.equals("stopped"))
                .map(Row::id)
                .collect(Collectors.toSet());
    }

    /** Returns the nodes that are stopped, paused or unreachable. */
    List<Integer> absent() {
        return rows().stream()
                .filter(row -> !row.state.equals("running"))
                .map(Row::id)
                .toList();
    }

    @Override
    public void signal(int node, String name) {
        String id = Integer.toString(node);
        switch (name) {
            case "KILL" -> Tool.output(DrillCluster.with(script, "kill", id));
            case "STOP" -> Tool.output(DrillCluster.with(script, "pause", id));
            case "CONT" -> Tool.output(DrillCluster.with(script, "resume", id));
            case "TERM" -> {
                stopping.add(node);
                // The drill has asked safe-to-stop for all nodes of the step together.
                Tool.output(DrillCluster.with(script, "stop", id, "--force"));
                stopping.remove(node);
            }
            default -> throw new IllegalArgumentException(name);
        }
    }

    @Override
    public void awaitGone(int node) {
        if (stopping.remove(node)) {
            // The script fails if the node has ended meanwhile, which is as good.
            Tool.run(DrillCluster.with(script, "stop", Integer.toString(node), "--force"));
        }
    }
}
