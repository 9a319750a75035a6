package io.tidemark.drill.run;

import com.google.common.collect.Maps;
import io.tidemark.drill.PartitionView;
import io.tidemark.drill.Waiting;
import io.tidemark.drill.judge.AckDelays;
import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.plan.Action;
import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.drill.plan.Drill;
import io.tidemark.drill.plan.Measure;
import io.tidemark.drill.plan.Step;
import io.tidemark.drill.run.StoreGate.State;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/** Carries out the steps of a drill with a tier, and takes their measures. */
final class TierSteps {
    private static final int SWEEP_S = 45;

    private final Drill drill;
    private final DrillCluster cluster;
    private final DrillStore store;
    private final Consumer<String> tell;
    private final TieredTopics topics;
    private final TierBallast ballast;
    private final List<TopicPartition> tiered = new ArrayList<>();
    private final Map<Measure, Long> found = new EnumMap<>(Measure.class);

    /** The start and the end of the store's last outage, by wall clock; 0 until they happen. */
    private long failedMs;

    private long restoredMs;
    private boolean resuming;

    TierSteps(Drill drill, DrillCluster cluster, DrillStore store, Consumer<String> tell) {
        this.drill = drill;
        this.cluster = cluster;
        this.store = store;
        this.tell = tell;
        topics = new TieredTopics(cluster.bootstrap());
        ballast = new TierBallast(cluster.bootstrap(), drill.tier().orElseThrow());
        tiered.addAll(ballast.partitions());
        for (TopicPlan topic : drill.cluster().topics()) {
            if (Boolean.parseBoolean(topic.configs().get("remote.storage.enable"))) {
                for (int number = 0; number < topic.assignment().size(); number++) {
                    tiered.add(new TopicPartition(topic.name(), number));
                }
            }
        }
    }

    void prepare() {
        tell.accept(
                "filling and uploading the ballast of " + ballast.partitions().size() + " partitions");
        ballast.start(topics);
    }

    void run(Step step, Admins admins, Load load, FaultInjector injector) {
        tell.accept(step.words());
        switch (step.action()) {
            case FAIL_STORE, HANG_STORE -> {
                store.gate().set(step.action() == Action.FAIL_STORE ? State.DOWN : State.HANGING);
                failedMs = System.currentTimeMillis();
                restoredMs = 0;
            }
            case RETURN_STORE -> heal();
            case HOLD_UPLOAD -> hold(FaultInjector.partition(step.argument("partition")));
            case READ_COLD -> readCold(step, admins, load);
            case AWAIT -> await(step, admins, injector);
            default -> throw new IllegalStateException(step.words() + " does not apply to the tier");
        }
    }

    void heal() {
        store.gate().set(State.UP);
        if (failedMs > 0 && restoredMs == 0) {
            restoredMs = System.currentTimeMillis();
            resuming = true;
        }
    }

    /** Holds a manifest: then the round has written its objects, and its next move is the commit. */
    private void hold(TopicPartition partition) {
        CompletableFuture<String> held =
                store.gate().holdPut(topics.id(partition.topic()) + "/" + partition.partition() + "/manifests/");
        Waiting.until("an upload of " + partition, TieredTopics.LIMIT_S, held::isDone);
        tell.accept("the store holds " + held.join());
    }

    private void await(Step step, Admins admins, FaultInjector injector) {
        double limitS = Conditions.limitS(step);
        if (step.argument("until").equals("ballast-in-sync")) {
            TieredTopics.await(
                    "the replicas",
                    limitS,
                    () -> Maps.filterValues(
                                    admins.insistOnLook(List.of(TierBallast.TOPIC)), view -> !view.isFullyInSync())
                            .keySet());
            injector.refilled();
        } else if (step.arguments().containsKey("partition")) {
            topics.awaitUploaded(List.of(FaultInjector.partition(step.argument("partition"))), limitS);
        } else if (resuming) {
            resuming = false;
            catchUp(admins, limitS);
        } else {
            topics.awaitUploaded(tiered, limitS);
        }
        tell.accept("the condition " + step.argument("until") + " holds");
    }

    private void catchUp(Admins admins, double limitS) {
        Map<TopicPartition, PartitionView> views = admins.insistOnLook(
                tiered.stream().map(TopicPartition::topic).distinct().toList());
        topics.awaitUploadOfEachLeader(Maps.transformValues(views, PartitionView::leader), limitS);
        found.put(Measure.RESUME_MS, System.currentTimeMillis() - restoredMs);
        topics.awaitUploaded(tiered, limitS);
        found.put(Measure.CATCH_UP_MS, System.currentTimeMillis() - restoredMs);
    }

    private void readCold(Step step, Admins admins, Load load) {
        ColdRead cold = new ColdRead(cluster, topics, store.gate(), step.number("mb"));
        cold.fill();
        found.put(Measure.LOCAL_MB_PER_S, cold.localSpeed());
        load.pause();
        try {
            tell.accept("the partition is full; uploading it while the producers rest");
            found.putAll(cold.upload(admins));
        } finally {
            load.resume();
        }
        tell.accept("reading it from the store, beside the load");
        found.putAll(cold.read(step.number("delay")));
    }

    void finishWriting() {
        ballast.stop();
    }

    /** Checks the store. Garbage must go within some sweeps, if the drill's file measures it. */
    void verify() {
        boolean sweeps = drill.bounds().ofAll().containsKey(Measure.GARBAGE);
        if (sweeps) {
            topics.awaitCold(tiered);
        }
        topics.close();
        tell.accept("verifying the store");
        List<String> verify = cluster.command("tier", "verify", "--quick", "--json");
        Waiting.atMost(sweeps ? SWEEP_S : 0, () -> {
            found.put(
                    Measure.GARBAGE,
                    Tool.json(Tool.output(verify)).required("deadFiles").asLong());
            return found.get(Measure.GARBAGE) == 0;
        });
    }

    /** @param faults those of the nodes */
    Map<Measure, Long> measures(Load load, List<Fault> faults) {
        found.putAll(AckDelays.inOutage(load.delays(), failedMs, restoredMs, faults));
        return found;
    }
}
