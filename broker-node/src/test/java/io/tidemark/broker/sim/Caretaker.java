package io.tidemark.broker.sim;

import com.google.common.collect.Iterables;
import io.tidemark.config.DiskConfig;
import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TrustedTime;
import io.tidemark.model.WallTime;
import io.tidemark.model.metadata.BalanceSettings;
import io.tidemark.model.metadata.BrokerState;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.quorum.core.balance.Balancer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs the real balancer on a fast clock, with invented loads unless the disks fill up. Plays an operator who retires brokers
 * and deletes, restores and purges topics. In the end it restores all topics, so that their records are checked.
 */
final class Caretaker {
    private static final int NODE = 298;
    private static final long STEP_MICROS = 250_000;
    /** Ten minutes of the balancer take three seconds. */
    private static final int FASTER = 200;

    private static final long DISK = 1L << 40;
    private static final String LONGEST = "v".repeat(249);

    private final Simulation sim;
    private final Chance chance;
    private final QuorumClient quorum;
    private final Map<PartitionId, Long> sizes = new HashMap<>();
    private Balancer balancer;
    private int acting = -1;
    private int fullBroker;

    Caretaker(Simulation sim, Chance chance) {
        this.sim = sim;
        this.chance = chance;
        this.quorum = new QuorumClient(sim, NODE, () -> true);
    }

    void begin() {
        configure(
                set(BalanceSettings.MODE, "on"),
                set(BalanceSettings.REPLACE_AFTER, chance.between(0, 900_000)),
                set(Deletion.RETENTION, chance.between(3_000, 60_000)));
        step();
    }

    private void configure(QuorumCommand.ConfigEdit... edits) {
        quorum.submit(new QuorumCommand.AlterConfigs(
                List.of(new QuorumCommand.ConfigChange(ConfigResource.CLUSTER_DEFAULT, false, List.of(edits))),
                false,
                "operator"));
    }

    private static QuorumCommand.ConfigEdit set(String key, Object value) {
        return new QuorumCommand.ConfigEdit(QuorumCommand.ConfigEdit.Kind.SET, key, value.toString());
    }

    private void step() {
        ClusterImage image = sim.controllers().newest();
        List<Deletion> hidden = image.undo().deletions().stream()
                .filter(one -> image.topic(one.topicId()) == null && !MirrorWork.covers(one.name()))
                .toList();
        if (sim.faultsGoOn()) {
            balance(image);
            act(image, hidden);
        } else {
            if (sim.hasDisks() && !image.configs(ConfigResource.CLUSTER_DEFAULT).containsKey(DiskConfig.MOVE_RATE)) {
                // The throttle ends with the faults.
                configure(set(DiskConfig.MOVE_RATE, Long.MAX_VALUE));
            }
            hidden.forEach(
                    one -> restore(one, image.topic(one.name()) == null ? one.name() : "r" + one.topicId(), false));
        }
        sim.queue().after(STEP_MICROS, this::step);
    }

    private void balance(ClusterImage image) {
        MonoTime now = new MonoTime(sim.queue().mono().ms() * FASTER);
        if (balancer == null || acting != sim.controllers().acting()) {
            acting = sim.controllers().acting();
            balancer = new Balancer(now);
        }
        for (BrokerState broker : new TreeMap<>(image.brokers()).values()) {
            Process process = sim.machine(broker.id()).process();
            if (process != null && sim.fillsDisks()) {
                reportTruly(image, process, now);
            } else if (process != null) {
                List<QuorumQuery.ReplicaLoad> replicas = process.hosts().stream()
                        .map(host -> new QuorumQuery.ReplicaLoad(
                                host.id(),
                                sizes.computeIfAbsent(host.id(), first -> inventSize()),
                                sizes.get(host.id()) >> 10,
                                0))
                        .toList();
                balancer.reported(
                        image,
                        new QuorumQuery.Load(
                                broker.id(),
                                process.brokerEpoch(),
                                new QuorumQuery.DiskLoad(DISK, DISK / (broker.id() == fullBroker ? 8 : 2), false),
                                0,
                                broker.id() % 3 == 1,
                                0,
                                replicas.size(),
                                replicas),
                        now);
            }
        }
        balancer.due(image, now, new WallTime(sim.wallMs()), TrustedTime.at(sim.wallMs()))
                .forEach(quorum::submit);
    }

    private void reportTruly(ClusterImage image, Process process, MonoTime now) {
        if (process.listening()) {
            List<QuorumQuery.ReplicaLoad> replicas = process.hosts().stream()
                    .map(host -> new QuorumQuery.ReplicaLoad(host.id(), host.sizeInBytes(), 0, 0))
                    .toList();
            balancer.reported(
                    image,
                    new QuorumQuery.Load(
                            process.id(),
                            process.brokerEpoch(),
                            process.drives().directories.load(),
                            0,
                            false,
                            0,
                            replicas.size(),
                            replicas),
                    now);
        }
    }

    /** The simulated disks are tiny, so only the replicas that count as empty can be rebuilt on them. */
    private long inventSize() {
        return sim.hasDisks() && !chance.oneIn(3) ? 0 : (long) chance.between(1, 20) << 30;
    }

    private void act(ClusterImage image, List<Deletion> hidden) {
        int broker = chance.between(1, sim.profile().brokers());
        int draw = chance.between(0, 49);
        // Restores from backups add topics too, and tiered topics take more time.
        boolean cheap = sim.backups() == null && sim.tier() == null;
        int mostTopics = sim.mirrors() != null ? 7 : cheap ? 6 : sim.transactions() == null ? 2 : 4;
        if (draw < 5 && (sim.topics().size() < mostTopics || image.topic(TopicChanges.NAME) != null)) {
            sim.operator().changeTopic();
        } else if (draw < 11 && !hidden.isEmpty()) {
            restore(chance.of(hidden), chance.oneIn(3) ? LONGEST : TopicChanges.NAME, !chance.oneIn(4));
        } else if (draw == 11 && !hidden.isEmpty()) {
            quorum.submit(
                    new QuorumCommand.PurgeTopics(List.of(chance.of(hidden).ref()), "", "operator"));
        } else if (draw == 12 && sim.sites().mayRetire(broker)) {
            quorum.submit(new QuorumCommand.RetireBroker(
                    Iterables.getFirst(image.retiring(), broker),
                    image.retiring().isEmpty(),
                    "operator"));
        } else if (draw == 13 || draw == 14) {
            quorum.submit(new QuorumCommand.Unpin("", "operator"));
        } else if (draw == 15) {
            fullBroker = fullBroker == 0 ? broker : 0;
        } else if (draw == 16) {
            sizes.clear();
        }
    }

    private void restore(Deletion deletion, String name, boolean replace) {
        if (replace) {
            // That deletes the topic which has the name now.
            sim.witness().judge(name).ifPresent(judge -> judge.deletes(name));
        }
        quorum.submit(new QuorumCommand.RestoreTopic(deletion.ref(), name, replace, 0, "operator"));
    }
}
