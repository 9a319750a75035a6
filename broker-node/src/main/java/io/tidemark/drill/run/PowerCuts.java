package io.tidemark.drill.run;

import com.google.common.collect.Sets;
import io.tidemark.drill.judge.AllowedLoss;
import io.tidemark.drill.judge.AllowedLoss.Window;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Cuts the power of nodes, and restores it. A machine without power closes no connection and refuses none, whereas the
 * kernel does both for a killed process. So the processes stay stopped during a cut, and are killed only at its end.
 * Thread-safe.
 */
final class PowerCuts {
    private final DrillCluster cluster;
    private final Consumer<String> tell;
    private final Set<Integer> off = new TreeSet<>();
    private final List<Window> windows = new ArrayList<>();

    PowerCuts(DrillCluster cluster, Consumer<String> tell) {
        this.cluster = cluster;
        this.tell = tell;
    }

    /**
     * Stops the processes of the nodes, and then drops their unsynced data.
     *
     * @param mayLoseMs records that were acknowledged so long before the cut may be lost; 0 if none may
     */
    synchronized void cut(Set<Integer> nodes, long mayLoseMs) {
        LoopDisks disks = cluster.surroundings().loopDisks();
        Set<Integer> running = Sets.intersection(nodes, cluster.running());
        off.addAll(nodes);
        if (mayLoseMs > 0) {
            long nowMs = System.currentTimeMillis();
            windows.add(new Window(nowMs - mayLoseMs, nowMs, Long.MAX_VALUE));
        }
        // A process that still ran would see its disk fail, and could report that.
        cluster.pauseTogether(running);
        nodes.forEach(node -> disks.of(node).forEach(LoopDisk::shutDown));
    }

    /**
     * Ends the cut for those of the nodes that have no power: they then have their disks again, with torn writes, and no
     * process. Throws DrillException if the cut has not dropped unsynced data.
     */
    synchronized void restore(Set<Integer> targets) {
        Set<Integer> nodes = new TreeSet<>(Sets.intersection(targets, off));
        if (nodes.isEmpty()) {
            return;
        }
        off.removeAll(nodes);
        Set<Integer> running = Set.copyOf(Sets.intersection(nodes, cluster.running()));
        cluster.signal(running, "KILL");
        cluster.awaitGone(nodes);
        nodes.forEach(cluster.surroundings()::mountAgain);
        long nowMs = System.currentTimeMillis();
        windows.replaceAll(window -> window.endingBy(nowMs));
        for (int node : nodes) {
            List<LoopDisk> disks = cluster.surroundings().loopDisks().of(node);
            long bytes = disks.stream().mapToLong(LoopDisk::checkLoss).sum();
            List<Path> torn = new ArrayList<>();
            disks.forEach(disk -> torn.addAll(disk.tear(running.contains(node))));
            tell.accept("node " + node + " has power again; its files have lost " + bytes + " unsynced bytes"
                    + inWords(torn));
        }
    }

    private static String inWords(List<Path> torn) {
        return switch (torn.size()) {
            case 0 -> "";
            case 1 -> ", and " + torn.get(0) + " ends in a torn sector";
            default -> ", and " + torn.get(0) + " and " + (torn.size() - 1) + " more end in a torn sector";
        };
    }

    synchronized AllowedLoss allowedLoss() {
        return new AllowedLoss(windows);
    }
}
