package io.tidemark.drill.run;

import io.tidemark.config.QuorumVoter;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.soak.Breach;
import io.tidemark.tls.Operator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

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
