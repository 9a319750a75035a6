package io.tidemark.drill.run;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultimap;
import com.google.common.net.InetAddresses;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.ClusterPlan;
import io.tidemark.drill.plan.Layout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Builds a network for a drill: two switches, and a network namespace for each node. Every node has a cable to the
 * switch of the controllers; brokers have another one to the switch of brokers and clients. A pulled cable loses every
 * packet in both directions but rejects none, like a broken network. A cable with any other fault goes through a
 * program (scripts/drill/wire.py) that delays and drops frames, separately for each direction. The same program puts the
 * distance between racks. Linux and root only.
 */
final class Network implements AutoCloseable {
    private static final String CLIENTS_HOST = "250";
    private static final int START_S = 20;

    private final String prefix;
    private final int subnet;
    private final Path programs;
    private final Path directory;
    private final Map<String, Process> wires = new HashMap<>();
    private final Set<String> disturbed = new HashSet<>();
    /** The nodes that a node's own cables keep at a distance. Of two nodes in different racks, one has the other here. */
    private final SetMultimap<Integer, Integer> far = TreeMultimap.create();

    private long oneWayMs;

    /**
     * @param prefix of the names of all interfaces and namespaces; at most six letters, because the system limits the
     *     length of these names
     * @param subnet third number of the IP addresses, even: the network uses 10.231.subnet and the next one
     * @param programs directory of the helper programs
     * @param directory for the files of these programs
     */
    Network(String prefix, int subnet, Path programs, Path directory) {
        this.prefix = prefix;
        this.subnet = subnet;
        this.programs = programs;
        this.directory = directory;
    }

    /** The cables of a node, by the switch that they lead to. */
    enum Cable {
        BROKERS("b"),
        CONTROLLERS("c");

        private final String letter;

        Cable(String letter) {
            this.letter = letter;
        }
    }

    /**
     * How a cable treats frames in one direction.
     *
     * @param lossPercent share of frames that are lost; 100 is a cut
     */
    record Quality(long delayMs, int lossPercent) {
        static final Quality GOOD = new Quality(0, 0);
        static final Quality CUT = new Quality(0, 100);

        private Quality longer(long ms) {
            return new Quality(delayMs + ms, lossPercent);
        }

        private String argument() {
            return delayMs + "," + lossPercent;
        }
    }

    /**
     * Describes how a faulty cable delays and drops the frames of its node.
     *
     * @param in quality of the direction to the node
     * @param out quality of the direction from the node
     * @param sparesClients true if the traffic with clients passes unchanged
     * @param peers the only nodes whose frames it harms; empty if it harms those of all
     */
    record Harm(Quality in, Quality out, boolean sparesClients, Set<Integer> peers) {
        private static final Harm NONE = new Harm(Quality.GOOD, Quality.GOOD, false, Set.of());
    }

    /** Returns the cables of a node that a step means by its argument {@code from}. */
    static List<Cable> cables(String from, int node) {
        if (from.equals("controllers") || isController(node)) {
            return List.of(Cable.CONTROLLERS);
        }
        return from.equals("all") || from.startsWith(Layout.RACK) ? List.of(Cable.values()) : List.of(Cable.BROKERS);
    }

    /** Returns the address on which a node listens. */
    String address(int node) {
        return isController(node) ? address(Cable.CONTROLLERS, node) : address(Cable.BROKERS, node);
    }

    /** Throws DrillException if this process may not create networks. */
    void build(Collection<Integer> nodes) {
        for (Cable cable : Cable.values()) {
            ip("link", "add", switchOf(cable), "type", "bridge");
            ip("addr", "add", clients(cable) + "/24", "dev", switchOf(cable));
            ip("link", "set", switchOf(cable), "up");
        }
        new TreeSet<>(nodes).forEach(this::add);
    }

    /** Puts that round trip between all nodes in different racks. The clients stay near every node. */
    void separate(Layout layout, long roundTripMs) {
        oneWayMs = roundTripMs / 2;
        for (int node : layout.nodes()) {
            String rack = layout.rackOf(node);
            layout.nodes().stream()
                    .filter(other -> !rack.isEmpty() && rack.compareTo(layout.rackOf(other)) < 0)
                    .forEach(other -> far.put(node, other));
            cables("all", node).forEach(cable -> mend(cable, node));
        }
    }

    /** Gives a node its namespace and its cables. */
    void add(int node) {
        ip("netns", "add", prefix + node);
        ip("-n", prefix + node, "link", "set", "lo", "up");
        cables("all", node).forEach(cable -> plugNew(cable, node));
    }

    /** Removes the namespace of a node that has ended. */
    void remove(int node) {
        cables("all", node).forEach(cable -> ip("link", "del", end(cable, node)));
        ip("netns", "del", prefix + node);
    }

    /** Returns the address at which brokers reach the runner. */
    InetAddress runner() {
        return InetAddresses.forString(clients(Cable.BROKERS));
    }

    private void plugNew(Cable cable, int node) {
        String inside = "eth" + cable.letter;
        ip("link", "add", end(cable, node), "type", "veth", "peer", "name", inside, "netns", prefix + node);
        // Without ARP, the host does not answer for its own address on a cable that is not connected to the switch.
        ip("link", "set", end(cable, node), "arp", "off", "master", switchOf(cable), "up");
        ip("-n", prefix + node, "addr", "add", address(cable, node) + "/24", "dev", inside);
        ip("-n", prefix + node, "link", "set", inside, "up");
    }

    void unplug(Cable cable, int node) {
        removeWire(cable, node);
        disturbed.add(end(cable, node));
        ip("link", "set", end(cable, node), "nomaster");
    }

    /** Replaces any earlier fault of the cable. */
    void impair(Cable cable, int node, Harm harm) {
        disturbed.add(end(cable, node));
        wire(cable, node, harm);
    }

    private void wire(Cable cable, int node, Harm harm) {
        removeWire(cable, node);
        String outer = end(cable, node) + "x";
        String inner = end(cable, node) + "y";
        ip("link", "add", outer, "type", "veth", "peer", "name", inner);
        ip("link", "set", inner, "arp", "off", "up");
        ip("link", "set", outer, "arp", "off", "up");
        String python = Python.with(
                List.of("socket"),
                "drills that impair cables need Python 3; on Debian: apt-get install -y python3-minimal");
        Path ready = directory.resolve(end(cable, node) + ".ready");
        Path log = directory.resolve(end(cable, node) + ".log");
        try {
            Files.deleteIfExists(ready);
            ip("link", "set", end(cable, node), "nomaster");
            List<String> arguments = arguments(cable, node, harm);
            arguments.addAll(List.of("--ready", ready.toString(), end(cable, node), inner));
            Process wire = Python.start(python, programs.resolve("wire.py"), arguments, log);
            wires.put(end(cable, node), wire);
            Waiting.until("an impaired cable", START_S, () -> Files.exists(ready) || !wire.isAlive());
            if (!wire.isAlive()) {
                throw new DrillException(
                        "cannot impair a cable: " + Files.readString(log).strip());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ip("link", "set", outer, "master", switchOf(cable));
    }

    private List<String> arguments(Cable cable, int node, Harm harm) {
        Harm usual = harm.peers().isEmpty() ? harm : Harm.NONE;
        List<String> arguments = new ArrayList<>(
                List.of("--in", usual.in().argument(), "--out", usual.out().argument()));
        if (harm.sparesClients()) {
            arguments.addAll(List.of("--spare", clients(cable)));
        }
        for (int peer : Sets.union(far.get(node), harm.peers())) {
            Harm own = harm.peers().contains(peer) ? harm : usual;
            long distanceMs = far.containsEntry(node, peer) ? oneWayMs : 0;
            arguments.addAll(List.of(
                    "--peer",
                    address(cable, peer),
                    own.in().longer(distanceMs).argument(),
                    own.out().longer(distanceMs).argument()));
        }
        return arguments;
    }

    /** Repairs all cables of a node. */
    void plug(int node) {
        for (Cable cable : Cable.values()) {
            if (disturbed.remove(end(cable, node))) {
                mend(cable, node);
            }
        }
    }

    private void mend(Cable cable, int node) {
        if (far.get(node).stream().anyMatch(other -> cables("all", other).contains(cable))) {
            wire(cable, node, Harm.NONE);
        } else {
            removeWire(cable, node);
            ip("link", "set", end(cable, node), "master", switchOf(cable));
        }
    }

    private void removeWire(Cable cable, int node) {
        Process wire = wires.remove(end(cable, node));
        if (wire != null) {
            wire.destroyForcibly();
            ip("link", "del", end(cable, node) + "x");
        }
    }

    /**
     * Returns the words that, put before a command, run it in the network of the node in the shell variable
     * {@code $node}.
     */
    String words() {
        return "ip netns exec " + prefix + "$node";
    }

    /** Removes all networks. After a drill that scripts/drill.sh started, the script does this. */
    @Override
    public void close() {
        wires.values().forEach(Process::destroyForcibly);
        for (String line : Tool.output(List.of("ip", "netns", "list")).split("\n")) {
            String name = line.split(" ")[0];
            if (name.matches(prefix + "[0-9]+")) {
                ip("netns", "del", name);
            }
        }
        wires.keySet().forEach(end -> ip("link", "del", end + "x"));
        for (Cable cable : Cable.values()) {
            ip("link", "del", switchOf(cable));
        }
    }

    private static boolean isController(int node) {
        return node >= ClusterPlan.FIRST_CONTROLLER;
    }

    private String switchOf(Cable cable) {
        return prefix + "s" + cable.letter;
    }

    private String end(Cable cable, int node) {
        return prefix + cable.letter + node;
    }

    private String network(Cable cable) {
        return "10.231." + (subnet + cable.ordinal());
    }

    private String clients(Cable cable) {
        return network(cable) + "." + CLIENTS_HOST;
    }

    private String address(Cable cable, int node) {
        return network(cable) + "." + node;
    }

    private static void ip(String... arguments) {
        try {
            Tool.output(DrillCluster.with(List.of("ip"), arguments));
        } catch (DrillException e) {
            throw new DrillException("cannot create or cut networks: " + e.getMessage(), e);
        }
    }
}
