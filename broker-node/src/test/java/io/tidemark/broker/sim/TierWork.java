package io.tidemark.broker.sim;

import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.PartitionState;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.TierPointer;
import io.tidemark.model.metadata.Tiering;
import io.tidemark.model.metadata.TopicState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/**
 * Plays the operator of a cluster with a cold tier: tiers the clients' topics, changes their settings, turns the tier off
 * and on again, and takes the store from some or all brokers.
 */
final class TierWork {
    private static final int NODE = 290;
    private static final long SECOND = 1_000_000;
    private static final String RETENTION_MS = "retention.ms";
    private static final String LOCAL_MS = "local.retention.ms";
    private static final String LOCAL_BYTES = "local.retention.bytes";

    /** The situations that this run has reached. */
    final Set<String> seen = new TreeSet<>();

    final SimBucket bucket;
    final TierChecks checks;
    final LostObjects losses;
    final TieredReplicaChecks replicas;
    final long sweepMs;
    /** The retention of tiered topics while the faults go on; -1 for no limit. */
    final long retentionMs;

    private final Simulation sim;
    private final Chance chance;
    private final QuorumClient quorum;
    private final List<TierReader> readers = new ArrayList<>();
    /** In some seeds the topics have records, and are compacted, before they are tiered. */
    private final long tiersFrom;

    TierWork(Simulation sim, Chance chance) {
        this.sim = sim;
        this.chance = chance;
        this.quorum = new QuorumClient(sim, NODE, () -> true);
        this.bucket = new SimBucket(sim, chance.fork());
        this.checks = new TierChecks(sim);
        this.replicas = new TieredReplicaChecks();
        this.sweepMs = chance.between(2_000, 6_000);
        this.retentionMs = chance.oneIn(6) ? chance.between(3_000, 9_000) : -1;
        this.tiersFrom = chance.oneIn(3) ? chance.between(4, 12) * SECOND : 0;
        this.losses = new LostObjects(sim, chance.fork());
    }

    void saw(String what, Object... details) {
        seen.add(what);
        sim.trace().note(what, details);
    }

    void sawIf(boolean happened, String what) {
        if (happened) {
            seen.add(what);
        }
    }

    /** Returns 0, or the delay of a commit that arrives after its leader has repeated it or has lost the partition. */
    long latenessOfCommit() {
        return sim.faultsGoOn() && chance.oneIn(15) ? chance.between(700_000, 2_500_000) : 0;
    }

    boolean compacts(PartitionHistory history) {
        return history.mirrored != null ? history.mirrored.compacted() : sim.compacts();
    }

    /** Returns the partitions of the clients' topics. */
    List<PartitionState> partitions() {
        return sim.topics().stream()
                .filter(topic -> !Topic.isInternal(topic.name()))
                .flatMap(topic -> topic.partitions().stream())
                .filter(state -> !sim.checks().history(state.id()).deleted())
                .toList();
    }

    void begin() {
        for (int broker = 1; broker <= sim.profile().brokers(); broker++) {
            readers.add(new TierReader(sim, broker, chance.fork()));
        }
        readers.forEach(TierReader::next);
        step();
        if (!sim.scheduled() && chance.oneIn(2)) {
            nextOutage();
        }
        if (sim.backups() == null && sim.mirrors() == null && !sim.restoresSnapshots()) {
            BackupPlots plots = new BackupPlots(sim, chance.fork(), quorum);
            if (!sim.strict() && !sim.decays() && chance.oneIn(4)) {
                plots.electLaggardLater();
            } else if (chance.oneIn(2)) {
                sim.faultAfter(chance.between(2, 12) * SECOND, plots::deposeUnnoticed);
            }
        }
    }

    private void step() {
        if (!sim.faultsGoOn()) {
            losses.putBack();
        }
        for (TopicState topic : sim.topics()) {
            if (!topic.hidden()
                    && !Topic.isInternal(topic.name())
                    && sim.queue().now() >= tiersFrom) {
                tend(topic.name());
            }
        }
        sim.queue().after(SECOND / 2, this::step);
    }

    private Map<String, String> settings(String topic) {
        return sim.controllers().newest().configs(ConfigResource.topic(topic));
    }

    /** True if the topic's records expire. A mirrored topic keeps the retention that its source has. */
    private boolean expires(String topic) {
        return !MirrorWork.covers(topic)
                && !settings(topic).getOrDefault(RETENTION_MS, "-1").equals("-1");
    }

    private void tend(String topic) {
        if (!sim.faultsGoOn()) {
            if (expires(topic)) {
                alter(topic, Map.of(RETENTION_MS, -1));
            }
        } else if (!Tiering.isIn(settings(topic)) ? chance.oneIn(2) : chance.oneIn(12)) {
            enable(topic);
        } else if (chance.oneIn(100)) {
            alter(topic, Map.of(Tiering.COPY_DISABLE, true, LOCAL_MS, -2, LOCAL_BYTES, -2));
        } else if (chance.oneIn(50) && !MirrorWork.covers(topic)) {
            turnOff(topic);
        }
    }

    /** The request deletes what only the store has. It names its topic, which may be another one when it arrives. */
    private void turnOff(String topic) {
        TopicState meant = sim.controllers().newest().topic(topic);
        alter(topic, Map.of(Tiering.ENABLE, false, Tiering.DELETE_ON_DISABLE, true))
                .whenComplete((answer, failure) -> {
                    long arrivesByMs = sim.wallMs() + (failure == null ? 0 : Network.LATEST_MICROS / 1_000);
                    Stream.of(meant, sim.controllers().newest().topic(topic))
                            .filter(Objects::nonNull)
                            .flatMap(named -> named.partitions().stream())
                            .flatMap(state -> sim.witness().log(topic, state.id()).stream())
                            .forEach(log -> log.deletesUpTo(arrivesByMs));
                });
    }

    private void enable(String topic) {
        Map<String, Object> settings = new HashMap<>(Map.of(Tiering.ENABLE, true, Tiering.COPY_DISABLE, false));
        boolean byTime = chance.oneIn(3);
        settings.put(LOCAL_MS, byTime ? chance.between(1, 3_000) : -2);
        settings.put(LOCAL_BYTES, byTime ? -2 : chance.delay(1, 2_000));
        if (!MirrorWork.covers(topic)) {
            // The controllers do not know the defaults of the simulated brokers.
            settings.put("cleanup.policy", sim.compacts() ? "compact,delete" : "delete");
            settings.put(RETENTION_MS, retentionMs);
        }
        alter(topic, settings);
    }

    private CompletionStage<QuorumReply.Answer> alter(String topic, Map<String, Object> settings) {
        List<QuorumCommand.ConfigEdit> edits = new ArrayList<>();
        new TreeMap<>(settings)
                .forEach((key, value) -> edits.add(
                        new QuorumCommand.ConfigEdit(QuorumCommand.ConfigEdit.Kind.SET, key, value.toString())));
        sim.trace().note("alter", topic, new TreeMap<>(settings));
        return quorum.submit(new QuorumCommand.AlterConfigs(
                List.of(new QuorumCommand.ConfigChange(ConfigResource.topic(topic), false, edits)), false, "operator"));
    }

    private void nextOutage() {
        sim.faultAfter(chance.between(1, 9) * SECOND, () -> {
            Runnable end = outage(chance);
            sim.faultAfter(chance.delay(SECOND / 2, 6 * SECOND), () -> {
                end.run();
                nextOutage();
            });
        });
    }

    /** Takes the store from some or all brokers. Returns the task that ends the outage. */
    Runnable outage(Chance choice) {
        SimBucket.Fate fate = choice.of(List.of(SimBucket.Fate.FAILS, SimBucket.Fate.HANGS, SimBucket.Fate.UNMOUNTED));
        boolean all = choice.oneIn(2);
        for (int broker = 1; broker <= sim.profile().brokers(); broker++) {
            if (all || choice.oneIn(2)) {
                bucket.outages.put(broker, fate);
            }
        }
        return bucket.outages::clear;
    }

    /** Returns why the tier is not at rest, or null. All replicas must be in service. */
    String unfinished() {
        ClusterImage image = sim.controllers().newest();
        for (PartitionState state : partitions()) {
            String topic = image.anyTopic(state.id().topicId()).name();
            TierPointer pointer = image.tier().pointer(state.id());
            boolean uploads = Tiering.covers(image, topic)
                    && !"true".equals(settings(topic).get(Tiering.COPY_DISABLE));
            for (int broker : state.replicas()) {
                Machine machine = sim.machine(broker);
                String left = replicas.unfinished(machine, machine.process().host(state.id()), pointer, uploads);
                if (left != null) {
                    return "broker " + broker + " " + topic + " " + state.id() + " " + left + " under " + pointer;
                }
            }
        }
        return checks.garbage();
    }

    /** Checks the bases of all replicas, and has them read from their starts. The cluster must be at rest. */
    void checkAtRest() {
        for (PartitionState state : partitions()) {
            for (int broker : state.replicas()) {
                replicas.remembers(
                        broker,
                        sim.machine(broker).process().host(state.id()),
                        sim.checks().history(state.id()));
            }
        }
        readers.forEach(TierReader::readEverything);
    }

    /** Returns the readers that have not finished their last pass. */
    List<TierReader> reading() {
        return readers.stream().filter(reader -> !reader.done()).toList();
    }
}
