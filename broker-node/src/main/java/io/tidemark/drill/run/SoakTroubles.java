package io.tidemark.drill.run;

import com.google.common.collect.Sets;
import io.tidemark.config.QuorumVoter;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.run.StoreGate.State;
import io.tidemark.drill.soak.Breach;
import io.tidemark.drill.soak.Breaches;
import io.tidemark.drill.soak.Storms;
import io.tidemark.drill.soak.Storms.Blow;
import io.tidemark.drill.soak.Trouble;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.node.HttpProbe;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Carries out the troubles of a soak's storms, and undoes them. Several threads may call at once. */
final class SoakTroubles {
    private static final int PROBE_MS = 10_000;

    private final SoakSite site;
    private final DrillCluster cluster;
    private final Admins admins;
    private final Storms storms;
    private final Breaches breaches;
    private final Consumer<String> tell;
    private final PowerCuts power;
    private final List<QuorumVoter> healthPorts;

    /** A trouble holds a node's lock while it has stopped or paused the process. */
    private final Map<Integer, Lock> locks = new ConcurrentHashMap<>();

    /** The last time by the wall clock at which a disk was full; Long.MAX_VALUE while one is. */
    private volatile long fullMs;

    SoakTroubles(SoakSite site, Admins admins, Storms storms, Breaches breaches, Consumer<String> tell) {
        this.site = site;
        this.cluster = site.cluster();
        this.admins = admins;
        this.storms = storms;
        this.breaches = breaches;
        this.tell = tell;
        power = new PowerCuts(cluster, tell);
        healthPorts = cluster.nodes().stream().map(site::healthPort).toList();
    }

    boolean wasFullSince(long timeMs) {
        return fullMs >= timeMs;
    }

    /** Returns when the trouble is undone; throws DrillException if that fails. */
    void suffer(Blow blow) {
        int node = blow.node();
        Runnable last = () -> Waiting.seconds(blow.forMs() / 1e3);
        switch (blow.trouble()) {
            case KILL_BROKER, KILL_CONTROLLER -> restart(node, "KILL", last);
            case CUT_POWER_OF_BROKER, CUT_POWER_OF_CONTROLLER -> cutPower(Set.of(node), last);
            case CUT_ALL_POWER -> cutPower(Set.copyOf(cluster.nodes()), last);
            case REPLACE_CONTROLLER -> replaceController(node, last);
            case PAUSE_BROKER, PAUSE_CONTROLLER -> pause(node, last);
            case CUT_BROKER, CUT_CONTROLLER -> cut(node, "all", last);
            case CUT_BROKER_FROM_CONTROLLERS -> cut(node, "controllers", last);
            case CUT_BROKER_FROM_BROKERS -> cut(node, "brokers", last);
            case FAIL_DISK -> breakDisk(node, Action.FAIL_DISK, last, "online");
            case FREEZE_DISK -> breakDisk(node, Action.FREEZE_DISK, last, "online");
            case REPLACE_DISK -> replaceDisk(node, last);
            case FILL_DISK -> fill(node, last);
            case MOVE_LOGS -> moveLogs(node, blow.forMs());
            case FAIL_STORE, HANG_STORE -> {
                site.store().gate().set(blow.trouble() == Trouble.FAIL_STORE ? State.DOWN : State.HANGING);
                last.run();
                site.store().gate().set(State.UP);
            }
            case ROLL ->
                cluster.nodes().stream().filter(storms::isMortal).forEach(one -> restart(one, "TERM", () -> {}));
            case RENEW_CERTIFICATES ->
                SoakSite.insist("the renewal of certificates", tell, () -> cluster.rotateCertificates(cluster.nodes()));
            case KILL_BACKUP -> {
                reviveBackups();
                site.backups().kill();
                last.run();
                site.backups().start();
            }
            case ADD_BROKER, ADD_CONTROLLER, REMOVE_CONTROLLER, RETIRE_BROKER ->
                throw new IllegalStateException(blow + " is no part of a storm");
        }
    }

    /** Reports and restarts the nodes and the backup tool, if they have ended by themselves. Runs between storms. */
    void reviveTheDead() {
        cluster.nodes().forEach(this::revive);
        reviveBackups();
    }

    private void reviveBackups() {
        site.backups().death().ifPresent(message -> {
            breaches.add(Breach.DIED, "the backup tool has ended: " + message);
            site.backups().start();
        });
    }

    /**
     * Throws DrillException unless all replicas are in sync, and all nodes are ready and name no problem. This costs far
     * less than {@code tidemark cluster health}.
     */
    void requireRecovery() {
        List<List<HttpProbe.Reply>> replies;
        try {
            replies = HttpProbe.ask(healthPorts, List.of("/readyz", "/problems"), PROBE_MS);
        } catch (InterruptedException e) {
            throw new DrillException("interrupted", e);
        }
        Stream.concat(
                        replies.get(0).stream().filter(ready -> ready.status() != 200),
                        replies.get(1).stream()
                                .filter(problems -> problems.status() != 200
                                        || !problems.body().isBlank()))
                .forEach(reply -> {
                    throw new DrillException("node " + reply.node().id() + ": "
                            + (reply.answered() ? reply.body().strip() : reply.problem()));
                });
        // A node's own words come first, because they name the cause.
        admins.look(List.of()).forEach((partition, view) -> {
            if (!view.isFullyInSync()) {
                throw new DrillException(partition + " has " + view);
            }
        });
    }

    /**
     * Runs work on nodes that run, and that no other trouble stops meanwhile. It takes their locks in the order of their ids, so
     * that no two troubles wait for each other.
     */
    private void alone(Set<Integer> nodes, Runnable work) {
        List<Lock> held = nodes.stream()
                .sorted()
                .map(node -> locks.computeIfAbsent(node, id -> new ReentrantLock()))
                .toList();
        held.forEach(Lock::lock);
        try {
            Set<Integer> dead = reportDead(nodes, "has ended");
            if (!dead.isEmpty()) {
                start(dead);
            }
            work.run();
        } finally {
            held.forEach(Lock::unlock);
        }
    }

    private void revive(int node) {
        alone(Set.of(node), () -> {});
    }

    private Set<Integer> reportDead(Set<Integer> nodes, String words) {
        Set<Integer> dead = Sets.difference(nodes, cluster.running()).immutableCopy();
        dead.forEach(node -> breaches.add(Breach.DIED, "node " + node + " " + words + "; its log says why"));
        return dead;
    }

    private void start(Set<Integer> nodes) {
        SoakSite.insist("the start of the nodes " + nodes, tell, () -> {
            try {
                cluster.start(nodes);
            } finally {
                reportDead(nodes, "has ended during its start");
            }
        });
    }

    private void restart(int node, String signal, Runnable meanwhile) {
        alone(Set.of(node), () -> {
            cluster.end(node, signal);
            meanwhile.run();
            start(Set.of(node));
        });
    }

    private void cutPower(Set<Integer> nodes, Runnable meanwhile) {
        alone(nodes, () -> {
            power.cut(nodes, 0);
            meanwhile.run();
            power.restore(nodes);
            start(nodes);
        });
    }

    /** The controller loses its directory, and joins the quorum again as a new member. */
    private void replaceController(int node, Runnable meanwhile) {
        alone(Set.of(node), () -> {
            cluster.end(node, "KILL");
            DrillCluster.emptyDirectory(cluster.directory(node));
            meanwhile.run();
            site.changeQuorum(tell, "replace", node);
        });
    }

    private void pause(int node, Runnable meanwhile) {
        alone(Set.of(node), () -> {
            cluster.signal(Set.of(node), "STOP");
            meanwhile.run();
            cluster.signal(Set.of(node), "CONT");
        });
    }

    private void cut(int node, String from, Runnable meanwhile) {
        Network network = cluster.surroundings().network();
        synchronized (network) {
            Network.cables(from, node).forEach(cable -> network.unplug(cable, node));
        }
        meanwhile.run();
        synchronized (network) {
            network.plug(node);
        }
    }

    /** @param remedy the command of {@code disk} that brings it back, with its options */
    private void breakDisk(int broker, Action fault, Runnable meanwhile, String... remedy) {
        SlowDisks disks = cluster.surroundings().disks();
        disks.breakDown(broker, SoakSite.FAILING_DISK, fault);
        meanwhile.run();
        disks.repair(broker, SoakSite.FAILING_DISK);
        bringBack(broker, SoakSite.FAILING_DISK, remedy);
    }

    private void bringBack(int broker, int disk, String... remedy) {
        List<String> words = DrillCluster.with(
                DrillCluster.with(List.of("disk"), remedy),
                Integer.toString(broker),
                cluster.disk(broker, disk).toString());
        Runnable order = () -> {
            revive(broker);
            cluster.query(words.toArray(String[]::new));
        };
        SoakSite.insist(
                "disk " + remedy[0] + " on broker " + broker, tell, SoakSite.repeatable(order, OwnResource.FORMATTED));
    }

    /** This destroys one copy of some partitions. The next storm waits until they are in sync again. */
    private void replaceDisk(int broker, Runnable meanwhile) {
        Runnable swap = () -> {
            meanwhile.run();
            DrillCluster.emptyDirectory(cluster.surroundings().disks().behind(broker, SoakSite.FAILING_DISK));
        };
        breakDisk(broker, Action.FAIL_DISK, swap, "format", "--yes");
    }

    private void fill(int broker, Runnable meanwhile) {
        Path disk = cluster.disk(broker, SoakSite.FILLING_DISK);
        fullMs = Long.MAX_VALUE;
        Disks.fill(disk);
        meanwhile.run();
        Disks.free(disk);
        // A disk that was too full to open at the broker's start does not return by itself.
        bringBack(broker, SoakSite.FILLING_DISK, "online");
        fullMs = System.currentTimeMillis();
    }

    /** Spreads a broker's logs over its disks anew. Failures and replacements would otherwise gather them on one. */
    private void moveLogs(int broker, int salt) {
        SoakSite.insist(
                "the move of logs on broker " + broker,
                tell,
                () -> admins.moveLogs(broker, admins.look(List.of()), n -> cluster.disk(broker, 1 + (n + salt) % 2)));
    }
}
