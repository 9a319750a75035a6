package io.tidemark.drill.run;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.tidemark.config.QuorumVoter;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.soak.Breach;
import io.tidemark.tls.Operator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The secured cluster of a soak, with its store and its backups. Each node has a network of its own, and small disks
 * that can lose power. A broker has two: the first can be filled, and the second can fail.
 *
 * @param maker makes further clusters with the same store
 */
record SoakSite(
        Drill drill, DrillCluster cluster, DrillStore store, RepeatedBackups backups, ClusterMaker maker, Path work) {
    static final int FILLING_DISK = 1;
    static final int FAILING_DISK = 2;

    private static final int RETRY_S = 2;

    static SoakSite start(Drill drill, ClusterMaker plain, Path work) throws IOException {
        ProcessGauges.requireTool();
        Surroundings surroundings = plain.surroundings(drill, work);
        DrillStore served = DrillStore.start(work, surroundings.network().runner());
        String options = "TIDEMARK_JVM_OPTS=" + ProcessGauges.JVM_OPTIONS + " "
                + System.getenv().getOrDefault("TIDEMARK_JVM_OPTS", "");
        DrillStore store = new DrillStore(
                served.gate(), Tool.apart(DrillCluster.with(served.launcher(), options)), served.pastTheGate());
        ClusterMaker maker = store.serve(plain);
        DrillCluster cluster = maker.tidemark(drill, work, surroundings);
        LoopDisks disks = surroundings.loopDisks();
        cluster.controllers().forEach(controller -> disks.mount(controller, cluster.directory(controller)));
        for (int broker : cluster.brokers()) {
            disks.mount(broker, cluster.disk(broker, FILLING_DISK));
            disks.mount(broker, surroundings.disks().behind(broker, FAILING_DISK));
            surroundings.disks().mount(broker, FAILING_DISK, cluster.disk(broker, FAILING_DISK));
        }
        cluster.secure();
        System.setProperty(
                Operator.PROPERTY,
                work.resolve("cluster/security/operator.properties").toString());
        RepeatedBackups backups = new RepeatedBackups(cluster, work, "--every", "15s", "--keep", "1m");
        return new SoakSite(drill, cluster, store, backups, maker, work);
    }

    /** Returns the directories that hold a broker's files. They can be read while its disk fails. */
    List<Path> realDisks(int broker) {
        return List.of(
                cluster.disk(broker, FILLING_DISK),
                cluster.surroundings().disks().behind(broker, FAILING_DISK));
    }

    /** Gives a further node a network, and a line in the inventory with the port, rack and settings of the node {@code like}. */
    void enlist(int node, int like, String directories) {
        Network network = cluster.surroundings().network();
        network.add(node);
        editInventory(lines -> {
            String[] words = lines.stream()
                    .filter(line -> line.startsWith(like + " "))
                    .findFirst()
                    .orElseThrow()
                    .split(" ");
            words[0] = Integer.toString(node);
            words[2] = network.address(node);
            words[4] = directories;
            lines.add(String.join(" ", words));
        });
    }

    /** Removes the line, the network and the directories of a further node that has ended. */
    void dismiss(int node, List<Path> directories) {
        editInventory(lines -> lines.removeIf(line -> line.startsWith(node + " ")));
        cluster.surroundings().network().remove(node);
        try {
            for (Path directory : directories) {
                MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void editInventory(Consumer<List<String>> edit) {
        Path inventory = work.resolve(ClusterMaker.INVENTORY);
        try {
            List<String> lines = new ArrayList<>(Files.readAllLines(inventory));
            edit.accept(lines);
            Replacing.write(inventory, String.join("\n", lines) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Repeats a command of {@code tidemark cluster quorum} until it succeeds. */
    void changeQuorum(Consumer<String> tell, String command, int controller) {
        insist(
                "quorum " + command + " " + controller,
                tell,
                () -> cluster.query("quorum", command, Integer.toString(controller)));
    }

    QuorumVoter healthPort(int node) {
        String address = cluster.query("health-address", Integer.toString(node));
        return QuorumVoter.parseList(node + "@" + address.strip()).get(0);
    }

    /**
     * Repeats an operator's command that other faults may keep from succeeding. Throws its last failure when the
     * patience of a soak has ended.
     */
    static void insist(String what, Consumer<String> tell, Runnable command) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(Breach.PATIENCE_S);
        for (boolean first = true; ; first = false) {
            try {
                command.run();
                return;
            } catch (DrillException e) {
                // The words of the command come before its message, and are long.
                String reason =
                        e.getMessage().replaceFirst("(?s)^.*? failed: ", "").replace('\n', ' ');
                if (System.nanoTime() > deadline) {
                    throw new DrillException(what + " fails: " + reason, e);
                } else if (first) {
                    tell.accept(what + " must be repeated: " + reason);
                }
            }
            Waiting.seconds(RETRY_S);
        }
    }

    /**
     * Repeats a long command that has failed, as long as it has made progress. Throws the first failure without any.
     *
     * @param left measures the work that remains
     */
    static void whileItProgresses(LongSupplier left, Runnable command) {
        for (long before = left.getAsLong(); ; ) {
            try {
                command.run();
                return;
            } catch (DrillException e) {
                long after = left.getAsLong();
                if (after >= before) {
                    throw e;
                }
                before = after;
            }
        }
    }

    /**
     * Wraps a command that refuses to do its work twice. An attempt that has failed, such as by a timeout, may have done
     * that work, so the refusal counts as success afterwards.
     *
     * @param refusal a part of the refusal's message
     */
    static Runnable repeatable(Runnable command, String refusal) {
        AtomicBoolean mayBeDone = new AtomicBoolean();
        return () -> {
            try {
                command.run();
            } catch (DrillException e) {
                boolean refused = e.getMessage().contains(refusal);
                if (!refused) {
                    mayBeDone.set(true);
                }
                if (!refused || !mayBeDone.get()) {
                    throw e;
                }
            }
        };
    }
}
